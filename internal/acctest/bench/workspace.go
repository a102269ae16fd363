package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// administrator is the user that envtest's client certificate names.
const administrator = "admin"

// workspace is a subject's Terraform directory.
type workspace struct {
	subject
	cluster *acctest.Cluster
	dir     string
}

// sample is one Terraform command: its provider processes' usage, wall seconds and API requests.
type sample struct {
	usage
	wall     float64
	requests int
}

// prepare writes the configuration and links the launcher where Terraform looks for the provider.
func (w workspace) prepare(ctx context.Context) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	namespace, err := w.cluster.Admin.Namespaces().Create(ctx,
		&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "bench-"}}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	name := path.Base(w.plugin.source)
	config := fmt.Appendf(nil, `terraform {
  required_providers {
    %s = { source = %q }
  }
}
locals {
  count     = %d
  namespace = %q
}
%s`, name, w.plugin.source, w.count, namespace.Name, w.config)
	rc := fmt.Appendf(nil, "provider_installation {\n  dev_overrides { %q = %q }\n}\n",
		w.plugin.source, w.dir)
	return errors.Join(
		os.Mkdir(w.dir, 0o700),
		os.Symlink(self, filepath.Join(w.dir, "terraform-provider-"+name)),
		os.WriteFile(filepath.Join(w.dir, "main.tf"), config, 0o600),
		os.WriteFile(filepath.Join(w.dir, "rc"), rc, 0o600),
		clientcmd.WriteToFile(w.kubeconfig(), filepath.Join(w.dir, "kubeconfig")))
}

func (w workspace) kubeconfig() clientcmdapi.Config {
	config, admin := clientcmdapi.NewConfig(), w.cluster.Config
	config.CurrentContext = "c0"
	for i := range max(w.contexts, 1) {
		name := fmt.Sprintf("c%d", i)
		config.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name}
		config.Clusters[name] = &clientcmdapi.Cluster{
			Server: admin.Host, CertificateAuthorityData: admin.CAData}
		config.AuthInfos[name] = &clientcmdapi.AuthInfo{
			ClientCertificateData: admin.CertData, ClientKeyData: admin.KeyData}
	}
	return *config
}

func (w workspace) measure(ctx context.Context, arguments []string) (sample, error) {
	binary, err := filepath.Abs(w.plugin.binary)
	if err != nil {
		return sample{}, err
	}
	usageFile := filepath.Join(w.dir, "usage")
	terraform := exec.CommandContext(ctx, cmp.Or(os.Getenv("TF_ACC_TERRAFORM_PATH"), "terraform"),
		append(arguments, "-parallelism=10", "-no-color", "-input=false")...)
	terraform.Cancel = func() error { return terraform.Process.Signal(os.Interrupt) }
	terraform.Dir = w.dir
	// These variables could point a provider at the user's own cluster or account.
	terraform.Env = slices.DeleteFunc(terraform.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "KUBE") || strings.HasPrefix(variable, "AWS_")
	})
	if w.aws != nil {
		terraform.Env = append(terraform.Env, w.aws.environment()...)
	}
	terraform.Env = append(terraform.Env, realEnv+"="+binary, usageEnv+"="+usageFile,
		"TF_CLI_CONFIG_FILE="+filepath.Join(w.dir, "rc"), "CHECKPOINT_DISABLE=1",
		"BILLET_PROVIDER_HOST_ROOT="+w.dir)
	var stderr bytes.Buffer
	terraform.Stderr = &stderr
	start := time.Now()
	if err := terraform.Run(); err != nil {
		return sample{}, fmt.Errorf("%w: %s", err, &stderr)
	}
	got := sample{wall: time.Since(start).Seconds()}
	requests, err := w.cluster.ReadRequests(administrator)
	if err != nil {
		return sample{}, err
	}
	for _, request := range requests {
		if request.StageTimestamp.After(start) {
			got.requests++
		}
	}
	if w.aws != nil {
		got.requests += int(w.aws.requests.Swap(0))
	}
	got.usage, err = takeUsage(usageFile)
	return got, err
}

// takeUsage totals what the launchers recorded, and removes the file.
func takeUsage(file string) (total usage, err error) {
	lines, err := os.ReadFile(file)
	if err != nil {
		return usage{}, err
	}
	for line := range bytes.Lines(lines) {
		var process usage
		if err := json.Unmarshal(line, &process); err != nil {
			return usage{}, err
		}
		total.CPU += process.CPU
		total.RSS = max(total.RSS, process.RSS)
	}
	return total, os.Remove(file)
}
