node:
  tls: {cert: "CERT", key: "OLD_KEY", ca: "BUNDLE"}
