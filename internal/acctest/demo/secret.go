package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
)

// secretReader reads and changes the Secret as an outside party, without using the provider's code.
// It records every key that was in use.
type secretReader struct {
	admin        *kubeclient.Client
	keys         [][]byte
	fingerprints []string
}

// observation describes the Secret's content without the key itself.
type observation struct {
	uid                  types.UID
	version, fingerprint string
	bits                 int
}

const secretName = "antrea-memberlist-keys"

func (r *secretReader) secrets() kubeclient.Secrets {
	return r.admin.Secrets("kube-system")
}

func (r *secretReader) exists(ctx context.Context) (bool, error) {
	_, err := r.secrets().Get(ctx, secretName, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	return err == nil, err
}

func (r *secretReader) read(ctx context.Context) (observation, error) {
	secret, err := r.secrets().Get(ctx, secretName, metav1.GetOptions{})
	if err != nil {
		return observation{}, err
	}
	key, err := base64.StdEncoding.DecodeString(strings.TrimSuffix(string(secret.Data["keys"]), "\n"))
	if err != nil {
		return observation{}, fmt.Errorf("the Secret does not hold one key in base64")
	}
	return observation{secret.UID, secret.ResourceVersion, r.remember(key), 8 * len(key)}, nil
}

func (r *secretReader) remember(key []byte) string {
	sum := sha256.Sum256(key)
	fingerprint := "SHA256:" + base64.RawStdEncoding.EncodeToString(sum[:])
	if last := len(r.fingerprints) - 1; last < 0 || r.fingerprints[last] != fingerprint {
		r.fingerprints, r.keys = append(r.fingerprints, fingerprint), append(r.keys, key)
	}
	return fingerprint
}

// rotate replaces the Secret's key, and returns the new key's fingerprint.
func (r *secretReader) rotate(ctx context.Context) (string, error) {
	secret, err := r.secrets().Get(ctx, secretName, metav1.GetOptions{})
	if err != nil {
		return "", err
	}
	key := make([]byte, 32)
	_, _ = rand.Read(key)
	secret.Data["keys"] = []byte(base64.StdEncoding.EncodeToString(key) + "\n")
	_, err = r.secrets().Update(ctx, secret, metav1.UpdateOptions{})
	return r.remember(key), err
}

// remove deletes the Secret, and returns the fingerprint of the deleted key.
func (r *secretReader) remove(ctx context.Context) (string, error) {
	last, err := r.read(ctx)
	if err != nil {
		return "", err
	}
	return last.fingerprint, r.secrets().Delete(ctx, secretName, metav1.DeleteOptions{})
}
