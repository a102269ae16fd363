package kube

import (
	"sync"

	"github.com/go-logr/logr"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/klog/v2"
)

// Silence keeps the libraries of Kubernetes from writing to the standard error, which Terraform logs:
// at its verbose levels klog prints headers and bodies, and the handlers of errors print what could
// not be decoded. It is for the whole process, since the libraries know no other way,
// and it has to come before any client is in use: Open sees to that in a process of its own.
var Silence = sync.OnceFunc(func() {
	klog.SetLogger(logr.Discard())
	utilruntime.ErrorHandlers = nil
})
