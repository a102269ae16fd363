package authority

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

const (
	changeKMSKeyGuideSection      advice.Section = "stores.md#change-the-kms-key"
	defaultKMSKeyRiskGuideSection advice.Section = "permissions.md#parameter-store"
)

// publishDestination is a store that a plan may write to.
type publishDestination struct {
	storeID
	// kmsKeySentence is a sentence that names the KMS key, or "" for a file.
	kmsKeySentence string
	// kmsKey is the KMS key of the planned publish, or "" if there is no publish or the key is not
	// known.
	kmsKey string
}

// kmsKeyAndAccountSentences name the KMS key and the account after the announcement of a write.
// Terraform silently drops a misspelt key of the store argument, so the configuration may not show
// either.
func (d publishDestination) kmsKeyAndAccountSentences() string {
	return d.kmsKeySentence + unknownAccountHint(d.storeID)
}

// describeEncryption names the key of a publish. key is "" if its lookup failed.
func describeEncryption(s storeArgument, key string) string {
	switch {
	case s.kmsKeyUnknown:
		return " The KMS key is unknown until apply."
	case key == "":
		return " The KMS key could not be looked up." + defaultKMSKeyRiskSentence(s, s.kmsKeyID)
	case s.kmsKeyID == "":
		return " The KMS key is " + key + ", and kms_key_id is not set." +
			defaultKMSKeyRiskSentence(s, key)
	}
	return " The KMS key is " + key + "." + defaultKMSKeyRiskSentence(s, key)
}

// defaultKMSKeyRiskSentence follows the announcement of a write under key, if that write may put a
// parameter under the default key. An empty key is the default key.
func defaultKMSKeyRiskSentence(s storeArgument, key string) string {
	if s.kind != kindSSMParameter || s.kmsKeyUnknown ||
		awssettings.CompareKeys(key, "", parameterstore.DefaultKey) != awssettings.SameKey {
		return ""
	}
	return " Under the default KMS key, runner hosts may be able to read the private key: " +
		defaultKMSKeyRiskGuideSection.String()
}

// kmsKeyRegionWarning warns of a write under key. The plan does not refuse, because an emulator may
// accept the key.
func kmsKeyRegionWarning(id storeID, key string) diag.Diagnostics {
	region := awssettings.KeyRegion(key)
	if region == "" || id.region == "" || region == id.region {
		return nil
	}
	return report.One(diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"KMS key is in a different region", fmt.Sprintf("kms_key_id names a key in region %s, but "+
			"applying writes to %s. AWS refuses a key from a different region. Use a key in %s, or "+
			"correct the store's region.", region, id, id.region)))
}

// storeNoun returns the word for an AWS store of this kind.
func storeNoun(kind string) string {
	if kind == kindSSMParameter {
		return "parameter"
	}
	return "secret"
}

// capitalizedStoreNoun is storeNoun at the start of a summary.
func capitalizedStoreNoun(kind string) string {
	if kind == kindSSMParameter {
		return "Parameter"
	}
	return "Secret"
}

// kmsKeyCheckWarning explains the result of CheckKey.
func kmsKeyCheckWarning(s storeArgument, err error) diag.Diagnostics {
	summary := "KMS key of the " + storeNoun(s.kind) + " was not verified"
	detail := fmt.Sprint("The ", err)
	switch _, compared := errors.AsType[*awssettings.KeyError](err); {
	case err == nil:
		return nil
	case errors.Is(err, awssettings.ErrDefaultKeyUsed):
		summary = "Parameter may have lost its KMS key"
		detail = "The authority was published, and may now be encrypted with alias/aws/ssm. The " +
			"parameter's earlier key could not be looked up, because ssm:DescribeParameters was denied. " +
			"If the parameter had its own key, set kms_key_id and apply again."
	case !compared:
		detail = fmt.Sprintf("The key of %s cannot be looked up.\n\nCause: %s", s, err)
	case awssettings.Mismatch(err) == nil:
	default:
		summary = capitalizedStoreNoun(s.kind) + " uses a different KMS key"
		detail += "An adoption never changes the key, so the next plan shows the change."
	}
	return report.One(diag.NewAttributeWarningDiagnostic(path.Root("store"), summary, detail))
}

func kmsKeyDriftWarning(id storeID, found *awssettings.KeyError) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Parameter was written under a different KMS key", fmt.Sprintf(
		"The refresh found %s under KMS key %s, and the state had %s. Applying writes the parameter "+
			"again if kms_key_id names a different key than the refresh found. Give every publisher the "+
			"same key: --kms-key-id for the command, and authority_kms_key_id for the playbooks.",
		id, found.Actual, found.Configured))
}

// kmsKeyKeptWarning warns that the store stays under the old KMS key although kms_key_id is
// removed. Deleting the old key would make the published authority unreadable.
func kmsKeyKeptWarning(resolved resolvedConfig, old string) diag.Diagnostic {
	fallback := secretsmanagerstore.DefaultKey
	if resolved.store.kind == kindSSMParameter {
		fallback = parameterstore.DefaultKey
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		capitalizedStoreNoun(resolved.store.kind)+" keeps its KMS key", fmt.Sprintf(
			"Removing kms_key_id does not re-encrypt %s, so keep the old key (%s) enabled. To use the "+
				"default key, set kms_key_id = %q. Steps: %s", resolved.storeID, old, fallback,
			changeKMSKeyGuideSection))
}

