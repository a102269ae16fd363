// Package connection connects resources to Kubernetes and AWS. It defines both connection schemas,
// converts them to settings, and holds the clients that the provider shares.
package connection

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// settingsFor returns the resource's kubernetes settings if it has any, and otherwise the
// provider's. The two are not merged, except that a resource inherits allowed_cluster_uids unless
// the resource sets that argument.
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
			Remedy:  "Set host, config_path or config_context, or remove this argument"}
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
	cluster, err := c.Clusters.Open(settings)
	if c.Empty && own.IsNull() && errors.Is(err, kubeconfig.ErrNotConfigured) {
		err = fmt.Errorf("%s.\n\n%w", EmptyConfiguration, err)
	}
	return cluster, err
}

// Secrets checks allowed_cluster_uids and returns a client for the namespace's Secrets.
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

// UnknownCluster lists the unknown attributes that prevent connecting to the object's cluster.
func (c *Connections) UnknownCluster(own types.Object) []string {
	settings, err := c.settingsFor(own)
	if err != nil {
		return nil // the caller that connects reports the error
	}
	return settings.Unknown
}

// Terraform gives an empty provider configuration to every module and resource that is not passed a
// block with an alias. The provider cannot tell that mistake from a deliberate use of the
// environment, so messages only mention it.
const (
	// EmptyConfiguration is for an error that asks for a setting.
	EmptyConfiguration = "This provider configuration is empty. " + PassAlias
	// PassAlias is the remedy, without a final period.
	PassAlias = "If you meant a provider block with an alias, set " +
		"providers = { billet = billet.ALIAS } in the module block, or " +
		"provider = billet.ALIAS in the resource"
	// FromEnvironment ends the Target of a cluster that only the environment selects.
	FromEnvironment = " from the environment, because this provider configuration is empty"
)

// ErrNotConfigured means that a resource was used before Terraform configured the provider.
var ErrNotConfigured = errors.New("the provider is not configured")

// Connections holds the settings and clients that the provider shares with every resource. Clients
// are created on first use, so unused credentials are never loaded.
type Connections struct {
	// Redactor removes registered secrets from diagnostics and logs.
	Redactor *redact.Redactor

	// Empty means that the provider configuration sets no argument.
	Empty      bool
	Kubernetes kubeconfig.Settings
	Clusters   *kube.Pool
	AWS        *awsclient.Lazy
	AWSOptions AWSOptions

	// FailedRefreshes are the errors that a refresh left to the plan.
	FailedRefreshes Failures
}
