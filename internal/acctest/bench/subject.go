package main

// plugin is a provider's source address and executable.
type plugin struct{ source, binary string }

// subject is one configuration to measure.
type subject struct {
	name   string
	plugin plugin
	// config may use local.count, local.namespace and the file "kubeconfig".
	config string
	count  int
	// contexts is the number of contexts in the kubeconfig, which always has at least one.
	contexts int
	// aws is the emulator that the configuration talks to, or nil.
	aws *emulator
}

// The configurations that have a peer delete on destroy, because the peers do.
const secrets = `
provider "billet" {
  kubernetes = { config_path = "kubeconfig" }
}
resource "billet_memberlist_secret" "x" {
  count           = local.count
  namespace       = local.namespace
  name            = "s${count.index}"
  deletion_policy = "delete"
}
`

const peerSecrets = `
provider "kubernetes" {
  config_path = "kubeconfig"
}
resource "kubernetes_secret_v1" "x" {
  count = local.count
  metadata {
    namespace = local.namespace
    name      = "s${count.index}"
  }
  data = { a = "b" }
}
`

// fleet connects as examples/fleet does. All contexts lead to the same API server, but each gets
// its own client and TLS connection.
const fleet = `
resource "billet_memberlist_secret" "x" {
  count      = local.count
  namespace  = local.namespace
  name       = "s${count.index}"
  kubernetes = { config_path = "kubeconfig", config_context = "c${count.index}" }
}
`

// Both providers take the emulator's address from the environment, and both call GetCallerIdentity.
const authorityInAWS = `
resource "billet_wire_authority" "x" {
  deployment      = format("%032x", 1)
  store           = { secrets_manager = { secret_id = local.namespace } }
  deletion_policy = "delete_published"
}
`

const peerSecretInAWS = `
resource "aws_secretsmanager_secret" "x" {
  name = local.namespace
}
resource "aws_secretsmanager_secret_version" "x" {
  secret_id     = aws_secretsmanager_secret.x.id
  secret_string = "a"
}
`

const authorities = `
resource "billet_wire_authority" "x" {
  count      = local.count
  deployment = format("%032x", count.index)
  state_dir  = abspath("host/${count.index}")
  store      = { file = { path = abspath("${count.index}.json") } }
}
`
