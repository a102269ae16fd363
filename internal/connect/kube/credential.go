package kube

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// credential is the credential of one attempt at one request.
type credential struct {
	authorization setting.Secret   // the header's value, unset for none
	clientCert    *tls.Certificate // from an exec program; nil: that of the transport, if any
	expires       time.Time        // zero: not known
	generation    int              // of the exec program: each run is a new one
}

// credentialSource gives the credential of the next attempt.
type credentialSource interface {
	// Next returns a credential. refused, if not nil, is the grant that the server has just
	// answered with 401: it is not returned again.
	Next(ctx context.Context, refused *credential) (*credential, error)
	// Renews reports whether there is anything to gain from asking again after a 401.
	Renews() bool
}

// staticCredential is a token, a user with a password, a client certificate, or nothing at all.
type staticCredential struct{ g credential }

func (f staticCredential) Next(context.Context, *credential) (*credential, error) { return &f.g, nil }
func (f staticCredential) Renews() bool                                           { return false }

// fileToken is a token in a file that somebody else renews, such as the kubelet. It is read for
// each attempt: the file is small, and a cached token is a refused one.
type fileToken struct {
	path     string
	redactor *redact.Redactor
}

func (f fileToken) Next(context.Context, *credential) (*credential, error) {
	token, err := kubeconfig.ReadTokenFile(f.path)
	if err != nil {
		return nil, err
	}
	f.redactor.AddToken(token)
	return &credential{
		authorization: setting.NewSecret("Bearer " + token), expires: tokenExpiry(token),
	}, nil
}

// Renews: the file may have been written between the read and the answer.
func (f fileToken) Renews() bool { return true }

// tokenExpiry reads the time from a token that is a JWT; zero for any other. A program that printed
// the token runs again after it. For other tokens it decides nothing: the clocks may differ, and
// the server knows best. It lets the error after a 401 say that the token has expired, and when.
func tokenExpiry(token string) time.Time {
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		return time.Time{}
	}
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		return time.Time{}
	}
	var claims struct {
		Expires float64 `json:"exp"`
	}
	if json.Unmarshal(payload, &claims) != nil || claims.Expires <= 0 || claims.Expires > 1<<40 {
		return time.Time{}
	}
	return time.Unix(int64(claims.Expires), 0).UTC()
}
