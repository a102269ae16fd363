package connection

import (
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/cluster"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
)

// The texts about the way to a cluster. They point at the object that says it: that of the resource
// where it has one of its own, else that of the provider.

const notConfigured = "No cluster is configured"

// Diagnostics explains why there is no client for the cluster; nil for any other error.
func Diagnostics(own types.Object, err error) diag.Diagnostics {
	var refused *cluster.RefusedError
	var all setting.Errors
	var fault *setting.Error
	var request *cluster.RequestError
	switch {
	case errors.As(err, &request) && request.PluginFailure != "":
		return report.One(diag.NewErrorDiagnostic("Kubernetes credential plugin failed", fmt.Sprintf(
			"The %s\n\nThe %s request to %s needed the credential. %s Run the plugin in a terminal to "+
				"see whether it fails or waits for a login.\n\n%s", request.PluginFailure, request.Verb,
			request.Target, report.Sentence(sent.Of(err), "The next plan reads the Secret again."),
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
	case errors.As(err, &fault):
		all = setting.Errors{fault}
	default:
		return nil
	}
	if !own.IsNull() {
		return SettingDiagnostics("kubernetes", all)
	}
	var diags diag.Diagnostics
	for _, fault := range all {
		diags.AddError(invalidSetting, "Provider attribute kubernetes."+fault.Error())
	}
	return diags
}

// IsUnasked says that no cluster was asked, for nothing in the settings leads to one.
func IsUnasked(err error) bool {
	var all setting.Errors
	var fault *setting.Error
	return errors.As(err, &all) || errors.As(err, &fault) ||
		errors.Is(err, kubeconfig.ErrNotConfigured)
}

// refusedCluster names whose guard it is: an object without one has that of the provider.
func refusedCluster(own types.Object, err *cluster.RefusedError) diag.Diagnostic {
	detail := func(whose string) string {
		return fmt.Sprintf("%s. %s Choose another context, or add that UID to allowed_cluster_uids of "+
			"%s.",
			err, sent.Unwritten, whose)
	}
	const summary = "Refusing to write to this cluster"
	if guard, ok := own.Attributes()["allowed_cluster_uids"]; ok && !guard.IsNull() {
		return diag.NewAttributeErrorDiagnostic(path.Root("kubernetes").AtName("allowed_cluster_uids"),
			summary, detail("this resource"))
	}
	return diag.NewErrorDiagnostic(summary, detail("the provider"))
}

// Denied names what was denied: the Secret, or the namespace that the guard reads. role grants all
// that the configured object takes. wrote says what became of what was sent.
func Denied(request *cluster.RequestError, wrote, role string) diag.Diagnostic {
	what := request.Namespace + "/" + request.Name
	if request.Namespace == "" {
		what = "the namespace " + request.Name + " (for allowed_cluster_uids)"
	}
	if request.Identity == kubeconfig.Anonymous {
		return diag.NewErrorDiagnostic("The API server denies access", fmt.Sprintf(
			"%s of %s was denied, for no credential was sent: neither the configuration nor the "+
				"environment gives one. %s Give one. Access rights for everybody would be no cure: whoever "+
				"reaches the API server could use them.\n\nOriginal error: %s",
			request.Verb, what, wrote, request))
	}
	return diag.NewErrorDiagnostic("The API server denies access", fmt.Sprintf(
		"%s of %s was denied to %s. %s If the denial below is about access rights, this grants all that "+
			"is needed here:\n\n%s\nOriginal error: %s", request.Verb, what, request.Identity, wrote,
		role, request))
}
