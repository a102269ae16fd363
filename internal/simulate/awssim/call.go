package awssim

import (
	"encoding/json"
	"strconv"
	"time"
)

// The values of Call.Service.
const (
	SecretsManager = "secretsmanager"
	SSM            = "ssm"
	STS            = "sts"
)

// input is the union of all operations' request fields.
type input struct {
	ParameterFilters []parameterFilter

	SecretID             string `json:"SecretId"`
	Name                 string
	Description          *string
	KmsKeyID             string `json:"KmsKeyId"`
	ClientRequestToken   string
	SecretString         *string
	SecretBinary         []byte
	Tags                 []tag
	TagKeys              []string
	VersionID            string `json:"VersionId"`
	VersionStage         string
	VersionStages        []string
	RemoveFromVersionID  string `json:"RemoveFromVersionId"`
	MoveToVersionID      string `json:"MoveToVersionId"`
	RecoveryWindowInDays *int

	ForceDeleteWithoutRecovery bool

	Value          string
	Type           string
	KeyID          string `json:"KeyId"`
	Overwrite      bool
	Tier           string
	WithDecryption bool
	ResourceID     string `json:"ResourceId"`
}

type tag struct{ Key, Value string }

type output map[string]any

// seconds formats a time for the AWS JSON protocol.
func seconds(t time.Time) json.Number {
	return json.Number(strconv.FormatFloat(float64(t.UnixMilli())/1000, 'f', 3, 64))
}

// Call is a parsed request.
type Call struct {
	// AccessKey is the access key ID that signed the request.
	AccessKey                  string
	Service, Region, Operation string
	// Name is the secret or the parameter, as the request gives it.
	Name string
}

// AccountID is the account of every caller.
const AccountID = "123456789012"
