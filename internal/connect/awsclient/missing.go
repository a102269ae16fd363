package awsclient

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// explainMissing adds to the *setting.Error of a missing profile or region why this process may not
// see a setting that the user has made.
func (o *opening) explainMissing(err error) error {
	if invalid, ok := errors.AsType[*setting.Error](err); ok {
		invalid.Problem += o.deniedFilesNote()
		if remedy := o.sudoRemedy(); remedy != "" {
			invalid.Remedy += ". " + remedy
		}
	}
	return err
}

// deniedFilesNote continues the sentence about a missing setting, and is empty unless a shared file is
// closed to this user. The SDK takes such a file for absent. A denial alone is no error, because a
// process that inherits a different user's HOME may have credentials of its own.
func (o *opening) deniedFilesNote() string {
	var denied []string
	for _, path := range slices.Concat(o.configFiles, o.credentialsFiles) {
		_, err := os.Stat(path)
		if err == nil {
			_, err = peek(path)
		}
		if errors.Is(err, fs.ErrPermission) {
			denied = append(denied, existingPart(path))
		}
	}
	if len(denied) == 0 {
		return ""
	}
	return ". This user cannot read " + strings.Join(slices.Compact(denied), " or ") +
		": permission denied. If your AWS settings are there, run as their owner, or give this user access"
}

// existingPart returns as much of the path as is known to exist. The rest may be a pasted secret.
func existingPart(path string) string {
	if _, err := os.Lstat(path); err == nil || filepath.Dir(path) == path {
		return path
	}
	return existingPart(filepath.Dir(path))
}

// sudoRemedy explains missing credentials, a missing profile or a missing region under sudo, where
// the user has usually set them already. Without sudo the result is empty.
func (o *opening) sudoRemedy() string {
	if o.env.Get("SUDO_USER") == "" {
		return ""
	}
	return "This process runs under sudo, which by default drops your AWS_* variables and changes " +
		"HOME. These files were searched:" +
		paste.Block(slices.Concat(o.configFiles, o.credentialsFiles)...) +
		"To pass on your own AWS settings, begin the command with:" + paste.Block("sudo --preserve-env") +
		"sudo-rs ignores that flag unless you name the variables. The original sudo would log their " +
		`values, so use this form only if "sudo --version" prints sudo-rs:` + paste.Block(
		"sudo --preserve-env="+strings.Join([]string{
			"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_PROFILE",
			"AWS_DEFAULT_PROFILE", "AWS_REGION", "AWS_DEFAULT_REGION", "AWS_CONFIG_FILE",
			"AWS_SHARED_CREDENTIALS_FILE", "HOME",
		}, ","))
}
