package kube

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// synctest.Test fails if a goroutine is still blocked at the end.
func TestWatch_StopWithPendingEventLeaksNoGoroutine(t *testing.T) {
	synctest.Test(t, func(*testing.T) {
		stream := watch.NewFakeWithChanSize(1, false)
		events := (&Cluster{redactor: redact.New()}).redactingWatch(stream)
		stream.Add(&corev1.Secret{})
		synctest.Wait()
		events.Stop()
	})
}

func TestRegisterSecret_DoesNotRedactShortValue(t *testing.T) {
	c := &Cluster{redactor: redact.New()}
	c.registerSecret(&corev1.Secret{Data: map[string][]byte{"keys": []byte("antrea"), "other": []byte("8Qm3TzVbK5rYh7NpXw2L4s==\n")}})
	if c.redactor.Holds("the Secret kube-system/antrea-memberlist-keys") || !c.redactor.Holds("3TzVbK5r") {
		t.Error("the name of the Secret is withheld, or the key is shown")
	}
}

// The words of a sentence stored in a Secret must not be redacted from every message.
func TestRegisterSecret_DoesNotRedactOrdinaryWords(t *testing.T) {
	c := &Cluster{redactor: redact.New()}
	c.registerSecret(&corev1.Secret{Data: map[string][]byte{
		"note": []byte("this Secret is managed by the platform team"), "keys": []byte("key: 8Qm3TzVbK5rYh7NpXw2L4s==")}})
	if c.redactor.Holds("it is managed by another Secret") || !c.redactor.Holds("3TzVbK5r") {
		t.Error("the words are withheld, or the key is shown")
	}
}

// A denial may quote a key that the provider has never read, and so has not registered.
func TestNewError_RedactsUnregisteredGossipKey(t *testing.T) {
	const fingerprint = "SHA256:2SDgjOzK9yDMCHuQnzZ2rX1TmHzuqr4hb4X6Lkr70xs"
	for _, size := range []int{16, 24, 32} {
		key := base64.StdEncoding.EncodeToString([]byte("0123456789abcdefghijklmnopqrstuv")[:size])
		for _, quoted := range []string{key, base64.StdEncoding.EncodeToString([]byte(key + "\n"))} {
			c := &Cluster{redactor: redact.New()}
			err := c.newError(operation{verb: "get", resource: "secrets"}, failure.Error{Err: errors.New(
				`the value "` + quoted + `" of ` + fingerprint + " is not allowed")}, "", nil)
			if text := err.Error(); leaktest.Shows(text, key) || !strings.Contains(text, fingerprint) {
				t.Errorf("%d bytes: %s", size, text)
			}
		}
	}
}
