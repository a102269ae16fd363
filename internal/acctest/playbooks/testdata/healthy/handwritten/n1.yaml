node:
  tls:	# from billet ca issue
    cert: CERT	
    ca: BUNDLE
