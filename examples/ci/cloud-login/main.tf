# Connects to a managed cluster through its cloud's credential plugin. The plugin runs again
# when its token expires. No credential enters the state or a saved plan.
#
#   terraform apply -var cloud=eks -var cluster=production -var region=eu-west-1 \
#     -var host=... -var ca=...

terraform {
  required_version = ">= 1.8"

  required_providers {
    billet = {
      source  = "billetdev/billet"
      version = ">= 0.1.0"
    }
  }
}

variable "cloud" {
  description = "eks, gke or aks."
  type        = string
}

variable "host" {
  description = "Address of the API server, with https://."
  type        = string
}

variable "ca" {
  description = "Cluster CA certificate, base64-encoded as the cloud APIs return it."
  type        = string
}

variable "cluster" {
  description = "Name of the cluster. EKS only."
  type        = string
  default     = ""
}

variable "region" {
  description = "Region of the cluster. EKS only."
  type        = string
  default     = ""
}

variable "namespace" {
  description = "The namespace that Antrea runs in."
  type        = string
  default     = "kube-system"
}

locals {
  # The plugin must be on PATH and must not prompt, because it gets no terminal. The server ID
  # is the same for all AKS clusters.
  login = {
    eks = ["aws", "eks", "get-token", "--cluster-name", var.cluster, "--region", var.region,
    "--output", "json"]
    gke = ["gke-gcloud-auth-plugin"]
    aks = ["kubelogin", "get-token", "--login", "workloadidentity",
    "--server-id", "6dae42f8-4368-4678-94ff-3960e28e3630"]
  }[var.cloud]
}

provider "billet" {
  kubernetes = {
    host                   = var.host
    cluster_ca_certificate = base64decode(var.ca)
    exec = {
      api_version = "client.authentication.k8s.io/v1beta1"
      command     = local.login[0]
      args        = slice(local.login, 1, length(local.login))
    }
  }
}

resource "billet_memberlist_secret" "antrea" {
  namespace = var.namespace
}
