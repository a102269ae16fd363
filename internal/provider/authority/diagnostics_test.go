package authority

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

const (
	oldPrint   = "SHA256:OLDw1mVtB0cS3kq8yZr5uXh2LpE7aJd9TfG4nHi6oCs"
	newPrint   = "SHA256:NEWk7Qe2RzU9bYx4MvA1sDj8WgP5tLc3FhN6iKo0mBw"
	otherPrint = "SHA256:OTHERp3Hs8JdV2nCq6ZxT1yLb9GkE4uRf7MaW5iXe0o"
)

const exampleKeyARN = "arn:aws:kms:eu-west-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab"

var exampleTime = time.Date(2031, 3, 1, 12, 0, 0, 0, time.UTC)

func exampleStates() (host, storeOnly, deleting model) {
	text := types.StringValue
	storeOnly = model{Deployment: text("0123456789abcdef0123456789abcdef"), ID: text("id"),
		Store: newStoreObject(kindSecretsManager, "billet/ca", types.StringNull()), Outcome: text("minted"),
		Fingerprint: text(oldPrint), PublishedFingerprint: text(otherPrint)}
	host, deleting = storeOnly, storeOnly
	host.StateDir = text("/srv/billet state")
	host.Store = newStoreObject(kindFile, "/mnt/share/ca.json", types.StringNull())
	deleting.DeletionPolicy = text(deletionPolicyDeletePublished)
	return host, storeOnly, deleting
}

func TestGolden_ErrorsAreUnchanged(t *testing.T) {
	host, storeOnly, deleting := exampleStates()
	write := func(err error, state failure.Outcome) diag.Diagnostic {
		return operationFailedDiagnostic(host, host,
			failure.SetWrites(err, failure.Writes{{What: "publication of the authority", Outcome: state}}))
	}
	oldID := storeID{kind: kindSecretsManager, name: "billet/ca", region: "eu-west-1", account: "111111111111"}
	newID := oldID
	newID.account = "222222222222"
	from := readArguments{Deployment: storeOnly.Deployment, Store: storeOnly.Store}
	_, malformed := wireshare.DeploymentOf([]byte(`{"ca_key": ""}`))
	golden.Check(t, "authority_errors", []diag.Diagnostic{
		write(fmt.Errorf("%w: %w", wireshare.ErrNotPublished, syscall.ENOSPC), failure.Refused),
		write(&wireshare.HalfMinted{Err: wireshare.ErrPublishUnknown}, failure.Unknown),
		write(wireshare.ErrNotConfirmed, failure.Written), write(wireshare.ErrOverwritten, failure.Written),
		write(wireshare.ErrChanged, failure.Refused), operationFailedDiagnostic(host, host, wirecert.ErrLockBusy),
		neverRefreshedDiagnostic(host), unknownSettingsNeedRefreshDiagnostic(storeOnly, []string{"region"}),
		storeInsideStateDirDiagnostic(checkStoreOutsideStateDir("/mnt/share", host.store())), accountChangedDiagnostic(oldID, newID),
		spentConsentDiagnostic(fmt.Sprintf("allow_replacing_local = %q", oldPrint)), deleteUnacceptedAuthorityDiagnostic(deleting),
		deleteFailedDiagnostic(deleting, &deleteError{error: wireshare.ErrChanged}),
		deleteFailedDiagnostic(deleting, &deleteError{error: context.DeadlineExceeded}),
		deleteFailedDiagnostic(deleting, &deleteError{error: failure.SetWrites(context.DeadlineExceeded,
			failure.Writes{{What: "deletion of the secret", Outcome: failure.Unknown}})}),
		badImportIDDiagnostic(""), badImportIdentityDiagnostic("deployment is missing."),
		importNeedsRegionDiagnostic(errors.New("provider attribute aws.region: no region is configured")),
		storeNotMovableDiagnostic("aws_ssm_parameter"),
		documentNotMovableDiagnostic("aws_secretsmanager_secret_version", malformed),
		sourceArgumentMissingDiagnostic("state_dir", sourceLocal), sourceArgumentUnusedDiagnostic("store", sourceLocal),
		readFailedDiagnostic(from, from.wrapAsUnreadable(malformed)), noAuthorityDiagnostic(from),
		authorityExpiredDiagnostic(from, wirecert.Info{Fingerprint: oldPrint, NotAfter: exampleTime}),
	})
}

