package secretsmanagerstore

import (
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// Error codes that the store handles.
const (
	codeNotFound         = "ResourceNotFoundException"
	codeInvalidRequest   = "InvalidRequestException"
	codeInvalidParameter = "InvalidParameterException"
	codeExists           = "ResourceExistsException"
)

// permissions lists the permissions of each call, for access-denied errors. The default key,
// aws/secretsmanager, needs no KMS permissions.
var permissions = map[string]string{
	"GetSecretValue": "secretsmanager:GetSecretValue on the secret, and kms:Decrypt on a customer " +
		"managed key",
	"DescribeSecret": "secretsmanager:DescribeSecret on the secret",
	"CreateSecret": "secretsmanager:CreateSecret, secretsmanager:TagResource if tags are set, " +
		"and kms:GenerateDataKey and kms:Decrypt on a customer managed key",
	"PutSecretValue": "secretsmanager:PutSecretValue on the secret, and kms:GenerateDataKey and " +
		"kms:Decrypt on a customer managed key",
	"UpdateSecretVersionStage": "secretsmanager:UpdateSecretVersionStage on the secret",
	"UpdateSecret": "secretsmanager:UpdateSecret on the secret and, to change the key, " +
		"kms:GenerateDataKey, kms:Encrypt and kms:Decrypt on the new key",
	"TagResource":   "secretsmanager:TagResource on the secret",
	"UntagResource": "secretsmanager:UntagResource on the secret",
	"DeleteSecret":  "secretsmanager:DeleteSecret on the secret",
}

// allPermissions lists what a publish to an existing secret needs, so that one policy change is enough.
const allPermissions = "secretsmanager: GetSecretValue, DescribeSecret, PutSecretValue and " +
	"UpdateSecretVersionStage"

func subject(config Config) string {
	if config.Region == "" || isARN(config.SecretID) {
		return fmt.Sprintf("secret %q", config.SecretID)
	}
	return fmt.Sprintf("secret %q in region %s", config.SecretID, config.Region)
}

// ScheduledError says that the secret is in its recovery window. The secret is neither absent nor
// readable, and its name cannot be reused.
type ScheduledError struct {
	// Subject names the secret; SecretID is what the restore call takes.
	Subject, SecretID, Region string
	// Date is when the deletion was requested. DescribeSecret does not give the deadline.
	Date time.Time
	// ours means that Delete requested the deletion.
	ours bool
}

// Error names the date and the call that restores the secret.
func (e *ScheduledError) Error() string {
	return fmt.Sprintf("%s is scheduled for deletion and was not changed. The deletion was requested at %s. "+
		"This may be the old copy of a store that has moved.\n\n"+
		"A forced deletion can take two minutes and cannot be undone: wait, and try again. Otherwise, if the "+
		"deletion was a mistake, restore the secret:%s",
		e.Subject, e.Date.UTC().Format(time.RFC3339), e.restore())
}

// restore returns the command that cancels the deletion.
func (e *ScheduledError) restore() string {
	return paste.Block(awscall.Command(e.Region,
		"secretsmanager", "restore-secret", "--secret-id", e.SecretID))
}

// DeletionDate implements wireshare.PendingDeletion.
func (e *ScheduledError) DeletionDate() time.Time { return e.Date.Add(recoveryDays * day) }

// RequestedHere implements wireshare.PendingDeletion.
func (e *ScheduledError) RequestedHere() bool { return e.ours }

// BinaryError says that the secret holds SecretBinary, which no publisher of authorities writes.
type BinaryError struct{ Subject string }

func (e *BinaryError) Error() string { return e.Subject + " is stored as binary (SecretBinary)" }

// Unwrap returns wireshare.ErrNotText.
func (e *BinaryError) Unwrap() error { return wireshare.ErrNotText }

// ReplicaError says that the secret is a replica, whose value is read-only.
type ReplicaError struct {
	Subject string
	// PrimaryRegion is set for a replica of another region's secret. Otherwise the primary secret
	// is in another account, and has the ARN PrimaryARN.
	PrimaryRegion, PrimaryARN string
}

func (e *ReplicaError) crossAccount() bool { return e.PrimaryRegion == "" }

// Error says where the primary secret is.
func (e *ReplicaError) Error() string {
	if e.crossAccount() {
		return fmt.Sprintf("%s is a replica, so its value is read-only. Check the store's "+
			"account: the primary secret is %s, in another account", e.Subject, e.PrimaryARN)
	}
	return fmt.Sprintf("%s is a replica and is read-only. Check the store's region: the secret has the "+
		"primary region %s. If secret_id is an ARN, use the primary secret's ARN",
		e.Subject, e.PrimaryRegion)
}

// AbsentError says that no secret has the configured ARN. That never means "nothing published",
// because the ARN may lack its suffix or name the wrong region.
type AbsentError struct{ Subject string }

// Error names the secret and the remedy.
func (e *AbsentError) Error() string {
	return e.Subject + " does not exist, and a secret cannot be created by its ARN. Check the " +
		"ARN, including its six-character suffix. If the secret is new, " + awscall.LagAdvice + ". " +
		"For a new deployment, set secret_id to a plain name. If the secret was deleted, publish again " +
		"and set secret_id to the new ARN, even if the old ARN is only in the state"
}

// Unwrap gives wireshare.ErrStoreNotFound.
func (e *AbsentError) Unwrap() error { return wireshare.ErrStoreNotFound }

func isNotFound(err error) bool { return awscall.Code(err) == codeNotFound }

// explainable reports whether DescribeSecret can say more about err: each of these codes stands
// for several states of the secret.
func explainable(err error) bool {
	switch awscall.Code(err) {
	case codeNotFound, codeInvalidRequest, codeInvalidParameter:
		return true
	}
	return false
}
