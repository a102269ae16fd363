package scenarios_test

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tftypes"
	"pgregory.net/rapid"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

var settingNames = []string{"a", "b", description, kmsKey}

// edit sets one setting in "own" (the store's arguments), "default" (default_tags) or "aws". An
// empty value removes the setting.
type edit struct{ where, name, value string }

// settingsStep is some edits, and then one command by a role that may be denied one kind of write.
type settingsStep struct {
	edits           []edit
	command, denied string
}

func (s settingsStep) String() string {
	var text strings.Builder
	for _, e := range s.edits {
		fmt.Fprintf(&text, "%s %s=%s; ", e.where, e.name, e.value)
	}
	text.WriteString(s.command)
	if s.denied != "" {
		text.WriteString(", denied " + s.denied)
	}
	return text.String()
}

// parseStep is the inverse of String, so that a printed sequence can be pasted into a test.
func parseStep(line string) (s settingsStep) {
	parts := strings.Split(strings.TrimSpace(line), "; ")
	for _, part := range parts[:len(parts)-1] {
		where, setting, _ := strings.Cut(part, " ")
		name, value, _ := strings.Cut(setting, "=")
		s.edits = append(s.edits, edit{where, name, value})
	}
	s.command, s.denied, _ = strings.Cut(parts[len(parts)-1], ", denied ")
	return s
}

func oneOf(t *rapid.T, label string, of ...string) string {
	return rapid.SampledFrom(of).Draw(t, label)
}

func drawStep(t *rapid.T, store awsStore, commands ...string) settingsStep {
	edits := rapid.Custom(func(t *rapid.T) edit {
		e := edit{oneOf(t, "where", "default", "aws", "own"), "", oneOf(t, "value", "1", "", "2")}
		if e.where == "default" {
			e.name = oneOf(t, "name", "a", "b")
		} else {
			e.name = oneOf(t, "name", store.names...)
		}
		if e.where == "aws" && e.name == kmsKey && e.value == "" {
			e.value = "3" // The default key is an alias, which cannot be compared.
		}
		return e
	})
	return settingsStep{
		edits:   rapid.SliceOfN(edits, 0, 3).Draw(t, "edits"),
		command: oneOf(t, "command", commands...),
		denied:  oneOf(t, "denied", "", "", "", "tag", "tag", "untag", "update"),
	}
}

func TestStoreSettings_FollowTheModel(t *testing.T) {
	t.Parallel()
	rounds := 2 // A round averages five steps, and some faults need a longer history.
	if testing.Short() {
		rounds = 1
	}
	for _, store := range awsStores {
		t.Run(store.block, func(t *testing.T) {
			t.Parallel()
			steps := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) settingsStep {
				return drawStep(t, store, "apply", "refresh-only", "apply", "replace", "apply",
					"refresh=false", "other update", "move", "move to copy", "import", "adopt",
					"replace, create first", "respell", "upgrade", "unknown arguments")
			}), 0, 40)
			parent := t.TempDir()
			rapid.Check(t, func(rt *rapid.T) {
				root, err := os.MkdirTemp(parent, "")
				if err != nil {
					rt.Fatal(err)
				}
				r := newSettingsRun(rt, newEnvironment(t, root), store)
				r.step(drawStep(rt, store, "create"))
				if rapid.Bool().Draw(rt, "starts upgraded") {
					r.step(settingsStep{command: "upgrade"})
				}
				for range rounds {
					for _, step := range steps.Draw(rt, "steps") {
						r.step(step)
					}
				}
			})
		})
	}
}

// settingsRun runs one sequence against both the provider and the model.
type settingsRun struct {
	t             rapid.TB
	env           *environment
	store         awsStore
	own, defaults settings
	moves         int // names the current store
	updates       int // selects the value of an argument that is no setting
	state         terraform.State
	model         settingsModel
	history       []string
	planWarnings  terraform.Diagnostics
	respelled     bool // the configuration spells the location in a second way
	upgraded      bool // the state came from an earlier release, so tags_all may be null
	unknown       bool // the key and the description are unknown until apply
}

func newSettingsRun(t rapid.TB, env *environment, store awsStore) *settingsRun {
	return &settingsRun{t: t, env: env, store: store, own: settings{}, defaults: settings{}}
}

const settingsAddress = "billet_wire_authority.a"

func (r *settingsRun) failf(format string, of ...any) {
	r.t.Helper()
	r.t.Fatalf("%s\n  %s\nmodel: %+v", fmt.Sprintf(format, of...), strings.Join(r.history, "\n  "), r.model)
}

