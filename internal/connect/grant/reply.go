package grant

import (
	"encoding/json"
	"fmt"
	"time"

	clientauthv1 "k8s.io/client-go/pkg/apis/clientauthentication/v1"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// parseReply reads what a credential program printed. The problem never quotes it.
func parseReply(data []byte, version string) (*Grant, string) {
	var reply clientauthv1.ExecCredential
	if len(data) == 0 {
		return nil, "it printed nothing on its standard output"
	}
	if err := json.Unmarshal(data, &reply); err != nil {
		return nil, "its standard output is not one ExecCredential in JSON"
	}
	switch {
	case reply.Kind != execKind:
		return nil, fmt.Sprintf("its reply is not of kind %s", execKind)
	case kubeconfig.CheckExecVersion(reply.APIVersion).Found():
		return nil, "its reply is of a version that is not supported, and " + version +
			" was asked for"
	case reply.APIVersion != version:
		return nil, fmt.Sprintf("its reply is of version %s, and %s was asked for; "+
			"set the version that the program speaks", reply.APIVersion, version)
	case reply.Status == nil:
		return nil, "its reply has no status, so no credential"
	}
	return readStatus(reply.Status)
}

func readStatus(status *clientauthv1.ExecCredentialStatus) (*Grant, string) {
	cert, key := status.ClientCertificateData, status.ClientKeyData
	found := &Grant{}
	switch {
	case status.Token == "" && cert == "" && key == "":
		return nil, "its reply has neither a token nor a client certificate"
	case (cert == "") != (key == ""):
		return nil, "its reply has one of client certificate and client key without the other"
	}
	if status.Token != "" {
		if kubeconfig.CheckToken(status.Token).Found() {
			return nil, "the token in its reply has a character that cannot stand in one"
		}
		found.Authorization = setting.NewSecret("Bearer " + status.Token)
		found.Expires = tokenExpiry(status.Token)
	}
	if cert != "" {
		pair, ofCert, ofKey := setting.ClientPair(cert, key)
		switch {
		case ofCert.Found():
			return nil, "the client certificate in its reply " + ofCert.Problem
		case ofKey.Found():
			return nil, "the client key in its reply " + ofKey.Problem
		}
		found.Pair = pair
		found.Expires = earlier(found.Expires, pair.Leaf.NotAfter)
	}
	if status.ExpirationTimestamp != nil {
		found.Expires = status.ExpirationTimestamp.UTC()
	}
	return found, ""
}

func earlier(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
