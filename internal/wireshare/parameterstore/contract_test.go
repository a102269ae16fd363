package parameterstore

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// service describes Parameter Store to the contract tests.
var service = storetest.Service{
	Read: "GetParameter", Delete: "DeleteParameter", ReadBack: "GetParameter", ReadsBeforeWrite: 1, Limit: SizeLimit,
	ReadsBeforeRetry: true,
	Open:             func(t testing.TB) storetest.Opened { return opened(t) },
}

func TestStore_MeetsAWSStoreContract(t *testing.T) {
	service.Rules(t, map[string]storetest.FailedRead{
		"key unusable":            storetest.ReadRefused("GetParameter", "InvalidKeyId", failure.Rejected),
		"another thing not found": storetest.ReadRefused("GetParameter", "ParameterVersionNotFound", failure.Other),
	}, opened(t, func(c *Config) { c.Prefix = "billet" }))
}