func (r *settingsRun) place() string { return fmt.Sprint("/fleet", r.moves) }

func (r *settingsRun) wish() wish { return r.store.wish(r.own, r.defaults) }

func (r *settingsRun) resource() terraform.Resource {
	return authorityIn(r.store.block, r.store.argument, r.place())(r.env.root)
}

func (r *settingsRun) config() terraform.Config {
	values := func(tags settings) map[string]any {
		converted := map[string]any{}
		for key, value := range tags {
			converted[key] = value
		}
		return converted
	}
	resource := r.resource()
	delete(resource.Values, "deletion_policy")
	resource.Values["timeouts"] = map[string]any{"update": fmt.Sprint(10+r.updates, "m")}
	arguments := resource.Values["store"].(map[string]any)[r.store.block].(map[string]any)
	if tags := r.own.tags(); len(tags) > 0 {
		arguments["tags"] = values(tags)
	}
	if text := r.own[description]; text != "" {
		arguments[description] = text
	}
	if key := r.own[kmsKey]; key != "" {
		arguments[kmsKey] = keyARN + key
	}
	for _, name := range []string{description, kmsKey} {
		if r.unknown && slices.Contains(r.store.names, name) {
			arguments[name] = terraform.Unknown{Value: arguments[name]}
		}
	}
	if r.respelled {
		resource.Values["state_dir"] = fmt.Sprint(resource.Values["state_dir"], "/")
	}
	config := r.env.withProvider(terraform.Config{Resources: []terraform.Resource{resource}})
	if len(r.defaults) > 0 {
		config.Providers[""]["aws"].(map[string]any)["default_tags"] = values(r.defaults)
	}
	return config
}

func (r *settingsRun) step(s settingsStep) {
	if s.command == "create" || s.command == "move" || s.command == "refresh-only" {
		s.denied = "" // These commands send none of the writes that can be denied.
	}
	r.history = append(r.history, s.String())
	switch s.command { // Both commands go on as an apply.
	case "upgrade":
		r.rewriteAsEarlierRelease()
		s.command = "apply"
	case "respell":
		r.respelled, s.command = !r.respelled, "apply"
	}
	for _, e := range s.edits {
		switch {
		case e.where == "own":
			r.own.set(e.name, e.value)
		case e.where == "default":
			r.defaults.set(e.name, e.value)
		case r.moves > 0:
			r.model.store.set(e.name, e.value)
			r.writeOutside(e.name, e.value)
		}
	}
	r.command(s)
	found := r.readOutside()
	if !maps.Equal(found, r.model.store) {
		r.failf("the store has %v, want %v", found, r.model.store)
	}
	plan := r.plan(r.config(), terraform.Options{})
	for name, value := range r.own { // Whatever the model says, an empty plan means that AWS has these.
		if plan.Empty() && found[name] != value {
			r.failf("the next plan is empty, but the store lacks the configured %s", name)
		}
	}
	model := r.model.refreshed(r.store, r.defaults)
	if want := model.plansChange(r.wish()); plan.Empty() == want {
		r.failf("the next plan shows a change: %t, want %t", !want, want)
	}
	got, want := tagsAll(plan.Refreshed), model.managed().tags()
	if !maps.Equal(got, want) && !(r.upgraded && maps.Equal(got, noTagsAll)) {
		r.failf("tags_all is %v after the next refresh, want %v", got, want)
	}
}

func (r *settingsRun) plan(config terraform.Config, options terraform.Options) *terraform.Plan {
	writes := len(r.env.account.Writes())
	plan, diags := r.env.core.Plan(r.env.t.Context(), config, r.state, options)
	if diags.HasErrors() || len(r.env.account.Writes()) != writes {
		r.failf("the plan failed or wrote: %s", diags)
	}
	r.planWarnings = diags
	return plan
}

