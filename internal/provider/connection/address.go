package connection

import (
	"crypto/sha256"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

// Target describes the object's cluster for messages. It returns "" if the cluster is unknown.
func (c *Connections) Target(own types.Object) string {
	target := c.describe(own, (*kube.Cluster).Target)
	if target != "" && c.Empty && own.IsNull() {
		target += FromEnvironment
	}
	return target
}

// HasUnusableSettings reports whether all settings are known but select no cluster.
func (c *Connections) HasUnusableSettings(own types.Object) bool {
	_, err := c.Cluster(own)
	return len(c.UnknownCluster(own)) == 0 && IsSettingsError(err)
}

// describe returns a property of the cluster, or "" if the settings are unknown or invalid. The
// caller that connects reports the error.
func (c *Connections) describe(own types.Object, what func(*kube.Cluster) string) string {
	settings, err := c.settingsFor(own)
	if err != nil || len(settings.Unknown) > 0 {
		return ""
	}
	one, err := c.Clusters.Open(settings)
	if err != nil {
		return ""
	}
	return what(one)
}

// Address identifies the object's cluster within one run; "" while the cluster is unknown.
func (c *Connections) Address(own types.Object) string {
	return c.describe(own, (*kube.Cluster).Address)
}

// ID identifies a resource's connection by its arguments, not by the cluster that they select.
func ID(own types.Object) string {
	if own.IsNull() {
		return "provider"
	}
	arguments := attrs.WithoutSecrets(KubernetesField(""), own)
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(arguments.String())))
}
