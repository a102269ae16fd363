package keys

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// ClassifyingClient makes a client of client-go report the outcome of a failed write, as package
// kube does. It is exported for the tests in package keys_test.
type ClassifyingClient struct{ typedcorev1.SecretInterface }

func (c ClassifyingClient) Create(
	ctx context.Context, secret *corev1.Secret, options metav1.CreateOptions,
) (*corev1.Secret, error) {
	stored, err := c.SecretInterface.Create(ctx, secret, options)
	return stored, classified(err)
}

func (c ClassifyingClient) Update(
	ctx context.Context, secret *corev1.Secret, options metav1.UpdateOptions,
) (*corev1.Secret, error) {
	stored, err := c.SecretInterface.Update(ctx, secret, options)
	return stored, classified(err)
}

func (c ClassifyingClient) Delete(ctx context.Context, name string, options metav1.DeleteOptions) error {
	return classified(c.SecretInterface.Delete(ctx, name, options))
}

func classified(err error) error {
	if _, done := errors.AsType[*failure.Error](err); done || err == nil {
		return err
	}
	outcome := failure.Unknown
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok && status.ErrStatus.Code < 500 {
		outcome = failure.Refused
	}
	return &failure.Error{Outcome: outcome, Attempts: 1, Err: err}
}
