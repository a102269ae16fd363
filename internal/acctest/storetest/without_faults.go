package storetest

import (
	"bytes"
	"errors"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// RulesWithoutFaults runs the conformance tests that need no proxy, and so also run on AWS. limit is
// the maximum size of a document, and open returns a store at a new location.
func RulesWithoutFaults(t *testing.T, limit int, open func(*testing.T) Store) {
	t.Helper()
	t.Run("the largest document is stored", func(t *testing.T) {
		store, largest := open(t), bytes.Repeat([]byte("x"), limit)
		Publish(t, store, largest)
		WantDocument(t, store, largest)
	})
	t.Run("only what was read is replaced", func(t *testing.T) {
		store := open(t)
		old := Publish(t, store, Document("A"))
		Publish(t, store, Document("B"))
		for _, wrong := range []wireshare.Version{old, ""} {
			err := store.SwapAuthority(t.Context(), Document("C"), wrong)
			if !errors.Is(err, wireshare.ErrChanged) {
				t.Errorf("expecting %q: %v", wrong, err)
			}
			WantDocument(t, store, Document("B"))
		}
	})
	t.Run("only the current version is deleted", func(t *testing.T) {
		store := open(t)
		if _, err := store.Delete(t.Context(), refusesOutdatedDeletion(t, store)); err != nil {
			t.Fatal(err)
		}
		if _, _, err := store.ReadAuthority(t.Context()); !IsDeleted(err) {
			t.Errorf("a read after the deletion: %v", err)
		}
	})
}

// refusesOutdatedDeletion publishes twice, checks that the store is not deleted at any version but
// the current version, and returns the current version.
func refusesOutdatedDeletion(t *testing.T, store Store) wireshare.Version {
	t.Helper()
	old := Publish(t, store, Document("A"))
	version := Publish(t, store, Document("B"))
	for _, wrong := range []wireshare.Version{old, ""} {
		if _, err := store.Delete(t.Context(), wrong); !errors.Is(err, wireshare.ErrChanged) {
			t.Errorf("expecting %q: %v", wrong, err)
		}
	}
	WantDocument(t, store, Document("B"))
	return version
}

// WantDocument stops the test unless the store holds want, and returns the version.
func WantDocument(t testing.TB, store wireshare.Store, want []byte) wireshare.Version {
	t.Helper()
	body, version, err := store.ReadAuthority(t.Context())
	if err != nil || !bytes.Equal(body, want) {
		t.Fatalf("the store does not hold the expected document: version %q, %v", version, err)
	}
	return version
}

// IsDeleted reports whether a read found the store empty, or a secret in its recovery window.
func IsDeleted(readErr error) bool {
	var pending wireshare.PendingDeletion
	return errors.Is(readErr, wireshare.ErrNoAuthority) || errors.As(readErr, &pending)
}
