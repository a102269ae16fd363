package kube

import (
	"context"
	"slices"
	"strings"
	"sync"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// Warnings collects what API servers warn of during one call of Terraform, such as a policy that warns
// in place of denying. The nil Warnings collects nothing. It is safe for concurrent use.
type Warnings struct {
	mu    sync.Mutex
	texts []string
}

type warningsKey struct{}

// WithWarnings returns a context whose operations, on any Cluster, add to the Warnings beside it.
func WithWarnings(ctx context.Context) (context.Context, *Warnings) {
	w := &Warnings{}
	return context.WithValue(ctx, warningsKey{}, w), w
}

// Texts are the warnings so far, each once, in the order of their arrival and without secrets. Each
// names the cluster that it is of.
func (w *Warnings) Texts() []string {
	if w == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.texts)
}

// maxWarnings and maxWarning bound what one call collects, in texts and bytes of each.
const (
	maxWarnings = 20
	maxWarning  = 4 << 10
)

func (w *Warnings) add(text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.texts) < maxWarnings && !slices.Contains(w.texts, text) {
		w.texts = append(w.texts, text)
	}
}

// warn passes on the Warning headers of an answer. 299 is the one code that Kubernetes uses.
func (c *Cluster) warn(ctx context.Context, x *exchange) {
	w, _ := ctx.Value(warningsKey{}).(*Warnings)
	if w == nil {
		return
	}
	found, _ := utilnet.ParseWarningHeaders(x.warnings)
	for _, warning := range found {
		if warning.Code == 299 && warning.Text != "" {
			text := c.redactor.Clean(warning.Text)
			text = strings.ToValidUTF8(text[:min(len(text), maxWarning)], "")
			w.add(text + "\n\nCluster: " + c.redactor.CleanMessage(c.target) + ".")
		}
	}
}
