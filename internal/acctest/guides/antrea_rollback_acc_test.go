package guides_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

// gossipTemplate records what agents would start with: the version, the two options, and a user's value.
const gossipTemplate = `{{- $options := dig "agent" "memberlist" dict .Values.AsMap }}
apiVersion: v1
kind: ConfigMap
metadata: {name: agents}
data:
  run: >-
    {{ .Chart.Version }} {{ dig "gossipVerifyOutgoing" "-" $options }} {{ dig "gossipVerifyIncoming" "-" $options }}
    {{ dig "agent" "note" "-" .Values.AsMap }}
`

// printAgents replaces the wait for a rollout, because the cluster runs no pods.
const printAgents = `kubectl() {
  [ "$5 $6" = "rollout status" ] && command kubectl "${@:1:4}" get configmap agents -o 'jsonpath=agents: {.data.run}{"\n"}'
}
`

var agentsLine = regexp.MustCompile(`(?m)^agents: (.*)$`)

// helmRelease is a real release of a small chart that has Antrea's name, versions and options.
type helmRelease struct {
	t    *testing.T
	home string
	path string
	in   func(script string) string
}

// newHelmRelease installs version 2.6.3, with a value that the guide must keep.
func newHelmRelease(t *testing.T, in func(string) string) helmRelease {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	programs.Require(t, "kubectl", "jq")
	helm, err := programs.Provide(t.Context(), "helm", t.Output())
	if err != nil {
		programs.Missing(t, "Helm: %v", err)
	}
	r := helmRelease{t: t, home: t.TempDir(), in: in, path: filepath.Dir(helm) + string(os.PathListSeparator) + os.Getenv("PATH")}
	cluster, err := acctest.StartCluster()
	failOn(t, err)
	t.Cleanup(func() { failOn(t, cluster.Stop()) })
	antreaAddContext(t, filepath.Join(r.home, ".kube", "config"), "prod", cluster.Kubeconfig(t))

	chart, repository := t.TempDir(), t.TempDir()
	failOn(t, os.Mkdir(filepath.Join(chart, "templates"), 0o700))
	connecttest.WriteFile(t, chart, "templates/agents.yaml", gossipTemplate)
	for version, defaults := range map[string]string{
		"2.6.3": "{}", "2.7.0": "agent: {memberlist: {gossipVerifyOutgoing: true, gossipVerifyIncoming: true}}",
	} {
		connecttest.WriteFile(t, chart, "Chart.yaml", "{apiVersion: v2, name: antrea, version: "+version+"}")
		connecttest.WriteFile(t, chart, "values.yaml", defaults)
		runBash(t, repository, 0, `helm package "$CHART" && helm repo index .`, "PATH="+r.path, "CHART="+chart)
	}
	server := httptest.NewServer(http.FileServer(http.Dir(repository)))
	t.Cleanup(server.Close)
	r.paste(0, "helm repo add antrea "+server.URL+
		` && helm install antrea antrea/antrea --namespace kube-system --version 2.6.3 --set-string 'agent.note=$HOME\\n%s'`)
	return r
}

// paste runs the script in a new shell, and requires the agents to have started with each setting in turn.
func (r helmRelease) paste(status int, script string, settings ...string) {
	r.t.Helper()
	output := runBash(r.t, r.home, status, r.in(printAgents+strings.ReplaceAll(script, "CONTEXT", "prod")), "PATH="+r.path)
	var got []string
	for _, line := range agentsLine.FindAllStringSubmatch(output, -1) {
		got = append(got, strings.TrimSuffix(line[1], ` $HOME\n%s`))
	}
	if !slices.Equal(got, settings) {
		r.t.Fatalf("%s\nstarted the agents with %q, want %q and the user's value:\n%s", script, got, settings, output)
	}
}

func TestAccAntreaRollback_LeavesNoPlaintextForTheNextUpgrade(t *testing.T) {
	t.Parallel()
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		r, guide := newHelmRelease(t, in), manual.Guide(t, "antrea")
		upgrade, rollback := guide.Section("Upgrade from before 2.7"), guide.Section("Roll back from 2.7")
		definition := func(steps manual.Page) string {
			return guide.At(steps.Find("`rollout`\\]\\(#(.*?)\\)")).CodeWith("rollout()")
		}
		r.paste(0, definition(upgrade)+upgrade.CodeWith("rollout true true"),
			"2.7.0 false false", "2.7.0 true false", "2.7.0 true true")

		r.paste(0, definition(rollback)+rollback.CodeWith("rollout false false"), "2.7.0 true false", "2.7.0 false false")
		earlier := strings.Replace(rollback.CodeWith("--reset-values"), "VERSION", "2.6.3", 1)
		// Without the saved values, the block must not reset the release.
		r.paste(1, `helm() { [ "$1" != get ] && command helm "$@"; }`+"\n"+earlier)
		r.paste(1, "jq() { false; }\n"+earlier)
		r.paste(0, earlier, "2.6.3 - -")
		r.paste(0, earlier, "2.6.3 - -") // a repeat after an interruption

		r.paste(0, "helm upgrade antrea antrea/antrea --namespace kube-system --version 2.7.0 && "+
			"kubectl --context CONTEXT --namespace kube-system rollout status", "2.7.0 true true")
	})
}