// stores.txt and aws.txt have more of the errors that these diagnostics quote.
func TestGolden_HostAndAWSErrorsAreUnchanged(t *testing.T) {
	host, storeOnly, deleting := exampleStates()
	var diags []diag.Diagnostic
	for _, err := range []error{
		&wirecert.WrongDirectoryError{StateDir: "/srv/billet state", Found: "/srv/billet state/server"},
		&wirecert.FileError{Place: "/srv/billet state", Err: wirecert.ErrObstacle,
			Detail: "the directory is not writable: permission denied"},
		&wirecert.FileError{Place: "/srv/billet state/ca.lock", Err: wirecert.ErrLock,
			Detail: "no locks available"},
		retiredError(t), context.DeadlineExceeded,
		&safefile.PathError{Path: "/mnt/share", Err: safefile.ErrFixedMode},
		&wireshare.Refusal{Err: wireshare.ErrConsent, Detail: wireshare.AllowReplacingLocal,
			Cause: wirecert.ErrFingerprint},
	} {
		diags = append(diags, operationFailedDiagnostic(host, host, err))
	}
	const secret = `secret "billet/ca" in region eu-west-1`
	replica := &secretsmanagerstore.ReplicaError{Subject: secret, PrimaryRegion: "us-east-1"}
	for _, err := range []error{
		&secretsmanagerstore.ScheduledError{Subject: secret, SecretID: "billet/ca",
			Region: "eu-west-1", Date: exampleTime},
		&secretsmanagerstore.BinaryError{Subject: secret}, replica,
		exampleKeyError(awssettings.DifferentKey), errSecretValueNeeded, errNoRecordedVersion,
		&versionChangedError{accepted: secretsmanagerstore.SecretVersion{ID: "3f1c9a"},
			current: secretsmanagerstore.SecretVersion{ID: "b07e42"}},
		&secretsmanagerstore.AbsentError{
			Subject: `secret "arn:aws:secretsmanager:eu-west-1:123456789012:secret:billet/ca-AbCdEf"`},
		&awscall.SizeError{Subject: secret, Size: 70000, Limit: 65536,
			Remedy: "Check the certificates for extra content"},
		&awscall.Error{Call: "GetSecretValue", Subject: secret, Code: "DecryptionFailure",
			Message: exampleKeyARN + " is pending deletion."},
		&awscall.Error{Call: "GetSecretValue", Subject: secret, Code: "DecryptionFailure",
			Message: exampleKeyARN + " is disabled."},
		&awsclient.AccountError{Account: "222222222222", Allowed: []string{"111111111111"}},
		&awsclient.EndpointError{Host: "sts.eu-west-1.amazonaws.com",
			Allowed: []string{"secrets.example.test:443"}},
		&failure.Error{Cause: failure.Anonymous,
			Err: &awsclient.CredentialsError{Problem: `profile "prod" has no credentials`}},
		&failure.Error{Cause: failure.Unreachable, Err: &awsclient.CredentialsError{
			Problem: "cannot validate the credentials: timed out after 1m0s waiting for a connection to STS"}},
	} {
		diags = append(diags, operationFailedDiagnostic(storeOnly, storeOnly, err))
	}
	golden.Check(t, "authority_host_and_aws", append(diags,
		tagsRejectedDiagnostic(storeArgument{kind: kindSSMParameter, name: "/billet"},
			storeArgument{kind: kindSSMParameter, tags: map[string]string{"team": "R&D"}}.config(nil).CheckTags(nil)),
		settingsFailedDiagnostic(storeOnly.store(), context.DeadlineExceeded),
		settingsFailedDiagnostic(storeOnly.store(), &kmsKeyChangeError{errSettingsPostponed, "alias/old"}),
		deleteFailedDiagnostic(deleting, &deleteError{error: replica}),
		deleteFailedDiagnostic(deleting, &deleteError{error: fmt.Errorf("%w: %s is replicated to us-east-1",
			secretsmanagerstore.ErrReplicated, secret)})))
}

func exampleKeyError(comparison awssettings.KeyComparison) error {
	actual := "alias/aws/secretsmanager"
	if comparison == awssettings.IncomparableKey {
		actual = "1234abcd-12ab-34cd-56ef-1234567890ab"
	}
	return &awssettings.KeyError{Subject: `secret "billet/ca" in region eu-west-1`,
		Configured: "alias/billet", Actual: actual, Comparison: comparison,
		Command: "aws secretsmanager update-secret --secret-id billet/ca --kms-key-id alias/billet --region eu-west-1"}
}

func retiredError(t *testing.T) error {
	t.Chdir(t.TempDir())
	t.Setenv("BILLET_PROVIDER_HOST_ROOT", ".")
	if err := os.WriteFile("authority-status", []byte(`{"phase": "stopped"}`), 0o600); err != nil {
		t.Fatal(err)
	}
	return wirecert.CheckNotRetired()
}

