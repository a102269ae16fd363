package awscall

import (
	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// RefusedOnly lets only those requests be sent again that the service surely did not carry out. It is
// for writes that are not idempotent: sent again after a lost answer, they overrule whoever has undone
// or replaced the first one meanwhile.
func RefusedOnly(retryer aws.Retryer) aws.Retryer {
	if full, ok := retryer.(aws.RetryerV2); ok {
		return refusedOnly{full}
	}
	return aws.NopRetryer{}
}

type refusedOnly struct{ aws.RetryerV2 }

// IsErrorRetryable implements aws.Retryer.
func (r refusedOnly) IsErrorRetryable(err error) bool {
	return !failure.OutcomeOf(err).MayHaveWritten() && r.RetryerV2.IsErrorRetryable(err)
}
