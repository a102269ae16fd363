package memberlist_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/agents"
)

const (
	agentInfoPath = "/apis/crd.antrea.io/v1beta1/antreaagentinfos"
	crdPath       = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
	// Like Antrea's CRD, this CRD has no status subresource, and its list of conditions is atomic.
	agentInfoCRD = `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
"metadata":{"name":"antreaagentinfos.crd.antrea.io"},
"spec":{"group":"crd.antrea.io","scope":"Cluster","names":{"plural":"antreaagentinfos","kind":"AntreaAgentInfo"},
"versions":[{"name":"v1beta1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{
"podRef":{"type":"object"},
"agentConditions":{"type":"array","items":{"type":"object","x-kubernetes-preserve-unknown-fields":true}}}}}}]}}`
)

func installAgentInfoCRD(t *testing.T) {
	t.Helper()
	api := acctest.SharedCluster(t).Admin.Core
	must(t, api.Post().AbsPath(crdPath).SetHeader("Content-Type", "application/json").
		Body([]byte(agentInfoCRD)).Do(t.Context()).Error())
	awaitServed := func(want bool) {
		must(t, wait.PollUntilContextTimeout(context.Background(), 100*time.Millisecond, time.Minute, true,
			func(ctx context.Context) (bool, error) {
				groups, err := api.Get().AbsPath("/apis").DoRaw(ctx)
				listed := api.Get().AbsPath(agentInfoPath).Do(ctx).Error() == nil
				return strings.Contains(string(groups), "crd.antrea.io") == want && listed == want, err
			}))
	}
	t.Cleanup(func() {
		must(t, api.Delete().AbsPath(crdPath, "antreaagentinfos.crd.antrea.io").Do(context.Background()).Error())
		awaitServed(false)
	})
	awaitServed(true)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// agentFleet is a Secret with the key "a" under Terraform, and Nodes whose heartbeats the test
// writes. Terraform connects through a recording proxy.
type agentFleet struct {
	*harness.Session
	env     *harness.Environment
	proxy   *acctest.RecordingProxy
	account *acctest.Account
	api     rest.Interface
	beats   int
}

// newUnauthorizedFleet applies the first configuration. Terraform may use only the Secret.
func newUnauthorizedFleet(t *testing.T) *agentFleet {
	t.Helper()
	w := harness.NewEnvironment(t)
	f := &agentFleet{
		env: w, proxy: w.Cluster.RecordingProxy(t), api: w.Cluster.Admin.Core,
		account: w.Cluster.Account(t, w.Namespace, "terraform", acctest.AnySecret),
	}
	f.Session = harness.NewSession(t, f.config(requireAgents+keysWO("a")+rotateAt("1")))
	f.Apply(0)
	return f
}

func newAgentFleet(t *testing.T) *agentFleet {
	t.Helper()
	f := newUnauthorizedFleet(t)
	f.grant(agents.RoleManifest())
	return f
}

// grant applies a printed ClusterRole, and binds it to Terraform's account.
func (f *agentFleet) grant(printed string) {
	f.T.Helper()
	var role rbacv1.ClusterRole
	must(f.T, yaml.UnmarshalStrict([]byte(printed), &role))
	role.Name += "-" + f.env.Namespace
	rbac := f.env.Cluster.Admin
	_, err := rbac.ClusterRoles().Create(f.T.Context(), &role, metav1.CreateOptions{})
	must(f.T, err)
	_, err = rbac.ClusterRoleBindings().Create(f.T.Context(), &rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: role.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: role.Kind, Name: role.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: "User", Name: f.account.User}},
	}, metav1.CreateOptions{})
	must(f.T, err)
}

func (f *agentFleet) config(arguments string) string {
	return harness.ProviderViaProxy(f.proxy, fmt.Sprintf("token = %q", f.account.Token)) + f.env.TestResource(arguments)
}

func (f *agentFleet) set(arguments string) { f.Configure(f.config(arguments)) }

func (f *agentFleet) holds(letters string) {
	f.T.Helper()
	must(f.T, f.env.HoldsKeys(letters)(nil))
}

