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

// source selects the Secret that the data source or the ephemeral resource reads.
type source struct {
	Namespace  types.String `tfsdk:"namespace"`
	Name       types.String `tfsdk:"name"`
	WaitFor    types.String `tfsdk:"wait_for"`
	Kubernetes types.Object `tfsdk:"kubernetes"`
}

// fingerprintOfPrimary begins the description of the fingerprint in both schemas.
const fingerprintOfPrimary = "Fingerprint of the primary key"

// sourceFields returns the arguments of the data source and the ephemeral resource. Those two
// differ in what happens when wait_for expires, and in whether credentials are stored.
func sourceFields(waited, credentials string) map[string]attrs.Field {
	return map[string]attrs.Field{
		"namespace": {Defaulted: true, Checks: []validator.String{isNamespace()},
			Description: "Namespace that Antrea runs in. Default `kube-system`."},
		"name": {Defaulted: true, Checks: []validator.String{isSecretName()},
			Description: "Name of the Secret. Default `antrea-memberlist-keys`, which agents read."},
		"wait_for": {Checks: []validator.String{attrs.Duration()},
			Description: "How long to wait for antrea-controller to create the Secret, such as `2m`. " +
				waited + " Needs `list` and `watch` on the Secret."},
		"kubernetes": connection.KubernetesField("Replaces the provider's `kubernetes` settings, " +
			"except `allowed_cluster_uids`. " + credentials),
	}
}

func (s source) where() (namespace, name string) {
	namespace, name = keys.DefaultNamespace, keys.DefaultName
	if !s.Namespace.IsNull() {
		namespace = s.Namespace.ValueString()
	}
	if !s.Name.IsNull() {
		name = s.Name.ValueString()
	}
	return namespace, name
}

// fill sets the default namespace and name.
func (s *source) fill() {
	namespace, name := s.where()
	s.Namespace, s.Name = types.StringValue(namespace), types.StringValue(name)
}

func (s source) wait() time.Duration {
	return new(connection.InvalidSettings).Duration("wait_for", s.WaitFor)
}

func (s source) validate() diag.Diagnostics {
	settings, found := connection.KubernetesSettings(s.Kubernetes)
	return connection.SettingDiagnostics("kubernetes", append(found, settings.Validate()...))
}

// errWaiting means that the run was interrupted during wait_for.
var errWaiting = errors.New("interrupted while waiting for antrea-controller to create it")

// reveal reads the Secret with one GET. If the Secret holds no valid keys and wait_for is set,
// reveal watches for keys, and then returns whatever a second GET finds.
func reveal(
	ctx context.Context, c *connection.Connections, s source,
) (keys.Observation, [][]byte, error) {
	namespace, name := s.where()
	wait := s.wait()
	ctx, cancel := context.WithTimeout(ctx, attrs.DefaultTimeout+wait)
	defer cancel()
	client, err := c.Secrets(ctx, s.Kubernetes, namespace)
	if err != nil {
		return keys.Observation{}, nil, err
	}
	live, found, err := keys.Reveal(ctx, client, namespace, name)
	c.RegisterKeys(found)
	unread := err != nil && !errors.Is(err, keys.ErrInvalidSecret)
	if wait == 0 || len(found) > 0 || unread {
		return live, found, err
	}
	waiting, stop := context.WithTimeout(ctx, wait)
	defer stop()
	err = keys.Await(waiting, client, namespace, name)
	switch timeIsOver := waiting.Err() != nil && ctx.Err() == nil; {
	case err != nil && ctx.Err() != nil:
		return keys.Observation{}, nil, errWaiting
	case err != nil && !timeIsOver:
		return keys.Observation{}, nil, err
	}
	live, found, err = keys.Reveal(ctx, client, namespace, name)
	c.RegisterKeys(found)
	return live, found, err
}

// problemOf says why the Secret is not valid, without its content, or returns "".
func problemOf(live keys.Observation, invalid error) string {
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

const checkLocation = "Check the context, the namespace and the name."

func waitExpired(id, waited, problem string, live keys.Observation) diag.Diagnostic {
	return warningAt("wait_for", "Timed out waiting for memberlist keys",
		"Secret %s, after %s: %s.%s %s Then check that antrea-controller is running, or increase "+
			"wait_for.", id, waited, problem, otherEntriesSentence(live), checkLocation)
}

func noKeys(a subject, live keys.Observation) diag.Diagnostic {
	return errorf("No memberlist keys to read",
		"Cannot read keys from %s: %s.%s\n\n%s Set wait_for to wait for antrea-controller. %s",
		a.inCluster(), problemOf(live, nil), otherEntriesSentence(live), checkLocation,
		report.SameRunHint("origin of the billet_memberlist_secret"))
}

// subject is the diagnostic context of the data source and the ephemeral resource.
func (s source) subject(c *connection.Connections) subject {
	namespace, name := s.where()
	a := subject{
		namespace: namespace, name: name, own: s.Kubernetes, target: c.Target(s.Kubernetes),
		needs: []string{"get"},
	}
	if s.wait() > 0 {
		a.needs = append(a.needs, "list", "watch")
	}
	return a
}
