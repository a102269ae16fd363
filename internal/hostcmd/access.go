package hostcmd

import (
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// inaccessible reports the paths that billet cannot use. The playbooks refuse to restart
// billet while a report has this field.
type inaccessible struct {
	Paths  []string `json:"paths"`
	Remedy string   `json:"remedy"`
}

// newInaccessible returns nil if billet can use every path.
func newInaccessible(found wirecert.Inaccessible, local wireshare.Side, stateDir string) *inaccessible {
	result := inaccessible{Paths: slices.Concat(found.Misowned, found.Unreadable)}
	var repairs []string
	if len(found.Misowned) > 0 {
		repairs = append(repairs,
			paste.Command(append([]string{"chown", "--reference", stateDir}, found.Misowned...)...))
	}
	if len(found.Unreadable) > 0 {
		repairs = append(repairs,
			paste.Command(append([]string{"chmod", "u+rX"}, found.Unreadable...)...))
	}
	if len(repairs) > 0 {
		result.Remedy = "billet runs as the state directory's owner, who cannot use the authority's files. " +
			"Before billet starts or restarts, run as root:" + paste.Block(repairs...)
	}
	if local.Unjoined {
		if path := wirecert.Path(stateDir, wirecert.CertificateName); !slices.Contains(result.Paths, path) {
			result.Paths = append(result.Paths, path)
		}
		result.Remedy += "ca.crt lacks its last newline, so billet cannot load ca.crt together with " +
			"ca-previous.crt. Before billet starts or restarts, run in a root shell:" +
			wireshare.Warning{Kind: wireshare.WarnUnjoined}.Command(stateDir)
	}
	if len(result.Paths) == 0 {
		return nil
	}
	return &result
}
