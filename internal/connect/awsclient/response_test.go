package awsclient

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// A random request ID sometimes shares characters with a token and is redacted. The "not found"
// error code must survive that redaction.
func TestCall_KeepsErrorCodeWhenRequestIDIsRedacted(t *testing.T) {
	isolateEnvironment(t)
	const token = "IQoJb3JpZ2luX2Vj1b2c3d4eZk3vQ8mTx1Wp9rLc2yHd"
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/x-amz-json-1.1")
		w.Header().Set("X-Amzn-Requestid", "0a1b2c3d4e-5f60")
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"__type":"ResourceNotFoundException","Message":"there is none"}`)
	}))
	t.Cleanup(server.Close)
	settings := static(server.URL)
	settings.Token, settings.SkipCredentialsValidation = setting.NewSecret(token), true
	account, _ := mustOpenAWS(t, settings)
	if err := getSecret(t, account); !hasErrorCode(err, "ResourceNotFoundException") ||
		strings.Contains(err.Error(), "1b2c3d4e") {
		t.Errorf("got %v", err)
	}
}

// An SSO session's token comes from a file that only the SDK reads.
func TestOpen_RedactsSSOToken(t *testing.T) {
	const token = "aoaAAAAAGq7Kd93mfQ0zLp2xRt8Yq2Lm5Wc7nVb4Js1Gd6Fk"
	home := isolateEnvironment(t)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Amzn-Errortype", "ForbiddenException")
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, `{"message":"no role for %s"}`, r.Header.Get("X-Amz-Sso_bearer_token")[:20])
	}))
	t.Cleanup(server.Close)
	t.Setenv("AWS_ENDPOINT_URL_SSO", server.URL)
	sharedFile(t, home, "config", "[profile x]\nsso_session = s\nsso_account_id = 123456789012\nsso_role_name = r\n"+
		"[sso-session s]\nsso_region = eu-west-1\nsso_start_url = https://start.test\n")
	cache := home + "/.aws/sso/cache"
	if err := os.MkdirAll(cache, 0o700); err != nil {
		t.Fatal(err)
	}
	// The cache file is named after the SHA-1 of the session name.
	connecttest.WriteFile(t, cache, "a0f1490a20d0211c997b44bc357e1972deab8ae3.json",
		`{"accessToken":"`+token+`","expiresAt":"2099-01-01T00:00:00Z"}`)
	_, _, err := openAWS(t, Settings{Region: "eu-west-1", Profile: "x"})
	if err == nil || !strings.Contains(err.Error(), "no role for") || leaktest.Shows(err.Error(), token) {
		t.Errorf("got %v", err)
	}
}
