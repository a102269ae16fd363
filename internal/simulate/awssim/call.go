package awssim

import (
	"encoding/json"
	"strconv"
	"time"
)

// The services, as a Call names them.
const (
	SecretsManager = "secretsmanager"
	SSM            = "ssm"
	STS            = "sts"
)

// input is the union of what the calls take.
type input struct {
	ParameterFilters []parameterFilter

	SecretID             string `json:"SecretId"`
	Name                 string
	Description          string
	KmsKeyID             string `json:"KmsKeyId"`
	ClientRequestToken   string
	SecretString         *string
	SecretBinary         []byte
	Tags                 []tag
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
}

type tag struct{ Key, Value string }

type output map[string]any

// seconds is a time as the JSON protocols send it.
func seconds(t time.Time) json.Number {
	return json.Number(strconv.FormatFloat(float64(t.UnixMilli())/1000, 'f', 3, 64))
}

// Call is one request as the service understands it.
type Call struct {
	// AccessKey is whose signature it carries.
	AccessKey                  string
	Service, Region, Operation string
	// Name is the secret or the parameter, as the request gives it.
	Name string
}

// AccountID is the account that every caller is in.
const AccountID = "123456789012"
