package kubeconfig

import (
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// CheckToken refuses what net/http would refuse at the first request without saying which setting
// it is. White space around a token, such as the line end of a file, is not a part of it.
func CheckToken(token string) setting.Fault {
	token = strings.TrimSpace(token)
	if token == "" {
		return setting.Wrong("contains only white space", "Set the token, or remove the argument")
	}
	if !httpguts.ValidHeaderFieldValue(token) {
		return setting.Wrong("has a line break or another control character", "Put the token on one line")
	}
	return setting.Fault{}
}
