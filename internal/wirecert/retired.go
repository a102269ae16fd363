package wirecert

import (
	"cmp"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// HostRootVariable names the environment variable that replaces /var/lib/billet, for example in a
// container that mounts the host's directory at another path.
const HostRootVariable = "BILLET_PROVIDER_HOST_ROOT"

// ErrRetired says that `billet server retire` has closed this host's authority.
var ErrRetired = errors.New("this controller is retired")

var errStatusFormat = errors.New("the file is not JSON with a known retirement phase")

// hostPath locates a host-wide file. billet keeps these files in /var/lib/billet wherever the state
// directory is, because a retirement moves the state directory.
func hostPath(name string) string {
	return filepath.Join(cmp.Or(os.Getenv(HostRootVariable), "/var/lib/billet"), name)
}

// CheckNotRetired refuses a retired controller, which otherwise looks like a new host and would get
// the private keys back. Like billet, CheckNotRetired also refuses a status that it cannot read.
func CheckNotRetired() error {
	path := hostPath("authority-status")
	content, _, err := safefile.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return &FileError{Place: path, Err: errors.Unwrap(err), Detail: "this controller may be " +
			"retired; check that the path is a regular file, and run as billet's user or as root"}
	}
	var status struct {
		Phase string `json:"phase"`
	}
	if json.Unmarshal(content, &status) == nil {
		switch status.Phase {
		case "intent": // The server still runs, and billet still admits writers.
			return nil
		case "stopped", "archived", "config-rewritten", "node-restarted", "done":
			return &FileError{Place: path, Err: ErrRetired, Detail: "billet server retire reached " +
				"the phase " + status.Phase + ", so this host may not adopt or publish the " +
				"authority; remove the host from your Terraform configuration or playbook"}
		}
	}
	return &FileError{Place: path, Err: errStatusFormat, Detail: "this controller may be retired; " +
		"repair the retirement with billet, or upgrade the provider if billet accepts the file"}
}
