package programs

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// UserUmask begins a script that is pasted from the manual or from a message. Ubuntu gives its users
// this umask, under which a new directory is too open for a file store.
const UserUmask = "umask 002\n"

// RealAWSVariable is set only for the tests of make testacc-aws, which need the developer's AWS settings.
const RealAWSVariable = "REALAWS_PREFIX"

// awsFileVariables take the place of the files in ~/.aws, for the Go SDK, the AWS CLI and moto.
var awsFileVariables = []string{"AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"}

// init makes a test binary independent of the developer's account.
//
//nolint:gochecknoinits // a make target would not cover go test or an IDE, and most packages have no TestMain
func init() {
	if !testing.Testing() {
		return
	}
	resetUmask()
	// Under sudo, the AWS errors gain advice. SUDO_UID stays, because git otherwise refuses the user's checkout.
	_ = os.Unsetenv("SUDO_USER")
	if os.Getenv(RealAWSVariable) == "" {
		HideAWSSettings()
	}
}

// HideAWSSettings hides the developer's AWS variables and files from this process and its children.
func HideAWSSettings() {
	ClearAWSVariables()
	for _, name := range awsFileVariables {
		_ = os.Setenv(name, os.DevNull)
	}
}

// ClearAWSVariables is HideAWSSettings for a process whose credential_process still needs the files.
// It also disables the instance metadata service, which would supply the machine's role.
func ClearAWSVariables() {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(strings.TrimPrefix(name, "BILLET_"), "AWS_") && !slices.Contains(awsFileVariables, name) {
			_ = os.Unsetenv(name)
		}
	}
	_ = os.Setenv("AWS_EC2_METADATA_DISABLED", "true")
}
