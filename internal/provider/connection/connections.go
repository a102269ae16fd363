// Package connection is how an object of the provider reaches a cluster or an account: the schemas
// of the two connections, their settings, and the clients that every object gets from the provider.
package connection

import (
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// settingsFor are the settings of one object: its own, or the provider's. Its own replace the
// provider's as a whole, but for the guard against a wrong cluster, which holds until the object
// has one of its own.
func (c *Connections) settingsFor(own types.Object) (kubeconfig.Settings, error) {
	if c == nil {
		return kubeconfig.Settings{}, ErrNotConfigured
	}
	if own.IsNull() {
		return c.Kubernetes, nil
	}
	settings, found := KubernetesSettings(own)
	if len(found) > 0 {
		return settings, setting.Errors(found)
	}
	if !settings.NamesCluster() && c.Kubernetes.NamesCluster() {
		return settings, &setting.Error{Attribute: "kubernetes",
			Problem: "replaces the provider's kubernetes settings, but names no cluster",
			Cure:    "Set host, config_path or config_context, or remove this argument"}
	}
	const guard = "allowed_cluster_uids"
	if settings.AllowedClusterUIDs == nil && !slices.Contains(settings.Unknown, guard) {
		settings.AllowedClusterUIDs = c.Kubernetes.AllowedClusterUIDs
		for _, name := range c.Kubernetes.Unknown {
			if name == guard || name == "kubernetes" {
				settings.Unknown = append(settings.Unknown, name)
			}
		}
	}
	return settings, nil
}

// Cluster connects an object to its cluster.
func (c *Connections) Cluster(own types.Object) (*kube.Cluster, error) {
	settings, err := c.settingsFor(own)
	if err != nil {
		return nil, err
	}
	return c.Clusters.Open(settings)
}

// Secrets are the Secrets of a namespace, after the guard against a wrong cluster.
func (c *Connections) Secrets(
	ctx context.Context, own types.Object, namespace string,
) (*kube.Secrets, error) {
	cluster, err := c.Cluster(own)
	if err != nil {
		return nil, err
	}
	if err := cluster.CheckAllowed(ctx); err != nil {
		return nil, err
	}
	return cluster.Secrets(namespace), nil
}

// UnknownCluster names the attributes that keep the object's cluster from being dialled for now.
func (c *Connections) UnknownCluster(own types.Object) []string {
	settings, err := c.settingsFor(own)
	if err != nil {
		return nil // whoever dials gets the error
	}
	return settings.Unknown
}

// ErrNotConfigured is for a resource that is used although Terraform configured no provider.
var ErrNotConfigured = errors.New("the provider is not configured")

// Connections is what every object gets from the provider: settings, and clients made on first use,
// so that nothing is looked for that no object needs.
type Connections struct {
	// Redactor is what no text may show.
	Redactor *redact.Redactor

	Kubernetes kubeconfig.Settings
	Clusters   *kube.Pool
	AWS        *awsclient.Lazy
	AWSOptions AWSOptions

	// FailedRefreshes are the errors that a refresh left to the plan.
	FailedRefreshes Failures
}
