package kube

import (
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
)

// registerSecret makes what a Secret holds known to the mask: each value, and what its lines are base64 of,
// since a server may quote the bytes of a key in place of its text.
func (c *Cluster) registerSecret(secret *corev1.Secret) {
	for _, data := range secret.Data {
		c.redactor.AddSecretData(data)
	}
	for _, text := range secret.StringData {
		c.redactor.AddSecretData([]byte(text))
	}
}

// redactingWatch makes known what the events of a watch bring, before anybody sees them, and cleans what
// the stream says of itself: the error about an event that cannot be read quotes the event.
func (c *Cluster) redactingWatch(stream watch.Interface) watch.Interface {
	return drained{watch.Filter(stream, func(event watch.Event) (watch.Event, bool) {
		if secret, ok := event.Object.(*corev1.Secret); ok {
			c.registerSecret(secret)
		}
		return c.cleanEvent(event), true
	})}
}

// drained is a filtered watch that comes to its end. The filter would wait for ever to hand over an
// event to a reader that has stopped.
type drained struct{ watch.Interface }

// Stop implements watch.Interface.
func (d drained) Stop() {
	d.Interface.Stop()
	go func() {
		for range d.ResultChan() { //nolint:revive // nobody wants what is left
		}
	}()
}

// cleanEvent: an event that cannot be read holds a Secret that the mask does not know, so nothing of
// it is passed on.
func (c *Cluster) cleanEvent(event watch.Event) watch.Event {
	status, ok := event.Object.(*metav1.Status)
	if !ok {
		return event
	}
	clean := c.cleanStatus(*status)
	if apierrors.HasStatusCause(&apierrors.StatusError{ErrStatus: clean}, watchDecoding) {
		clean.Message = "a watch event cannot be read"
		clean.Details = nil
	}
	event.Object = &clean
	return event
}

// watchDecoding is the cause that client-go gives to such an event.
const watchDecoding metav1.CauseType = "ClientWatchDecoding"