// join adds a Node and the empty object that antrea-controller creates for a node. An ExternalNode,
// whose system is "", has no Node.
func (f *agentFleet) join(name, system string) {
	f.T.Helper()
	if system != "" {
		_, err := f.env.Cluster.Admin.Nodes().Create(f.T.Context(), &corev1.Node{ObjectMeta: metav1.ObjectMeta{
			Name: name, Labels: map[string]string{corev1.LabelOSStable: system}}}, metav1.CreateOptions{})
		must(f.T, err)
	}
	must(f.T, f.api.Post().AbsPath(agentInfoPath).Param("fieldManager", "antrea-controller").
		SetHeader("Content-Type", "application/json").Body(fmt.Appendf(nil,
		`{"apiVersion":"crd.antrea.io/v1beta1","kind":"AntreaAgentInfo","metadata":{"name":%q},"podRef":{}}`, name)).
		Do(f.T.Context()).Error())
	f.T.Cleanup(func() {
		f.deleteNode(name)
		f.api.Delete().AbsPath(agentInfoPath, name).Do(context.Background())
	})
}

func (f *agentFleet) deleteNode(name string) {
	f.env.Cluster.Admin.Nodes().Delete(context.Background(), name, metav1.DeleteOptions{})
}

func (f *agentFleet) taint(name, key string) {
	f.T.Helper()
	_, err := f.env.Cluster.Admin.Nodes().Patch(f.T.Context(), name, types.MergePatchType,
		fmt.Appendf(nil, `{"spec":{"taints":[{"key":%q,"effect":"NoExecute"}]}}`, key), metav1.PatchOptions{})
	must(f.T, err)
}

func (f *agentFleet) patch(name, manager, patch string) {
	err := f.api.Patch(types.MergePatchType).AbsPath(agentInfoPath, name).Param("fieldManager", manager).
		Body([]byte(patch)).Do(context.Background()).Error()
	if err != nil {
		f.T.Error(err)
	}
}

// report writes a heartbeat from a node whose clock shows the year.
func (f *agentFleet) report(name string, year int) {
	f.beats++
	f.patch(name, "antrea-agent", fmt.Sprintf(
		`{"agentConditions":[{"type":"AgentHealthy","status":"True","lastHeartbeatTime":%q}]}`,
		time.Date(year, 1, 1, 0, f.beats, 0, 0, time.UTC).Format(time.RFC3339)))
}

// beat writes a heartbeat from a node whose clock is far behind.
func (f *agentFleet) beat(name string) { f.report(name, 2001) }

// silence leaves a heartbeat that was stored two minutes ago, from a node whose clock is far ahead.
// Another client has labelled the object since.
func (f *agentFleet) silence(name string) {
	f.report(name, 2101)
	f.patch(name, "backup", fmt.Sprintf(`{"metadata":{"labels":{"backup":"%d"},"managedFields":[{"manager":"antrea-agent",
"operation":"Update","apiVersion":"crd.antrea.io/v1beta1","time":%q,"fieldsType":"FieldsV1","fieldsV1":{"f:agentConditions":{}}}]}}`,
		f.beats, time.Now().Add(-2*time.Minute).UTC().Format(time.RFC3339)))
}

// duringWait calls act before each read of the heartbeats that follows the next write of the Secret.
// Reads count from 1. Tests thus report as often as the provider reads, and wait for no real minute.
func (f *agentFleet) duringWait(act func(read int)) {
	var mu sync.Mutex
	written, reads := false, 0
	f.proxy.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		mu.Lock()
		defer mu.Unlock()
		if written = written || r.Method == http.MethodPut; written && r.URL.Path == agentInfoPath {
			reads++
			act(reads)
		}
		return false
	})
}

// appliesUnchecked fails if plan or apply requests anything but the Secret.
func (f *agentFleet) appliesUnchecked(arguments, letters string) {
	f.T.Helper()
	f.proxy.Forget()
	f.set(arguments)
	f.Apply(0)
	f.holds(letters)
	f.requestedOnlySecret()
}

func (f *agentFleet) requestedOnlySecret() {
	f.T.Helper()
	for _, request := range f.proxy.Requests() {
		if !strings.Contains(request.Path, "/secrets") {
			f.T.Errorf("extra request: %+v", request)
		}
	}
}
