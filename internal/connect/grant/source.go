package grant

import (
	"encoding/base64"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/mask"
)

// New gives the credentials of requests to the endpoint. A program that prints them has
// execTimeout for each run, and runs again when its credential has expired by the clock now. known
// learns each credential before it is used.
func New(
	c *kubeconfig.Credential, e *kubeconfig.Endpoint, known *mask.Mask, execTimeout time.Duration,
	now func() time.Time,
) Source {
	var certificateExpiry time.Time
	if c.Pair != nil && c.Pair.Leaf != nil {
		certificateExpiry = c.Pair.Leaf.NotAfter
	}
	switch {
	case c.Exec != nil:
		return newExecSource(command{c.Exec, known}, e, execTimeout, now)
	case c.TokenFile != "":
		return fileToken{c.TokenFile, known}
	case c.Token.IsSet():
		token := strings.TrimSpace(c.Token.Reveal())
		setting.LearnToken(known, token)
		return fixed{Grant{
			Authorization: setting.NewSecret("Bearer " + token), Expires: tokenExpiry(token),
		}}
	case c.Username != "":
		both := c.Username + ":" + c.Password.Reveal()
		encoded := base64.StdEncoding.EncodeToString([]byte(both))
		known.Add(c.Password.Reveal(), encoded)
		return fixed{Grant{Authorization: setting.NewSecret("Basic " + encoded), Expires: certificateExpiry}}
	}
	return fixed{Grant{Expires: certificateExpiry}}
}
