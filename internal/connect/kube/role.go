package kube

import (
	"fmt"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// RoleManifest returns a paste.Block with a Role or ClusterRole that grants the denied request.
// needs are the other verbs that the resource uses on its Secret, so that one manifest is enough.
// Rules are limited by resourceNames, except for create, which RBAC cannot limit by name. Two blocks
// cannot be joined into one YAML stream, because an indented "---" is not a separator.
func (e *RequestError) RoleManifest(needs ...string) string {
	if e.Resource == "namespaces" {
		return roleManifest("ClusterRole", "", "billet-memberlist", ruleYAML("namespaces", e.Name, e.Verb))
	}
	watches := e.Verb == "list" || e.Verb == "watch"
	if len(needs) == 0 && watches {
		// Waiting needs both list and watch. The Role has a separate name, so that applying it removes no
		// existing permission. A list without a namespace covers all namespaces.
		kind := "Role"
		if e.Namespace == "" {
			kind = "ClusterRole"
		}
		return roleManifest(kind, e.Namespace, e.roleName("-watch"),
			ruleYAML(secretsResource, e.Name, "get", "list", "watch"))
	}
	if len(needs) == 0 {
		needs = []string{"get", "update"}
	}
	if watches || slices.Contains(needs, "watch") {
		needs = slices.Concat(needs, []string{"list", "watch"})
	}
	needs = append(slices.Clone(needs), e.Verb)
	var named []string
	for _, verb := range []string{"get", "update", "delete", "list", "watch"} {
		if slices.Contains(needs, verb) {
			named = append(named, verb)
		}
	}
	rules := ""
	if e.Name != "" {
		rules += ruleYAML(secretsResource, e.Name, named...)
	}
	if e.Name == "" && e.Verb != "create" {
		rules += ruleYAML(secretsResource, "", e.Verb)
	}
	if slices.Contains(needs, "create") {
		rules += ruleYAML(secretsResource, "", "create")
	}
	return roleManifest("Role", e.Namespace, e.roleName(""), rules)
}

// ListRoleManifest returns a paste.Block with a ClusterRole that may list the collections.
func ListRoleManifest(name string, collections ...Collection) string {
	rules := ""
	for _, of := range collections {
		rules += fmt.Sprintf("- apiGroups: [%q]\n  resources: [%s]\n  verbs: [list]\n", of.Group, of.Resource)
	}
	return roleManifest("ClusterRole", "", name, rules)
}

// roleName includes the Secret's name, so that the Roles of two Secrets in one namespace do not
// overwrite each other.
func (e *RequestError) roleName(suffix string) string {
	if e.Name == "" {
		return "billet-memberlist" + suffix
	}
	return "billet-" + e.Name + suffix
}

func roleManifest(kind, namespace, name, rules string) string {
	if namespace != "" {
		name += fmt.Sprintf(", namespace: %q", namespace)
	}
	return paste.Block("# Apply as its own file, then bind to the user with a "+kind+"Binding.",
		"apiVersion: rbac.authorization.k8s.io/v1", "kind: "+kind, "metadata: {name: "+name+"}",
		"rules:", rules)
}

func ruleYAML(resource, name string, verbs ...string) string {
	list := strings.Join(verbs, ", ")
	if name == "" {
		return fmt.Sprintf("- {apiGroups: [\"\"], resources: [%s], verbs: [%s]}\n", resource, list)
	}
	return fmt.Sprintf("- apiGroups: [\"\"]\n  resources: [%s]\n  resourceNames: [%q]\n  verbs: [%s]\n",
		resource, name, list)
}
