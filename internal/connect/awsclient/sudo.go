package awsclient

import (
	"errors"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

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

// withSudoRemedy adds sudoRemedy to the remedy of a *setting.Error.
func (o *opening) withSudoRemedy(err error) error {
	if invalid, ok := errors.AsType[*setting.Error](err); ok && o.sudoRemedy() != "" {
		invalid.Remedy += ". " + o.sudoRemedy()
	}
	return err
}
