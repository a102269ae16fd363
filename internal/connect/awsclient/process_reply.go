package awsclient

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials/processcreds"
)

// expirationLayouts are the ISO 8601 forms that date and Python print. Go accepts fractional
// seconds with each layout, and takes a time without a zone for UTC.
var expirationLayouts = []string{
	time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05Z07", "2006-01-02T15:04:05",
}

// parseReply reads the output of a credential_process that the SDK has rejected. The SDK accepts
// only an RFC 3339 Expiration, unlike the AWS CLI, and its errors quote the output.
func parseReply(printed []byte) (aws.Credentials, error) {
	var reply struct {
		processcreds.CredentialProcessResponse
		Expiration string
	}
	err := json.Unmarshal(printed, &reply)
	field, mistyped := errors.AsType[*json.UnmarshalTypeError](err)
	switch {
	case mistyped && field.Field != "":
		name := field.Field[strings.LastIndex(field.Field, ".")+1:]
		return aws.Credentials{}, fmt.Errorf("%s in its output has the wrong JSON type. Version is a "+
			"number, and the other fields are strings", name)
	case err != nil:
		return aws.Credentials{}, errors.New("standard output is not a JSON object with Version 1, " +
			"AccessKeyId and SecretAccessKey")
	case reply.Version != 1:
		return aws.Credentials{}, errors.New(`its output lacks "Version": 1`)
	case reply.AccessKeyID == "":
		return aws.Credentials{}, errors.New("its output lacks AccessKeyId")
	case reply.SecretAccessKey == "":
		return aws.Credentials{}, errors.New("its output lacks SecretAccessKey")
	}
	found := aws.Credentials{
		Source: processcreds.ProviderName, AccessKeyID: reply.AccessKeyID, AccountID: reply.AccountID,
		SecretAccessKey: reply.SecretAccessKey, SessionToken: reply.SessionToken,
	}
	if reply.Expiration == "" {
		return found, nil
	}
	for _, layout := range expirationLayouts {
		if found.Expires, err = time.Parse(layout, strings.Replace(reply.Expiration, " ", "T", 1)); err == nil {
			found.CanExpire = true
			return found, nil
		}
	}
	return aws.Credentials{}, errors.New("Expiration in its output is not an ISO 8601 time, " +
		"such as 2030-01-31T12:00:00Z")
}
