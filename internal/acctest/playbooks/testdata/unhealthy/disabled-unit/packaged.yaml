node:
  tls: {cert: "LAZY_CERT", ca: "LAZY_BUNDLE"}
