package programs

import (
	"context"
	goversion "go/version"
	"os"
	"runtime"
)

// table pins every program. A new program needs only a row here.
var table = map[string]program{
	"terraform":  tool("terraform", "1.15.5", conda("terraform"), hashicorpRelease("terraform")),
	"opentofu":   tool("tofu", "1.11.5", conda("opentofu")),
	"terragrunt": tool("terragrunt", "1.0.6", conda("terragrunt", "terraform==1.15.5")),
	"helm": {
		version: "4.2.0", path: "bin/helm", own: anyOnPath,
		routes: []route{conda("kubernetes-helm")},
		remedy: "put Helm 3.14 or later on PATH",
	},

	"golangci-lint": goSourceTool("golangci-lint", "2.15.0",
		"github.com/golangci/golangci-lint/v2/cmd/golangci-lint"),
	"actionlint": tool("actionlint", "1.7.12", conda("actionlint"),
		goInstall("github.com/rhysd/actionlint/cmd/actionlint")),
	"shellcheck": tool("shellcheck", "0.11.0", conda("shellcheck")),
	"goreleaser": tool("goreleaser", "2.11.2", conda("goreleaser"),
		goInstall("github.com/goreleaser/goreleaser/v2")),
	"syft": tool("syft", "1.44.0", conda("syft"), goInstall("github.com/anchore/syft/cmd/syft")),

	"terraform-provider-aws":        peer("aws", "6.46.0"),
	"terraform-provider-helm":       peer("helm", "3.1.2"),
	"terraform-provider-kubernetes": peer("kubernetes", "3.1.0"),
	"terraform-provider-random":     peer("random", "3.9.0"),
	"terraform-provider-time":       peer("time", "0.14.0"),

	"ansible-core":        ansibleCore(anyOnPath),
	"ansible-core-pinned": ansibleCore(nil),
	// The oldest version that the collection supports, which does not run on the newest Python.
	"ansible-core-oldest": {
		version: "2.16.3", path: "bin/ansible-playbook",
		routes: []route{conda("ansible-core", "python=3.11"), pip("ansible-core")},
		remedy: "use Python 3.10 to 3.12",
	},
	"ansible-lint": tool("ansible-lint", "26.3.0", conda("ansible-lint", "ansible-core==2.20.3"),
		pip("ansible-lint")),
	"ruff": tool("ruff", "0.16.9", conda("ruff"), pip("ruff")),
	// mypy and pytest need the plugins' libraries beside them, which a copy on PATH may lack.
	"mypy": {
		version: "2.3.0", path: "bin/mypy",
		routes: []route{conda("mypy", mypyLibraries...), pip("mypy", mypyLibraries...)},
		remedy: "let pip reach an index",
	},
	"pytest": {
		version: "9.1.1", path: "bin/pytest",
		routes: []route{conda("pytest", "ansible-core==2.20.3"), pip("pytest", "ansible-core==2.20.3")},
		remedy: "use Python 3.12 or later",
	},
	// The oldest Python on which the collection's modules run.
	"python-oldest": tool("python3.6", "3.6.15", conda("python")),
	"moto": {
		version: "5.1.22", path: "bin/moto_server", own: anyOnPath,
		routes: []route{conda("moto"), pip("moto[server]")},
		remedy: "put moto_server on PATH",
	},
	// A directory with kube-apiserver and etcd. envtest publishes only some patch releases, and
	// the source build takes its version from tools/controlplane/go.mod.
	"controlplane": {
		version: "1.34.3", path: "bin",
		own: func(context.Context, program) string { return os.Getenv("KUBEBUILDER_ASSETS") },
		routes: []route{
			conda("kubernetes-server", "etcd==3.4.16"),
			envtestDownload("1.34"),
			controlPlaneSource(),
		},
		remedy: "set KUBEBUILDER_ASSETS to a directory with kube-apiserver and etcd",
	},
}

var mypyLibraries = []string{"cryptography==50.0.2", "types-pyyaml==6.0.12.20260815"}

func ansibleCore(own func(context.Context, program) string) program {
	return program{version: "2.20.3", path: "bin/ansible-playbook", own: own,
		routes: []route{conda("ansible-core"), pip("ansible-core")},
		remedy: "put ansible-playbook on PATH"}
}

// tool is a single executable.
func tool(executable, version string, routes ...route) program {
	return program{version: version, path: "bin/" + executable, own: pinnedOnPath, routes: routes,
		remedy: "put that version of " + executable + " on PATH"}
}

// goSourceTool is an executable that reads Go's standard library. A build by an older release of Go
// cannot read a newer library, so each release of Go builds its own copy.
func goSourceTool(executable, version, command string) program {
	release := goversion.Lang(runtime.Version())
	return program{version: version, goRelease: release, path: "bin/" + executable,
		own: pinnedBuildOnPath, routes: []route{goInstall(command)},
		remedy: "put that version of " + executable + ", built with " + release + ", on PATH"}
}

// peer is a hashicorp provider. Its path is a filesystem mirror that holds only this provider.
func peer(name, version string) program {
	return program{version: version, path: "plugins",
		routes: []route{conda("terraform-provider-" + name), terraformInit(name)},
		remedy: "let terraform init reach a registry or mirror with hashicorp/" + name}
}