// kmsKeyChangeWarning warns that the store moves to a different KMS key. Deleting the old key
// before that move has succeeded would make the published authority unreadable.
func kmsKeyChangeWarning(resolved resolvedConfig, old string) diag.Diagnostic {
	at := path.Root("store")
	key, unknown := cmp.Or(resolved.store.kmsKeyID, secretsmanagerstore.DefaultKey), []string(nil)
	if resolved.store.kmsKeyUnknown {
		key, unknown = "the new kms_key_id", []string{"kms_key_id"}
	}
	notes := defaultKMSKeyRiskSentence(resolved.store, resolved.store.kmsKeyID) +
		unknownAccountHint(resolved.storeID)
	warning := diag.NewAttributeWarningDiagnostic(at, "KMS key of the store will change", fmt.Sprintf(
		"Applying moves %s from KMS key %s to %s.%s A replacement of this resource does not make the "+
			"move, so change the key in an apply of its own. The authority may still need the old key, and "+
			"Terraform's ordering does not protect that key. Keep the old key until you have checked the "+
			"change: %s",
		resolved.storeID, old, key, notes, changeKMSKeyGuideSection))
	return lifecycle.RewordWillAsMay(warning, unknown...)
}

// tagsRejectedDiagnostic names no attribute, because Terraform would quote the tags, which may hold
// a key.
func tagsRejectedDiagnostic(s storeArgument, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("The store would reject these tags",
		fmt.Sprintf("Check the tags of %s, and the provider's default_tags: %s. %s",
			s, withoutArgumentName(err), failure.NothingWritten))
}

func tagsMayBeRejectedWarning(id storeID, keys []string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"Secrets Manager may reject these tags",
		fmt.Sprintf("Applying sends tags to %s, and AWS is known to reject characters such as a comma "+
			"or & in a secret's tag.\n\n%s.", id, awscall.TagRemedy(keys)))
}

func defaultTagsUnknownWarning(id storeID) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Unknown default_tags are not applied", fmt.Sprintf(
		"The provider's default_tags are unknown until apply, so this plan does not compare them with "+
			"the tags of %s, and plans no update for them. The first plan that knows them shows any "+
			"difference.\n\nIf they are unknown in every plan, as with timestamp(), only a replacement or "+
			"another update of this resource applies them. Use values that are known during the plan.", id))
}

func kmsKeyChangePostponedWarning(resolved resolvedConfig) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"Replacement did not change the KMS key", fmt.Sprintf(
			"A replacement never moves a store to a different KMS key, so keep the old key of %s enabled. "+
				"The next plan shows the change of kms_key_id. Apply that plan, and check the change: %s",
			resolved.storeID, changeKMSKeyGuideSection))
}

func externalSettingsKeptWarning(id storeID) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Changed settings stay on the store", fmt.Sprintf(
		"The configuration no longer names a tag or the description of %s whose value was set outside "+
			"this resource. Applying leaves that value on the store. Remove it there if nobody "+
			"needs it.", id))
}

func tagsRemovedWarning(id storeID, keys []string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Tags of the store will be removed", fmt.Sprintf(
		"Applying removes the tags %q from %s, because the configuration no longer gives them to that "+
			"store. The plan's tags_all does not show this removal.", keys, id))
}

func settingsNotReadWarning(s storeArgument, err error) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Store settings were not checked for drift", fmt.Sprintf(
		"The refresh could not read the settings of %s, so the state keeps their last known values."+
			"\n\nCause: %s", s, err))
}

func settingsRetriedWarning(id storeID) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Store settings will be applied again", fmt.Sprintf(
		"The plan found an unapplied change of the KMS key, description or tags of %s. Applying "+
			"sends that change.", id))
}

// settingsDeniedWarning names the arguments that were not applied. If there are none, the denial
// concerned only the first write of default tags.
func settingsDeniedWarning(s storeArgument, arguments []string, err error) diag.Diagnostic {
	finding := fmt.Sprintf("The change of default_tags was not made to %s. Later plans will not "+
		"show a default tag that was never written. The next update of this resource sends it again.", s)
	if len(arguments) > 0 {
		finding = fmt.Sprintf("The change of %s was not made to %s. It stays in every plan until it is "+
			"applied or reverted.", strings.Join(arguments, " and "), s)
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"No permission to change the store's settings", fmt.Sprintf("%s\n\nCause: %s", finding, err))
}

func settingsFailedDiagnostic(s storeArgument, err error) diag.Diagnostic {
	if change, ok := errors.AsType[*kmsKeyChangeError](err); ok {
		return report.Refusal("KMS key of the store was not changed", advice.Message{
			Finding: fmt.Sprintf("Keep the old key (%s) enabled: the authority in %s may be unreadable "+
				"without it.\n\nCause: %s", cmp.Or(change.oldKey, "not set in kms_key_id"), s, err),
			First: advice.Option{Text: "Before you apply again, run:", Line: "terraform plan"},
			Second: advice.Option{Text: "If that plan destroys the old key, put the key back in the " +
				"configuration, or apply only this resource with -target. Then fix the cause."},
			Section: changeKMSKeyGuideSection,
		})
	}
	return diag.NewErrorDiagnostic("Store settings were not applied", fmt.Sprintf("Changing the KMS "+
		"key, description or tags of %s failed, possibly in part. The rest of this resource was "+
		"applied. Fix the cause and apply again.\n\nCause: %s", s, err))
}
