package kubeconfig

import (
	"encoding/base64"
	"fmt"

	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Without --raw, kubectl config view prints these placeholders instead of certificates, keys,
// tokens and passwords. Both placeholders are valid base64, so such a kubeconfig can be parsed.
const (
	omittedData    = "DATA+OMITTED"
	redactedSecret = "REDACTED"
)

const rawRemedy = "Use the original kubeconfig, or save it again with kubectl config view --raw"

// pemError reports unusable PEM, and recognises kubectl's placeholders. A placeholder in a field
// that the connection does not use is harmless, so placeholders are not refused in advance.
func (v value) pemError(violation setting.Violation) *setting.Error {
	switch base64.StdEncoding.EncodeToString([]byte(v.text)) {
	case omittedData, redactedSecret:
		violation = setting.Invalid("holds kubectl's placeholder instead of the data", rawRemedy)
	}
	return v.at.err(violation)
}

// base64Error locates an undecodable field by position. An entry's name may be a misplaced
// credential, and the redactor knows no credentials of a file that cannot be parsed.
type base64Error struct {
	field, list string
	index       int
}

func (e *base64Error) Error() string {
	return fmt.Sprintf("has invalid base64 as %s in entry %d of %s. Encode the whole PEM file as "+
		"base64, on one line", e.field, e.index+1, e.list)
}

// findInvalidBase64 returns the first -data field that cannot be decoded, or nil. The error of
// clientcmd names no field.
func findInvalidBase64(data []byte) *base64Error {
	var config struct {
		Clusters []struct {
			Cluster struct {
				CA string `json:"certificate-authority-data"`
			} `json:"cluster"`
		} `json:"clusters"`
		Users []struct {
			User struct {
				Certificate string `json:"client-certificate-data"`
				Key         string `json:"client-key-data"`
			} `json:"user"`
		} `json:"users"`
	}
	_ = yaml.Unmarshal(data, &config) // the caller reports every other fault of the file
	for i, entry := range config.Clusters {
		if !isBase64(entry.Cluster.CA) {
			return &base64Error{field: "certificate-authority-data", list: "clusters", index: i}
		}
	}
	for i, entry := range config.Users {
		if !isBase64(entry.User.Certificate) {
			return &base64Error{field: "client-certificate-data", list: "users", index: i}
		}
		if !isBase64(entry.User.Key) {
			return &base64Error{field: "client-key-data", list: "users", index: i}
		}
	}
	return nil
}

func isBase64(text string) bool {
	_, err := base64.StdEncoding.DecodeString(text)
	return err == nil
}
