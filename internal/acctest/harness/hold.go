package harness

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// Meanwhile waits in the background until the Secret exists, and then calls act while Terraform is
// still running.
func (w *Environment) Meanwhile(act func(*corev1.Secret) error) <-chan error {
	done := make(chan error, 1)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	go func() {
		defer cancel()
		secrets := w.Cluster.Admin.Secrets(w.Namespace)
		for {
			secret, err := secrets.Get(ctx, keys.DefaultName, metav1.GetOptions{})
			switch {
			case err == nil:
				time.Sleep(time.Second) // let apply get from the create to the watch
				done <- act(secret)
				return
			case !apierrors.IsNotFound(err):
				done <- err
				return
			}
			time.Sleep(20 * time.Millisecond)
		}
	}()
	return done
}