func TestGolden_WarningsAreUnchanged(t *testing.T) {
	host, storeOnly, deleting := exampleStates()
	file := storeID{kind: kindFile, name: host.store().name}
	secret := storeID{kind: kindSecretsManager, name: "billet/ca", region: "eu-west-1"}
	list := []wireshare.Warning{
		{Kind: wireshare.WarnReplaces, Other: oldPrint, Names: []string{"local"}, Carried: true},
		{Kind: wireshare.WarnReplaces, Other: oldPrint, Carried: true, Along: otherPrint},
		{Kind: wireshare.WarnReplaces, Other: oldPrint, Drops: true},
		{Kind: wireshare.WarnExpired}, {Kind: wireshare.WarnExpiresSoon},
		{Kind: wireshare.WarnMisowned, Names: []string{host.expandedStateDir() + "/ca/ca.key"}},
		{Kind: wireshare.WarnLeftovers, Names: []string{"ca.crt.new"}},
		{Kind: wireshare.WarnStandingConsent, Other: wireshare.AllowReplacingLocal},
		{Kind: wireshare.WarnStoreExposed, Names: []string{file.name}},
	}
	for _, kind := range []wireshare.WarningKind{
		wireshare.WarnReplaces, wireshare.WarnRotated, wireshare.WarnPreviousRetired,
		wireshare.WarnPreviousBack, wireshare.WarnCopyGone, wireshare.WarnDirectoryGone,
		wireshare.WarnFirstRun, wireshare.WarnNoIdentity, wireshare.WarnStateDirCreated,
		wireshare.WarnStateDirOfRoot, wireshare.WarnAcceptedChanged, wireshare.WarnExpired,
		wireshare.WarnExpiresSoon, wireshare.WarnNotYetValid, wireshare.WarnMint, wireshare.WarnUnjoined,
		wireshare.WarnPreviousUnchecked,
	} {
		list = append(list, wireshare.Warning{Kind: kind, Other: oldPrint, Names: []string{host.expandedStateDir()}})
	}
	for i := range list {
		list[i].Fingerprint, list[i].Time = newPrint, exampleTime
	}
	mint := []possibleDecision{{decision: wireshare.Decision{Action: wireshare.ActionMint,
		Warnings: []wireshare.Warning{{Kind: wireshare.WarnMint}}}}}
	back := []possibleDecision{{decision: wireshare.Decision{
		Warnings: []wireshare.Warning{{Kind: wireshare.WarnPreviousBack, Fingerprint: newPrint, Other: oldPrint}}}}}
	inAccount := secret
	inAccount.account = "123456789012"
	parameter := storeID{kind: kindSSMParameter, name: "/billet", region: "eu-west-1", account: inAccount.account}
	unreadable := wireshare.Side{State: wireshare.Unreadable, Reason: "input/output error"}
	noHost, empty := wireshare.Side{State: wireshare.NoHost}, wireshare.Side{State: wireshare.Absent}
	healthy := wireshare.Side{State: wireshare.Whole, Info: wirecert.Info{Fingerprint: oldPrint}}
	adopted := wireshare.Result{Outcome: wireshare.OutcomeAdopted, Installed: newPrint,
		MovedAside: []string{host.expandedStateDir() + "/ca.superseded-20310301T120000Z"}}
	staging, otherHost := storeOnly, host
	staging.Deployment, otherHost.StateDir = types.StringValue("ffffffffffffffffffffffffffffffff"), types.StringValue("/srv/new")
	staging.Store = newStoreObject(kindSecretsManager, "staging/ca", types.StringNull())
	op := operation{plan: host, state: host, diags: &diag.Diagnostics{}}
	op.warnOfUnknownArguments(resolvedConfig{}, []string{"store"})
	unrelated := wireshare.Warning{Kind: wireshare.WarnStateDirUnrelated, Fingerprint: newPrint, Names: []string{"/var/lib"}}
	golden.Check(t, "authority_warnings", slices.Concat(
		applyWarnings(host, wireshare.Result{Decision: wireshare.Decision{Warnings: []wireshare.Warning{unrelated}}}, nil),
		decisionWarnings(host, publishDestination{storeID: file}, []possibleDecision{{decision: wireshare.Decision{Warnings: list}}}, nil),
		decisionWarnings(storeOnly, publishDestination{storeID: secret}, back, nil),
		decisionWarnings(storeOnly, publishDestination{storeID: secret, kmsKeySentence: describeEncryption(storeOnly.store(), "alias/aws/secretsmanager")}, mint, nil),
		decisionWarnings(storeOnly, publishDestination{storeID: inAccount, kmsKeySentence: describeEncryption(storeArgument{kmsKeyUnknown: true}, "")}, mint, []string{"mint_if_absent"}),
		notRefreshedWarnings(host.expandedStateDir(), inAccount,
			wireshare.Observation{Deployment: host.Deployment.ValueString(), Local: unreadable, Published: unreadable}),
		applyWarnings(host, adopted, nil),
		applyWarnings(host, wireshare.Result{MovedAside: adopted.MovedAside}, errors.New("disk full")),
		kmsKeyCheckWarning(storeOnly.store(), exampleKeyError(awssettings.DifferentKey)),
		kmsKeyCheckWarning(storeOnly.store(), exampleKeyError(awssettings.IncomparableKey)),
		kmsKeyCheckWarning(storeOnly.store(), context.DeadlineExceeded),
		existingAuthorityWarnings(host, publishDestination{storeID: file}, oldPrint, []possibleDecision{
			{decision: wireshare.Decision{Action: wireshare.ActionHold, Fingerprint: oldPrint}},
			{decision: wireshare.Decision{Action: wireshare.ActionAdopt, Fingerprint: otherPrint}},
			{decision: wireshare.Decision{Action: wireshare.ActionPublish, Fingerprint: otherPrint}},
		}, nil),
		storeFileNotFoundWarning(host), unknownAWSSettingsWarning([]string{"region"}), *op.diags,
		diag.Diagnostics{
			replacementWarning("deployment", plannedDestroy{deleting, inAccount, noHost}, staging,
				previewOfCreate{candidates: mint, destination: publishDestination{storeID: inAccount}}),
			replacementWarning("state_dir", plannedDestroy{host, file, healthy}, otherHost, previewOfCreate{destination: publishDestination{storeID: file},
				candidates: []possibleDecision{{decision: wireshare.Decision{Action: wireshare.ActionAdopt, Fingerprint: oldPrint}}}}),
			sharedAuthorityWarning(storeOnly.Deployment.ValueString()),
			consentNeedsStateDirWarning(), destroyWarning(plannedDestroy{storeOnly, inAccount, noHost}),
			destroyWarning(plannedDestroy{host, file, healthy}), destroyWarning(plannedDestroy{host, file, empty}),
			destroyWarning(plannedDestroy{deleting, inAccount, noHost}), onlyCopyAtRiskWarning(storeOnly),
			refreshDeferredWarning([]string{"region"}), storeLeftoversWarning([]string{file.name + ".tmp"}),
			decisionDeferredWarning(storeOnly, []string{"mint_if_absent"},
				[]possibleDecision{{decision: wireshare.Decision{Action: wireshare.ActionMint}}}),
			kmsKeyKeptWarning(resolvedConfig{store: storeArgument{kind: kindSSMParameter}, storeID: parameter}, "alias/old"),
			kmsKeyKeptWarning(resolvedConfig{store: storeArgument{kind: kindSecretsManager}, storeID: inAccount}, "alias/old"),
			settingsNotReadWarning(storeArgument{kind: kindSecretsManager, name: "billet/authority"}, errors.New("DescribeSecret was denied")),
			kmsKeyChangeWarning(resolvedConfig{store: storeArgument{kmsKeyID: "alias/new"}, storeID: inAccount}, "alias/old"),
			kmsKeyDriftWarning(parameter, &awssettings.KeyError{Configured: "alias/billet", Actual: "alias/aws/ssm"}),
			settingsRetriedWarning(inAccount), externalSettingsKeptWarning(inAccount), tagsRemovedWarning(inAccount, []string{"cost", "team"}),
			defaultTagsUnknownWarning(inAccount), kmsKeyChangePostponedWarning(resolvedConfig{storeID: inAccount}),
			settingsDeniedWarning(storeOnly.store(), nil, &secretsmanagerstore.ReplicaError{
				Subject: `secret "billet/ca"`, PrimaryRegion: "us-east-1"}),
			settingsDeniedWarning(storeOnly.store(), []string{"tags"}, &awscall.Error{Call: "UntagResource",
				Subject: `secret "billet/ca"`, Code: "AccessDeniedException", Message: "not authorized",
				Needs: "secretsmanager:UntagResource on the secret"}),
			authorityMayBeReplacedWarning(host, wireshare.AllowReplacingLocal, oldPrint), deletionPendingWarning(deleting),
			storeChangedWarning(file, secret), adoptsFromOtherResourceWarning(storeOnly, newPrint),
		}))
}
