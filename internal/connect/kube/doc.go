// Package kube reads and writes the Secrets of one Kubernetes cluster, and lists other objects.
//
// The client never writes to a cluster that allowed_cluster_uids excludes. It repeats a write only if
// the write was not sent, or was throttled. A gateway's 503 with Retry-After counts as throttling
// although the write may have arrived, so the outcome of that write stays unknown.
//
// A response counts as a Secret, or as proof that the Secret is absent, only if the response says so
// explicitly.
package kube
