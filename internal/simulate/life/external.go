package life

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// call sends a request as the cluster's administrator, bypassing injected failures.
func (env *environment) call(cluster, method, path string, body any) error {
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(env.ctx)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, "https://"+cluster+".cluster.test"+path,
		bytes.NewReader(data))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+kubesim.AdminToken)
	request.Header.Set("Content-Type", "application/json")
	response, err := network.Direct(env.clusters[cluster]).RoundTrip(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s %s: %s", method, path, response.Status)
	}
	return nil
}

// kube performs an external action on the Secret in one namespace of one cluster. An action that
// does not apply to the Secret's current state does nothing.
func (env *environment) kube(cluster, namespace, act string) error {
	if guard := clusterPolicies[act]; guard != nil {
		guard(env.clusters[cluster])
		env.obstructed = act != "calm"
		return nil
	}
	path := "/api/v1/namespaces/" + namespace + "/secrets"
	at, c := path+"/"+secretName, env.clusters[cluster]
	found, cachedKeys := c.Secret(namespace, secretName), env.controllerKeys[cluster+"/"+namespace]
	switch act {
	case "backup":
		env.etcd[cluster], env.etcdKept[cluster] = c.Snapshot(), true
	case "restore":
		if env.etcdKept[cluster] {
			c.Restore(env.etcd[cluster])
		}
	case "remember": // antrea-controller caches the keys
		if found != nil {
			env.controllerKeys[cluster+"/"+namespace] = found.Data
		}
	case "create": // antrea-controller without cached keys creates the Secret
		key, err := keys.GenerateKey()
		if found != nil || err != nil {
			return err
		}
		return env.call(cluster, http.MethodPost, path, newSecret(dataOf(key)))
	case "return": // antrea-controller restores its cached keys
		if found == nil && cachedKeys != nil {
			return env.call(cluster, http.MethodPost, path, newSecret(cachedKeys))
		}
	case "delete", "remake": // a pruner deletes the Secret; for "remake", the controller restores the same keys at once
		if found == nil || act == "remake" && len(found.Finalizers) > 0 {
			return nil
		}
		err := env.call(cluster, http.MethodDelete, at, nil)
		if act == "remake" {
			err = errors.Join(err, env.call(cluster, http.MethodPost, path, newSecret(found.Data)))
		}
		return err
	default:
		return env.change(cluster, at, found, cachedKeys, act)
	}
	return nil
}

// change updates an existing Secret as a competing writer.
func (env *environment) change(
	cluster, at string, found *corev1.Secret, cachedKeys map[string][]byte, act string,
) error {
	key, err := keys.GenerateKey()
	if found == nil || err != nil {
		return err
	}
	data := []string{"rotate", "append", "empty", "revert"}
	if found.Immutable != nil && slices.Contains(data, act) {
		return nil
	}
	switch act {
	case "rotate": // someone writes a different key
		found.Data = dataOf(key)
	case "append":
		found.Data["keys"] = append(bytes.Clone(found.Data["keys"]), keys.FormatKeys([][]byte{key})...)
	case "empty":
		found.Data = map[string][]byte{"other": []byte("1")}
	case "hold":
		found.Finalizers = []string{"guard.test/hold"}
	case "release":
		if len(found.Finalizers) == 0 {
			return nil
		}
		found.Finalizers = nil
	case "freeze":
		found.Immutable = new(true)
	case "label":
		found.Labels = map[string]string{"team": "gitops"}
	case "revert": // a person overwrites the live keys with the cached keys
		if cachedKeys == nil {
			return nil
		}
		found.Data = cachedKeys
	default:
		return errors.New("nobody does " + act)
	}
	return env.call(cluster, http.MethodPut, at, found)
}

func dataOf(key []byte) map[string][]byte {
	return map[string][]byte{"keys": keys.FormatKeys([][]byte{key})}
}

func newSecret(data map[string][]byte) *corev1.Secret {
	return &corev1.Secret{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{Name: secretName, Labels: map[string]string{"app": "antrea"}},
		Type:       corev1.SecretTypeOpaque, Data: data,
	}
}

// billet performs an external action on a host.
func (env *environment) billet(host, act string) error {
	dir := env.host(host)
	whole := hostsim.Judge(dir).Kind == hostsim.Whole
	switch act {
	case "start":
		_, _ = hostsim.Start(env.ctx, dir) // a refusal to start is a valid outcome
	case "rotate":
		if whole && hostsim.Judge(dir).Previous == "" {
			_, _, err := hostsim.Rotate(env.ctx, dir)
			return err
		}
	case "retire":
		if whole {
			return hostsim.Retire(env.ctx, dir)
		}
	case "reissue":
		if whole {
			return wirecerttest.Reissue(env.ctx, dir, wirecerttest.Options{Deployment: deployment})
		}
	case "corrupt":
		if whole {
			return os.WriteFile(filepath.Join(dir, "ca", "ca.crt"), []byte("damaged"), 0o600)
		}
	case "lose": // the ca directory is lost, but the marker file remains
		return os.RemoveAll(filepath.Join(dir, "ca"))
	case "wipe": // the host is reinstalled
		if err := os.RemoveAll(dir); err != nil {
			return err
		}
		return errors.Join(os.MkdirAll(dir, 0o700), hostsim.MakeIdentity(dir, deployment))
	case "backup":
		image, err := hostsim.Take(dir)
		env.backups[host] = image
		return err
	case "restore":
		if image, ok := env.backups[host]; ok {
			return image.Restore(dir)
		}
	case "undo": // a person restores the directory that a replacement moved aside
		return env.undo(dir)
	default:
		return errors.New("billet does not " + act)
	}
	return nil
}

// undo swaps the ca directory with the newest superseded directory.
func (env *environment) undo(dir string) error {
	aside, err := filepath.Glob(filepath.Join(dir, "ca.superseded-*"))
	if err != nil || len(aside) == 0 {
		return err
	}
	last, now := aside[len(aside)-1], filepath.Join(dir, "ca")
	switch err := os.Rename(now, last+".swap"); {
	case errors.Is(err, fs.ErrNotExist): // the ca directory has been lost since the replacement
		return os.Rename(last, now)
	case err != nil:
		return err
	}
	return errors.Join(os.Rename(last, now), os.Rename(last+".swap", last))
}

// externalStep runs the step of an actor other than Terraform.
func (env *environment) externalStep(words []string) error {
	who, act := words[0], words[1]
	if cluster, namespace, ok := strings.Cut(who, "/"); ok && env.clusters[cluster] != nil {
		return env.kube(cluster, namespace, act)
	}
	if host, ok := strings.CutPrefix(who, "billet-"); ok {
		return env.billet(host, act)
	}
	if place, ok := strings.CutPrefix(who, "store-"); ok {
		return env.store(place, act)
	}
	return errors.New("nobody is " + who)
}
