package connection

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"regexp"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// Target says how the object's cluster is reached, for messages; "" when that is not known.
func (c *Connections) Target(own types.Object) string {
	return c.told(own, (*kube.Cluster).Target)
}

// LeadsNowhere says that all settings are known, and that they are none of a cluster.
func (c *Connections) LeadsNowhere(own types.Object) bool {
	_, err := c.Cluster(own)
	return len(c.UnknownCluster(own)) == 0 && IsUnasked(err)
}

// told is what a cluster says of itself; "" while it is not known. Whoever dials gets the error.
func (c *Connections) told(own types.Object, what func(*kube.Cluster) string) string {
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
	return c.told(own, (*kube.Cluster).Address)
}

// ID identifies a resource's connection by its arguments, wherever they lead.
func ID(own types.Object) string {
	if own.IsNull() {
		return "provider"
	}
	arguments := attrs.WithoutSecrets(KubernetesField(""), own)
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(arguments.String())))
}

// Hide adds gossip keys to what no text may show.
func (c *Connections) Hide(keys [][]byte) {
	if c == nil {
		return
	}
	c.Redactor.Add(spelled(keys)...)
}

// hash is what sha256() and its like give, in hexadecimal or in base64.
var hash = regexp.MustCompile(`^([0-9a-f]{32,128}|[0-9A-Za-z+/]{22,86}={1,2})$`)

// Quotes says that a text has a piece of one of the gossip keys in it, however it is spelled. A
// hash has a few characters in common with the key now and then: in one, it takes twelve.
func Quotes(text string, keys [][]byte) bool {
	known := redact.New(spelled(keys)...)
	if hash.MatchString(text) {
		return known.Quotes(text, 12)
	}
	return known.Holds(text)
}

func spelled(keys [][]byte) []string {
	var all []string
	for _, key := range keys {
		all = append(all, base64.StdEncoding.EncodeToString(key), string(key))
	}
	return all
}

// Show lets ids be read in every text.
func (c *Connections) Show(ids ...string) {
	if c != nil {
		c.Redactor.Show(ids...)
	}
}

// HideDocument adds what is private in a published authority to what no text may show.
func (c *Connections) HideDocument(content []byte) {
	if c != nil {
		c.Redactor.AddStoreValue(string(content))
	}
}

// Withholds says that the text shows something which no text may.
func (c *Connections) Withholds(text string) bool { return c != nil && c.Redactor.Holds(text) }
