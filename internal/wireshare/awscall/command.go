package awscall

import "github.com/billetdev/terraform-provider-billet/internal/paste"

// Command renders an AWS CLI command. An empty region leaves the choice to the CLI.
func Command(region string, arguments ...string) string {
	command := "aws " + paste.Command(arguments...)
	if region != "" {
		command += " --region " + paste.Quote(region)
	}
	return command
}
