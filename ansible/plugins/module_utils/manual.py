"""The address of the guides. A message ends with its link, because punctuation would become part of the link."""

GUIDES = "https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/"
