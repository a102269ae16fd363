package kubeconfig

import (
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// CheckToken refuses what net/http would refuse at the first request without saying which setting
// it is. White space around a token, such as the line end of a file, is not a part of it.
func CheckToken(token string) setting.Fault {
	token = strings.TrimSpace(token)
	if token == "" {
		return setting.Wrong("contains only white space", "Set the token, or remove the argument")
	}
	if strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r >= 0x7f }) {
		return setting.Wrong("has a character that is invalid in a bearer token", "Remove any "+
			"Bearer prefix, spaces and line breaks")
	}
	return setting.Fault{}
}
