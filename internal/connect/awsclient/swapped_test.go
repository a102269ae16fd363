package awsclient

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

// Users sometimes swap the two keys at the aws configure prompts. STS quotes an access key ID that
// contains a slash, and half of all secret keys contain a slash.
func TestOpen_RedactsSecretKeySwappedWithAccessKey(t *testing.T) {
	const secret = "Yk3vQ8mTx1Wp9rLc2yHdZn/5bVg7JsRf4KqEaUo1"
	for name, file := range map[string]string{
		"keys":    "[profile x]\naws_access_key_id = " + secret + "\naws_secret_access_key = AKIATERRAFORM0000000\n",
		"process": "[profile x]\ncredential_process = echo '{\"Version\":1,\"AccessKeyId\":\"" + secret + "\",\"SecretAccessKey\":\"AKIATERRAFORM0000000\"}'\n",
		"source": "[profile x]\nrole_arn = arn:aws:iam::123456789012:role/r\nsource_profile = y\n[profile y]\naws_access_key_id = " +
			secret + "\naws_secret_access_key = AKIATERRAFORM0000000\n",
	} {
		home := isolateEnvironment(t)
		sharedFile(t, home, "config", file)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, rest, _ := strings.Cut(r.Header.Get("Authorization"), "Credential=")
			credential, _, _ := strings.Cut(rest, ",")
			w.Header().Set("Content-Type", "text/xml")
			w.WriteHeader(http.StatusBadRequest)
			_, _ = io.WriteString(w, "<ErrorResponse><Error><Code>IncompleteSignature</Code><Message>Credential must have "+
				"exactly 5 slash-delimited elements, e.g. keyid/date/region/service/term, got '"+credential+
				"'</Message></Error></ErrorResponse>")
		}))
		t.Cleanup(server.Close)
		_, _, err := openAWS(t, Settings{Region: "eu-west-1", Profile: "x", Endpoints: static(server.URL).Endpoints})
		if err == nil || !strings.Contains(err.Error(), "slash-delimited") {
			t.Errorf("%s: another error: %v", name, err)
		} else if leaktest.Shows(err.Error(), secret) {
			t.Errorf("%s: SHOWN: %v", name, err)
		}
	}
}
