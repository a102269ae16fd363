package terraform

import (
	"fmt"
	"testing"
)

func one(values map[string]any) Config {
	return Config{Resources: []Resource{{Address: "probe_thing.a", Type: "probe_thing", Values: values}}}
}

func first(c Config) Config {
	c.Resources[0].CreateBeforeDestroy = true
	return c
}

// ignored returns a configuration in which size determines the note and the arguments under
// ignore_changes.
func ignored(size int, name string) Config {
	c := one(values{"name": name, "size": size, "token": "t", "inner": values{"wish": fmt.Sprint(size)},
		"note": fmt.Sprint(size)})
	c.Resources[0].IgnoreChanges = []string{"size", "token", "inner.wish"}
	return c
}

func named(address string, values map[string]any) Resource {
	return Resource{Address: address, Type: "probe_thing", Values: values}
}

type values = map[string]any

// scenarios lists the command sequences for which the CLI and the Core must send the same requests.
var scenarios = map[string][]step{
	"create, nothing to do, update in place, destroy": {
		{do: "apply", config: one(values{"name": "n", "size": 1, "token": "t", "inner": values{"wish": "w"}})},
		{do: "apply", config: one(values{"name": "n", "size": 1, "token": "t", "inner": values{"wish": "w"}})},
		{do: "apply", config: one(values{"name": "n", "size": 2, "inner": values{"wish": "v"}})},
		{do: "apply", config: one(values{"name": "n", "size": 2}), options: Options{Destroy: true}},
	},
	"some arguments stay as they are": {
		{do: "apply", config: ignored(1, "n")},
		{do: "apply", config: ignored(2, "n")}, {do: "apply", config: ignored(3, "m")},
		{do: "taint", address: "probe_thing.a"}, {do: "apply", config: ignored(4, "m")},
	},
	"replaced, the old one first": {
		{do: "apply", config: one(values{"name": "n"})}, {do: "apply", config: one(values{"name": "m"})},
	},
	"replaced, the new one first": {
		{do: "apply", config: first(one(values{"name": "n"}))}, {do: "apply", config: first(one(values{"name": "m"}))},
	},
	"tainted, in both orders": {
		{do: "apply", config: one(values{"name": "n"})}, {do: "taint", address: "probe_thing.a"},
		{do: "apply", config: one(values{"name": "n"})}, {do: "taint", address: "probe_thing.a"},
		{do: "apply", config: first(one(values{"name": "n"}))},
	},
	"untainted": {
		{do: "apply", config: one(values{"name": "n"})}, {do: "taint", address: "probe_thing.a"},
		{do: "untaint", address: "probe_thing.a"}, {do: "apply", config: one(values{"name": "n"})},
	},
	"without a refresh": {
		{do: "apply", config: one(values{"name": "n", "fail": "drift"}), options: Options{SkipRefresh: true}},
		{do: "apply", config: one(values{"name": "n", "size": 3, "fail": "drift"}), options: Options{SkipRefresh: true}},
		{do: "apply", config: one(values{"name": "n", "fail": "drift"}), options: Options{SkipRefresh: true, Destroy: true}},
	},
	"only a refresh": {
		{do: "apply", config: one(values{"name": "n", "fail": "drift"})},
		{do: "apply", config: one(values{"name": "n", "fail": "drift"}), options: Options{RefreshOnly: true}},
	},
	"gone in the meantime": {
		{do: "apply", config: one(values{"name": "n", "fail": "gone"})},
		{do: "apply", config: one(values{"name": "n", "fail": "gone"})},
		{do: "apply", config: one(values{"name": "n", "fail": "gone"}), options: Options{Destroy: true}},
	},
	"unknown until apply, and then the same": {
		{do: "apply", config: one(values{"name": "n", "size": Input{1}})},
		{do: "apply", config: one(values{"name": "n", "size": Unknown{1}})},
	},
	"an unknown name becomes another": {
		{do: "apply", config: one(values{"name": Unknown{"n"}})}, {do: "apply", config: one(values{"name": Unknown{"m"}})},
	},
	"an unknown name becomes the same": {
		{do: "apply", config: one(values{"name": "n"})}, {do: "apply", config: one(values{"name": Unknown{"n"}})},
	},
	"a provider argument that is unknown until apply": {
		{do: "apply", config: inUnknownRegion("n")}, {do: "apply", config: inUnknownRegion("n")},
		{do: "apply", config: inUnknownRegion("m")},
	},
	"moved": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: Config{Resources: []Resource{named("probe_thing.b", values{"name": "n"})},
			Moved: []Move{{"probe_thing.a", "probe_thing.b"}}}},
	},
	"moved to another type": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: Config{Resources: []Resource{{Address: "probe_other.b", Type: "probe_other",
			Values: values{"name": "n"}}}, Moved: []Move{{"probe_thing.a", "probe_other.b"}}}},
	},
	"imported": {
		{do: "apply", config: Config{Resources: one(values{"name": "n", "size": 1}).Resources,
			Imports: []Import{{"n", "probe_thing.a"}}}},
		{do: "apply", config: Config{Resources: one(values{"name": "n", "size": 1}).Resources,
			Imports: []Import{{"n", "probe_thing.a"}}}},
	},
	"removed and forgotten": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: Config{Removed: []Removal{{From: "probe_thing.a"}}}},
	},
	"removed and destroyed": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: Config{Removed: []Removal{{From: "probe_thing.a", Destroy: true}}}},
	},
	"orphaned after drift": {
		{do: "apply", config: one(values{"name": "n", "fail": "drift"})},
		{do: "plan", config: Config{Resources: []Resource{}}, options: Options{RefreshOnly: true}},
		{do: "plan", config: Config{Resources: []Resource{}}, options: Options{SkipRefresh: true}},
		{do: "apply", config: Config{Resources: []Resource{}}},
	},
	"orphaned and already gone": {
		{do: "apply", config: one(values{"name": "n", "fail": "gone"})},
		{do: "apply", config: Config{Resources: []Resource{}}},
	},
	"a failing provisioner, then again": {
		{do: "apply", fails: true, config: Config{Resources: []Resource{{Address: "probe_thing.a", Type: "probe_thing",
			Values: values{"name": "n"}, ProvisionerFails: true}}}},
		{do: "apply", config: one(values{"name": "n"})},
	},
	"a create that fails, and one that fails half way": {
		{do: "apply", config: one(values{"name": "n", "fail": "create"}), fails: true},
		{do: "apply", config: one(values{"name": "n", "fail": "half"}), fails: true},
		{do: "apply", config: one(values{"name": "n"})},
	},
	"an update that fails half way": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: one(values{"name": "n", "fail": "update"}), fails: true},
		{do: "apply", config: one(values{"name": "n", "size": 4})},
	},
	"a crash during an update erases private state": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: one(values{"name": "n", "fail": "crash"}), fails: true},
		{do: "apply", config: one(values{"name": "n", "size": 4})},
	},
	"saved, applied later, and stale": {
		{do: "plan", config: one(values{"name": "n"})}, {do: "apply saved"}, {do: "apply saved", fails: true},
		{do: "plan", config: one(values{"name": "n", "size": 1})}, {do: "taint", address: "probe_thing.a"},
		{do: "apply saved", fails: true},
	},
	"left deposed by a delete that failed": {
		{do: "apply", config: first(one(values{"name": "n", "fail": "delete"}))},
		{do: "apply", config: first(one(values{"name": "m"})), fails: true},
		{do: "apply", config: first(one(values{"name": "m"})), fails: true, deposed: true},
	},
	"a delete that failed": {
		{do: "apply", config: one(values{"name": "n", "fail": "delete"})},
		{do: "apply", config: one(values{"name": "m"}), fails: true},
		{do: "apply", config: one(values{"name": "n", "fail": "delete"}), options: Options{Destroy: true}, fails: true},
	},
	"replaced on request": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: one(values{"name": "n"}), options: Options{Replace: []string{"probe_thing.a"}}},
	},
	"renamed towards z": {
		{do: "apply", config: one(values{"name": "n"})},
		{do: "apply", config: Config{Resources: []Resource{named("probe_thing.z", values{"name": "n"})}}},
	},
	"renamed towards a": {
		{do: "apply", config: Config{Resources: []Resource{named("probe_thing.z", values{"name": "n"})}}},
		{do: "apply", config: one(values{"name": "n"})},
	},
	"count becomes for_each": {
		{do: "apply", config: Config{Resources: []Resource{named("probe_thing.a[0]", values{"name": "n"})}}},
		{do: "apply", config: Config{Resources: []Resource{named(`probe_thing.a["k"]`, values{"name": "n"})}}},
	},
	"forgotten by state rm": {
		{do: "apply", config: one(values{"name": "n"})}, {do: "state rm", address: "probe_thing.a"},
		{do: "apply", config: one(values{"name": "n"})},
	},
	"a target, and what it needs": {
		{do: "apply", config: pair(), options: Options{Targets: []string{"probe_thing.b"}}},
		{do: "apply", config: pair()},
		{do: "apply", config: pair(), options: Options{Targets: []string{"probe_thing.a"}, Destroy: true}},
	},
	"two that depend, replaced and destroyed": {
		{do: "apply", config: pair()}, {do: "apply", config: pairNamed("m")},
		{do: "apply", config: pairNamed("m"), options: Options{Destroy: true}},
	},
	"two aliases": {
		{do: "apply", config: aliases()}, {do: "apply", config: aliases()},
		{do: "apply", config: Config{Providers: aliases().Providers}},
	},
}

func inUnknownRegion(name string) Config {
	c := one(values{"name": name})
	c.Providers = map[string]values{"": {"region": Unknown{"e"}}}
	return c
}

func aliases() Config {
	other := named("probe_thing.b", values{"name": "b"})
	other.Alias = "west"
	return Config{Providers: map[string]map[string]any{"": {"region": "e"}, "west": {"region": Input{"w"}}},
		Resources: []Resource{named("probe_thing.a", values{"name": "a"}), other}}
}

func pair() Config { return pairNamed("n") }

func pairNamed(name string) Config {
	dependent := named("probe_thing.b", values{"name": "after-" + name})
	dependent.DependsOn = []string{"probe_thing.a"}
	return Config{Resources: []Resource{named("probe_thing.a", values{"name": name}),
		dependent, named("probe_thing.c", values{"name": "free"})}}
}

func TestAccCore_SendsSameRequestsAsCLI(t *testing.T) {
	t.Parallel()
	order := orphanOrderOfCLI(t)
	for name, steps := range scenarios {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			newBoth(t, order).run(steps)
		})
	}
}
