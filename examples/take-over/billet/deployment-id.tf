variable "deployment" { default = "ID" }
