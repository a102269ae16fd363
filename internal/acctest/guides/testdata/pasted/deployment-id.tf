# To choose the ID, delete this file and run the command that writes deployment-id.tf:
# https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/controllers.md#1-create-the-authority
variable "deployment" {
  description = "Deployment ID: 32 hexadecimal characters."
  type        = string
}
