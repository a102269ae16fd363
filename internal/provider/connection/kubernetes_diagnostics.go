package connection

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// Connection diagnostics point at the resource's kubernetes object if the resource has such an
// object, and otherwise refer to the provider's settings.

const notConfigured = "No cluster is configured"

// NewClusterRemedy is for a cluster whose endpoint or access arrives after the cloud has reported
// the cluster as created.
const NewClusterRemedy = "A new cluster may need a second apply."

// Diagnostics explains why there is no client for the cluster; nil for any other error.
func Diagnostics(own types.Object, err error) diag.Diagnostics {
	var refused *kube.RefusedError
	var all setting.Errors
	var invalid *setting.Error
	var request *kube.RequestError
	switch {
	case errors.As(err, &request) && request.PluginFailed():
		return report.One(diag.NewErrorDiagnostic("Kubernetes credential plugin failed", fmt.Sprintf(
			"Error from %s\n\nThe %s request to %s needed the credential. %s Run the plugin in "+
				"a terminal to check its output and whether it needs a login.\n\n%s",
			request.Message, request.Verb, request.Target,
			report.Sentence(failure.WritesOf(err), "The next plan reads the Secret again."),
			request.Note)))
	case errors.As(err, &refused):
		return report.One(refusedCluster(own, refused))
	case errors.Is(err, kubeconfig.ErrNotConfigured), errors.Is(err, ErrNotConfigured):
		if own.IsNull() {
			return report.One(diag.NewErrorDiagnostic(notConfigured, err.Error()))
		}
		return report.One(diag.NewAttributeErrorDiagnostic(path.Root("kubernetes"), notConfigured,
			err.Error()))
	case errors.As(err, &all):
	case errors.As(err, &invalid):
		all = setting.Errors{invalid}
	default:
		return nil
	}
	if !own.IsNull() {
		return SettingDiagnostics("kubernetes", all)
	}
	var diags diag.Diagnostics
	for _, invalid := range all {
		diags.AddError(invalidSetting, "Provider attribute kubernetes."+invalid.Error())
	}
	return diags
}

// IsSettingsError reports whether no request was sent because the settings are invalid or missing.
func IsSettingsError(err error) bool {
	var all setting.Errors
	var invalid *setting.Error
	return errors.As(err, &all) || errors.As(err, &invalid) ||
		errors.Is(err, kubeconfig.ErrNotConfigured)
}

// refusedCluster says whether the resource or the provider set allowed_cluster_uids.
func refusedCluster(own types.Object, err *kube.RefusedError) diag.Diagnostic {
	detail := func(whose string) string {
		return fmt.Sprintf("The API server at %s. %s\n\nCheck the context, the workspace and the "+
			"variables, and select the intended cluster. If this change is intended, add this UID to "+
			"allowed_cluster_uids of %s.", err, failure.NothingWritten, whose)
	}
	const summary = "Cluster is not in allowed_cluster_uids"
	if guard, ok := own.Attributes()["allowed_cluster_uids"]; ok && !guard.IsNull() {
		return diag.NewAttributeErrorDiagnostic(path.Root("kubernetes").AtName("allowed_cluster_uids"),
			summary, detail("this resource"))
	}
	return diag.NewErrorDiagnostic(summary, detail("the provider"))
}

// PlanNeedsOnlyGet follows the managed resource's Role, which also grants the writes of an apply.
const PlanNeedsOnlyGet = "A plan needs only get, which reveals the key. " +
	"If you trim the Role, rename it, or it replaces Terraform's Role. " +
	"Before you grant create, read: " + advice.Guides + "permissions.md#kubernetes\n"

// Denied explains an RBAC denial. outcome says whether anything was written, and role is one or
// more blocks from RequestError.RoleManifest, which PlanNeedsOnlyGet may follow.
func Denied(request *kube.RequestError, outcome, role string) diag.Diagnostic {
	object := "Secret " + request.Namespace + "/" + request.Name
	if request.Namespace == "" {
		object = "namespace " + request.Name + " (for allowed_cluster_uids)"
	}
	finding := fmt.Sprintf("may not %s %s at %s. %s API server: %s\n\n",
		request.Verb, object, request.Target, outcome, request.Message)
	if request.Identity == kubeconfig.Anonymous {
		return diag.NewErrorDiagnostic("Kubernetes credential is missing",
			"Because no credential was sent, the provider "+finding+IdentityRemedy(request))
	}
	if remedy := IdentityRemedy(request); remedy != "" {
		return diag.NewErrorDiagnostic("Kubernetes impersonation denied",
			capitalize(request.Identity)+" "+finding+remedy)
	}
	return diag.NewErrorDiagnostic("Kubernetes access denied",
		capitalize(request.Identity)+" "+finding+"Grant these permissions:"+role+
			NewClusterRemedy+" If the same apply grants this access: "+
			advice.Guides+"recipes.md#grant-access-in-the-same-apply")
}

// IfNewCluster returns the last paragraph of a message, if a cluster that is not ready yet could
// have caused the failed request.
func IfNewCluster(err error) string {
	notReady := []failure.Cause{failure.Unreachable, failure.Slow, failure.Unauthenticated}
	if slices.Contains(notReady, failure.CauseOf(err)) {
		return "\n\n" + NewClusterRemedy + " To wait instead: " +
			advice.Guides + "recipes.md#wait-for-a-new-cluster"
	}
	return ""
}

// IdentityRemedy returns the remedy for an RBAC denial that a Role on the requested object should
// not or cannot resolve. It returns "" if such a Role is the remedy.
func IdentityRemedy(request *kube.RequestError) string {
	switch {
	case request.Identity == kubeconfig.Anonymous:
		return "Set token, exec or a client certificate, or use a kubeconfig with a user. Do not " +
			"grant access to anonymous users."
	case strings.Contains(request.Message, " cannot impersonate "):
		return `Grant the impersonate verb, or remove the "as" fields from the kubeconfig user.`
	}
	return ""
}

func capitalize(message string) string {
	first := min(1, len(message))
	return strings.ToUpper(message[:first]) + message[first:]
}
