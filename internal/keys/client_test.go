package keys

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// ClassifyingClient makes a client of client-go report the outcome of a failed write, as package
// kube does. It is exported for the tests in package keys_test.
type ClassifyingClient struct{ SecretInterface }

// SecretInterface is what client-go's real and fake clients have in common.
type SecretInterface interface {
	Get(context.Context, string, metav1.GetOptions) (*corev1.Secret, error)
	List(context.Context, metav1.ListOptions) (*corev1.SecretList, error)
	Watch(context.Context, metav1.ListOptions) (watch.Interface, error)
	Create(context.Context, *corev1.Secret, metav1.CreateOptions) (*corev1.Secret, error)
	Update(context.Context, *corev1.Secret, metav1.UpdateOptions) (*corev1.Secret, error)
	Delete(context.Context, string, metav1.DeleteOptions) error
}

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
