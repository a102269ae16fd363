node:
  tls: {cert: "CERT", ca: "BUNDLE"}
