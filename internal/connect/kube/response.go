package kube

import (
	"errors"
	"fmt"
	"mime"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/client-go/rest"
)

// maxResponse bounds the body of an answer, watches aside, in bytes. A Secret is at most about 1 MiB,
// and what is listed here is selected by name.
const maxResponse = 32 << 20

var errResponseTooLarge = fmt.Errorf("the response is larger than %d MiB", maxResponse>>20)

// ResponseError is a successful response that is not what was asked for: a page of a
// proxy, an empty object, another kind or another name. It is never taken for an empty Secret, nor
// for the absence of one.
type ResponseError struct {
	Status      int    // of HTTP
	ContentType string // the media type that the answer claims
	Problem     string // never quotes the answer
}

// Error says what the answer was instead.
func (e *ResponseError) Error() string {
	return fmt.Sprintf("not a Kubernetes API response: HTTP %d, content type %q, %s. "+
		"A proxy or login page may have responded", e.Status, e.ContentType, e.Problem)
}

func (x *exchange) responseError(problem string) *ResponseError {
	media, _, err := mime.ParseMediaType(x.contentType)
	if err != nil {
		media = "unknown"
	}
	return &ResponseError{Status: x.status, ContentType: media, Problem: problem}
}

// success returns the body of a response that claims success.
func (x *exchange) success(result rest.Result) ([]byte, error) {
	err := result.Error()
	var status *apierrors.StatusError
	switch {
	case x.err != nil && err == nil:
		return nil, x.err
	case errors.As(err, &status) && x.status >= 200 && x.status < 300:
		// client-go's own, for a content type that cannot be parsed.
		return nil, x.responseError("no valid content type")
	case errors.Is(err, errResponseTooLarge):
		return nil, x.responseError(errResponseTooLarge.Error())
	case err != nil:
		return nil, err
	}
	return result.Raw()
}

// unmarshal reads a body of the wanted version and kind. client-go would decode "{}" into an empty
// object of any kind, which reads as a Secret without keys.
func (x *exchange) unmarshal(body []byte, version, wanted string, into any) error {
	var is metav1.TypeMeta
	switch err := json.Unmarshal(body, &is); {
	case len(body) == 0:
		return x.responseError("no body")
	case err != nil:
		return x.responseError("a body that is not a JSON object")
	case is.Kind == "" || is.APIVersion == "":
		return x.responseError("an object without kind or apiVersion")
	case is.Kind != wanted || is.APIVersion != version:
		return x.responseError(fmt.Sprintf("not a %s %s but another kind of object", version, wanted))
	case json.Unmarshal(body, into) != nil:
		return x.responseError("not a valid " + wanted)
	}
	return nil
}

// object is what decode works on: pointers to the API's types.
type object interface {
	GetName() string
	GetNamespace() string
}

// decode reads an object and checks that it is the one that was asked for.
func (x *exchange) decode(body []byte, kind, namespace, name string, into object) error {
	if err := x.unmarshal(body, "v1", kind, into); err != nil {
		return err
	}
	if into.GetName() != name || into.GetNamespace() != namespace {
		return x.responseError("the " + kind + " has a different name or namespace")
	}
	return nil
}

// deleted checks the answer to a deletion: a Status of success, or the object while its finalizers
// run.
func (x *exchange) deleted(body []byte, namespace, name string) error {
	var status metav1.Status
	if x.unmarshal(body, "v1", "Status", &status) != nil {
		return x.decode(body, "Secret", namespace, name, &metav1.PartialObjectMetadata{})
	}
	if status.Status != metav1.StatusSuccess {
		return x.responseError("a Status that is not a success")
	}
	return nil
}
