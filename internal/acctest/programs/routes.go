package programs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// route is one way to install a program into prefix, which does not exist yet.
type route struct {
	name    string
	install func(ctx context.Context, version, prefix string) error
}

var errNoConda = errors.New("no conda client is on PATH")

// conda installs the named package at the program's version, with any further package specs.
func conda(name string, specs ...string) route {
	return route{"conda-forge", func(ctx context.Context, version, prefix string) error {
		for _, client := range []string{"micromamba", "mamba", "conda"} {
			if _, err := exec.LookPath(client); err == nil {
				return run(ctx, nil, client, append([]string{"create", "--yes",
					"--prefix", prefix, "--override-channels", "--channel", "conda-forge",
					name + "==" + version}, specs...)...)
			}
		}
		return errNoConda
	}}
}

// goInstall sets main.version, without which syft omits its version from the SBOMs.
func goInstall(command string) route {
	return route{"go install", func(ctx context.Context, version, prefix string) error {
		return run(ctx, []string{"GOBIN=" + filepath.Join(prefix, "bin")},
			"go", "install", "-ldflags", "-X main.version="+version, command+"@v"+version)
	}}
}

// pip installs the requirement at the program's version, with any further requirements.
func pip(requirement string, others ...string) route {
	return route{"pip", func(ctx context.Context, version, prefix string) error {
		if err := run(ctx, nil, "python3", "-m", "venv", prefix); err != nil {
			return err
		}
		return run(ctx, nil, filepath.Join(prefix, "bin", "python"),
			append([]string{"-m", "pip", "install", "--quiet", requirement + "==" + version}, others...)...)
	}}
}

// hashicorpRelease uses hc-install, which verifies HashiCorp's signature.
func hashicorpRelease(product string) route {
	return route{"releases.hashicorp.com", func(ctx context.Context, version, prefix string) error {
		bin := filepath.Join(prefix, "bin")
		if err := os.MkdirAll(bin, 0o755); err != nil {
			return err
		}
		return run(ctx, nil, "go", "run", "github.com/hashicorp/hc-install/cmd/hc-install@v0.9.4",
			"install", "-version", version, "-path", bin, product)
	}}
}

// terraformInit runs with the user's CLI configuration, so their mirrors and plugin cache apply.
func terraformInit(name string) route {
	return route{"terraform init", func(ctx context.Context, version, prefix string) error {
		cli := os.Getenv("TF_ACC_TERRAFORM_PATH")
		if cli == "" {
			cli = "terraform"
		}
		if err := os.MkdirAll(prefix, 0o755); err != nil {
			return err
		}
		config := fmt.Appendf(nil, `terraform {
  required_providers {
    %s = { source = "hashicorp/%[1]s", version = %q }
  }
}
`, name, version)
		if err := os.WriteFile(filepath.Join(prefix, "main.tf"), config, 0o644); err != nil {
			return err
		}
		if err := run(ctx, []string{"TF_DATA_DIR=" + prefix, "CHECKPOINT_DISABLE=1"},
			cli, "-chdir="+prefix, "init", "-input=false", "-no-color"); err != nil {
			return err
		}
		return os.Rename(filepath.Join(prefix, "providers"), filepath.Join(prefix, "plugins"))
	}}
}

// envtestDownload uses setup-envtest, which verifies the archive's checksum.
func envtestDownload(version string, flags ...string) route {
	return route{"envtest's download", func(ctx context.Context, _, prefix string) error {
		if err := run(ctx, nil, "go", append([]string{"-C", filepath.Join("tools", "envtest"), "tool",
			"setup-envtest", "use", version, "--bin-dir", prefix}, flags...)...); err != nil {
			return err
		}
		releases, err := os.ReadDir(filepath.Join(prefix, "k8s"))
		if err != nil || len(releases) != 1 {
			return errors.Join(errors.New("setup-envtest did not install exactly one release"), err)
		}
		// The directory is read-only, so it could be neither moved nor emptied.
		release := filepath.Join(prefix, "k8s", releases[0].Name())
		return errors.Join(os.Chmod(release, 0o755), os.Rename(release, filepath.Join(prefix, "bin")))
	}}
}

func controlPlaneSource() route {
	const name = "a source build, which takes about 8 minutes on two cores"
	return route{name, func(ctx context.Context, _, prefix string) error {
		module := filepath.Join(Root(), "tools", "controlplane")
		version, err := exec.CommandContext(ctx, "go", "-C", module,
			"list", "-m", "-f", "{{.Version}}", "k8s.io/kubernetes").Output()
		if err != nil {
			return fmt.Errorf("reading the Kubernetes version in %s: %w", module, err)
		}
		// Without the version, clients that check for skew refuse to talk to the server.
		flags := "-s -w -X k8s.io/component-base/version.gitVersion=" +
			string(bytes.TrimSpace(version))
		for executable, source := range map[string]string{
			"etcd":           "go.etcd.io/etcd/server/v3",
			"kube-apiserver": "k8s.io/kubernetes/cmd/kube-apiserver",
		} {
			if err := run(ctx, nil, "go", "-C", module, "build", "-ldflags", flags,
				"-o", filepath.Join(prefix, "bin", executable), source); err != nil {
				return err
			}
		}
		return nil
	}}
}

// run runs a command in the project's top directory. Its output appears only in the error.
func run(ctx context.Context, environment []string, name string, arguments ...string) error {
	command := exec.CommandContext(ctx, name, arguments...)
	command.Dir = Root()
	command.Env = append(command.Environ(), environment...)
	command.WaitDelay = 10 * time.Second
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, bytes.TrimSpace(output))
	}
	return nil
}