// command runs the step's command in Terraform, and then in the model.
func (r *settingsRun) command(s settingsStep) {
	w, m := r.wish(), &r.model
	options := terraform.Options{RefreshOnly: s.command == "refresh-only", SkipRefresh: s.command == "refresh=false"}
	if !options.SkipRefresh && s.command != "create" {
		*m = m.refreshed(r.store, r.defaults)
	}
	switch s.command {
	case "other update":
		r.updates++
	case "create", "move":
		r.moves++
		*m = assuming(maps.Clone(w.all), settings{})
	case "move to copy":
		r.publishCopy()
		copied := settings{}
		copied.set(kmsKey, w.own[kmsKey])
		*m = adopted(copied, w, m.ours.tags())
	case "import":
		r.state = r.state.Forget(settingsAddress)
		*m = assuming(m.store, r.store.wish(nil, r.defaults).all) // An import sees only the provider block.
	case "adopt":
		r.state = r.state.Forget(settingsAddress)
		*m = adopted(m.store, w, nil)
	case "replace, create first":
		*m = adopted(m.store, w, nil)
	}
	r.unknown = s.command == "unknown arguments"
	config := r.config()
	r.unknown = false
	config.Resources[0].CreateBeforeDestroy = s.command == "replace, create first"
	if strings.HasPrefix(s.command, "replace") {
		options.Replace = []string{settingsAddress}
	}
	if s.command == "import" {
		config.Imports = []terraform.Import{{To: settingsAddress, ID: importID(r.resource())}}
	}
	plan := r.plan(config, options)
	if s.command == "apply" || options.SkipRefresh {
		if want := m.plansChange(w); plan.Empty() == want {
			r.failf("the plan shows a change: %t, want %t", !want, want)
		}
	}
	r.env.account.Refuse(func(c awssim.Call) *awssim.Refusal {
		if s.denied != "" && c.Operation == r.store.operations[s.denied] {
			return awssim.Denied(c)
		}
		return nil
	})
	var diags terraform.Diagnostics
	r.state, diags = r.env.core.Apply(r.env.t.Context(), plan, r.state)
	r.env.account.Refuse(nil)
	r.wantRemovalsNamed(m.store, plan)

	var refused []string
	// The plan during apply knows every argument, and may find nothing to update.
	if !options.RefreshOnly && !plan.Empty() && (s.command != "unknown arguments" || m.plansChange(w)) {
		apply := m.apply
		if s.command == "replace" {
			apply = m.replace
		}
		refused = apply(w, r.permissions(s))
	}
	fails := slices.Contains(refused, kmsKey) && s.command != "replace"
	if fails {
		m.showDenials(r.defaults)
	}
	if diags.HasErrors() != fails || len(diags.ProviderBugs()) > 0 {
		r.failf("the apply should fail: %t, but reported: %s", fails, diags)
	}
	adopts := s.command == "adopt" || s.command == "replace, create first"
	if key := w.own[kmsKey]; adopts && key != "" && key != m.store[kmsKey] &&
		!strings.Contains(diags.String(), "uses a different KMS key") {
		r.failf("the adoption did not warn of the different key, but reported: %s", diags)
	}
	r.wantRefusalsExplained(s, refused, diags)
}

// wantRefusalsExplained requires, for each setting that the apply has left, the diagnostic with the cause.
func (r *settingsRun) wantRefusalsExplained(s settingsStep, refused []string, diags terraform.Diagnostics) {
	for _, name := range refused {
		summary, cause := "No permission to change the store's settings", r.store.operations[s.denied]
		switch {
		case s.command == "replace" && name == kmsKey:
			summary, cause = "Replacement did not change the KMS key", "A replacement never moves"
		case s.command != "replace" && slices.Contains(refused, kmsKey): // One error has every cause.
			summary = "KMS key of the store was not changed"
		}
		if !slices.ContainsFunc(diags, func(d terraform.Diagnostic) bool {
			return d.Summary == summary && strings.Contains(d.Detail, cause)
		}) {
			r.failf("the apply left %s without %q and the cause %q, and reported: %s", name, summary, cause, diags)
		}
	}
}

// permissions returns which writes the step's apply can make.
func (r *settingsRun) permissions(s settingsStep) func(name, value string) bool {
	tagging := false
	for name, value := range r.wish().all.tags() {
		tagging = tagging || r.model.store[name] != value
	}
	return func(name, value string) bool {
		switch {
		case !isTag(name):
			return s.denied != "update"
		case value == "": // Old tags are removed last, so a denied addition keeps them.
			return s.denied != "untag" && (s.denied != "tag" || !tagging)
		}
		return s.denied != "tag"
	}
}

var noTagsAll = settings{"tags_all": "no map"}

// tagsAll returns the attribute tags_all, or noTagsAll.
func tagsAll(state terraform.State) settings {
	var attributes, elements map[string]tftypes.Value
	tags := settings{}
	if state.Instances[settingsAddress].Current.Value.As(&attributes) != nil ||
		attributes["tags_all"].IsNull() || attributes["tags_all"].As(&elements) != nil {
		return noTagsAll
	}
	for key, element := range elements {
		var value string
		_ = element.As(&value) // The schema makes every element a string.
		tags[key] = value
	}
	return tags
}
