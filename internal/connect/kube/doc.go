// Package kube reads and writes the Secrets of one Kubernetes cluster.
//
// It never writes to a cluster that allowed_cluster_uids does not name, it never sends a write
// again that may have arrived, and it never takes an answer for a Secret, or for the absence of
// one, that does not say so.
package kube
