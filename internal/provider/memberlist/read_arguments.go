package memberlist

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

// readArguments selects the Secret that the data source or the ephemeral resource reads.
type readArguments struct {
	Namespace  types.String `tfsdk:"namespace"`
	Name       types.String `tfsdk:"name"`
	WaitFor    types.String `tfsdk:"wait_for"`
	Kubernetes types.Object `tfsdk:"kubernetes"`
}

// primaryFingerprintDescription begins the description of the fingerprint in both schemas.
const primaryFingerprintDescription = "Fingerprint of the primary key"

// readArgumentFields returns the arguments of the data source and the ephemeral resource. Those two
// differ in what happens when wait_for expires, and in whether credentials are stored.
func readArgumentFields(waited, credentials string) map[string]attrs.Field {
	return map[string]attrs.Field{
		"namespace": {Defaulted: true, Checks: []validator.String{namespaceValidator()},
			Description: "Namespace that Antrea runs in. Default `kube-system`."},
		"name": {Defaulted: true, Checks: []validator.String{secretNameValidator()},
			Description: "Name of the Secret. Default `antrea-memberlist-keys`, which agents read."},
		"wait_for": {Checks: []validator.String{attrs.Duration()},
			Description: "How long to wait for antrea-controller to create the Secret, such as `2m`. " +
				waited + " Needs `list` and `watch` on the Secret."},
		"kubernetes": connection.KubernetesField("Replaces the provider's `kubernetes` settings. " +
			inheritedClusterUIDs + credentials),
	}
}

const inheritedClusterUIDs = "The provider's `allowed_cluster_uids` applies unless this " +
	"argument sets its own. "

func (args readArguments) namespaceAndName() (namespace, name string) {
	namespace, name = keys.DefaultNamespace, keys.DefaultName
	if !args.Namespace.IsNull() {
		namespace = args.Namespace.ValueString()
	}
	if !args.Name.IsNull() {
		name = args.Name.ValueString()
	}
	return namespace, name
}

// setDefaults sets the default namespace and name.
func (args *readArguments) setDefaults() {
	namespace, name := args.namespaceAndName()
	args.Namespace, args.Name = types.StringValue(namespace), types.StringValue(name)
}

func (args readArguments) waitDuration() time.Duration {
	return new(connection.InvalidSettings).Duration("wait_for", args.WaitFor)
}

func (args readArguments) validate() diag.Diagnostics {
	settings, found := connection.KubernetesSettings(args.Kubernetes)
	return connection.SettingDiagnostics("kubernetes", append(found, settings.Validate()...))
}

// errWaitInterrupted means that the run was interrupted during wait_for.
var errWaitInterrupted = errors.New("interrupted while waiting for antrea-controller to create it")

// readOrAwaitKeys reads the Secret with one GET. If the Secret holds no valid keys and wait_for is
// set, readOrAwaitKeys watches for keys, and then returns whatever a second GET finds.
func readOrAwaitKeys(
	ctx context.Context, connections *connection.Connections, args readArguments,
) (keys.Observation, [][]byte, error) {
	namespace, name := args.namespaceAndName()
	wait := args.waitDuration()
	ctx, cancel := context.WithTimeout(ctx, attrs.DefaultTimeout+wait)
	defer cancel()
	client, err := connections.Secrets(ctx, args.Kubernetes, namespace)
	if err != nil {
		return keys.Observation{}, nil, err
	}
	live, found, err := keys.Reveal(ctx, client, namespace, name)
	connections.RegisterKeys(found)
	unread := err != nil && !errors.Is(err, keys.ErrInvalidSecret)
	if wait == 0 || len(found) > 0 || unread {
		return live, found, err
	}
	waiting, stop := context.WithTimeout(ctx, wait)
	defer stop()
	err = keys.Await(waiting, client, namespace, name)
	switch timeIsOver := waiting.Err() != nil && ctx.Err() == nil; {
	case err != nil && ctx.Err() != nil:
		return keys.Observation{}, nil, errWaitInterrupted
	case err != nil && !timeIsOver:
		return keys.Observation{}, nil, err
	}
	live, found, err = keys.Reveal(ctx, client, namespace, name)
	connections.RegisterKeys(found)
	return live, found, err
}

// whySecretIsInvalid says why the Secret is not valid, without its content, or returns "".
func whySecretIsInvalid(live keys.Observation, invalid error) string {
	switch {
	case invalid != nil:
		return invalid.Error()
	case !live.Exists:
		return "the Secret does not exist"
	case live.Primary() == "":
		return "the Secret holds no key"
	case live.Terminating():
		return "the Secret is being deleted, and waits for: " +
			cmp.Or(strings.Join(live.Finalizers, ", "), "no finalizers")
	}
	return ""
}

const checkLocationAdvice = "Check the context, the namespace and the name."

func waitExpiredWarning(id, waited, problem string, live keys.Observation) diag.Diagnostic {
	return warningAt("wait_for", "Timed out waiting for memberlist keys",
		"Secret %s, after %s: %s.%s %s Then check that antrea-controller is running, or increase "+
			"wait_for.", id, waited, problem, otherDataEntriesSentence(live), checkLocationAdvice)
}

func noKeysDiagnostic(msgCtx messageContext, live keys.Observation) diag.Diagnostic {
	return errorDiagnostic("No memberlist keys to read",
		"Cannot read keys from %s: %s.%s\n\n%s Set wait_for to wait for antrea-controller. %s",
		msgCtx.secretAndCluster(), whySecretIsInvalid(live, nil), otherDataEntriesSentence(live),
		checkLocationAdvice, report.SameRunHint("origin of the billet_memberlist_secret"))
}

// messageContext is the diagnostic context of the data source and the ephemeral resource.
func (args readArguments) messageContext(connections *connection.Connections) messageContext {
	namespace, name := args.namespaceAndName()
	msgCtx := messageContext{
		namespace:          namespace,
		name:               name,
		resourceConnection: args.Kubernetes,
		clusterDescription: connections.Target(args.Kubernetes),
		requiredVerbs:      []string{"get"},
	}
	if args.waitDuration() > 0 {
		msgCtx.requiredVerbs = append(msgCtx.requiredVerbs, "list", "watch")
	}
	return msgCtx
}
