package kube

import (
	"context"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/rest"
)

// SecretName identifies a Secret in a list result.
type SecretName struct{ Namespace, Name, UID string }

// namesOnly is an Accept header that requests only metadata, so that no Secret data is transferred.
const namesOnly = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"

// namedObject is the decoded subset of a PartialObjectMetadata. Annotations are omitted, because
// kubectl stores the whole Secret in an annotation.
type namedObject struct {
	Metadata struct {
		Namespace string `json:"namespace"`
		Name      string `json:"name"`
		UID       string `json:"uid"`
	} `json:"metadata"`
}

// SecretsNamed lists the Secrets with the given name. An empty namespace selects all namespaces,
// and a limit of 0 means no limit.
func (c *Cluster) SecretsNamed(
	ctx context.Context, namespace, name string, limit int64,
) ([]SecretName, error) {
	var found []SecretName
	secrets := c.Secrets(namespace)
	err := readPages(ctx, c, listing{
		operation: secrets.operation("list", name),
		request:   func() *rest.Request { return secrets.request(http.MethodGet).SetHeader("Accept", namesOnly) },
		options:   metav1.ListOptions{FieldSelector: fields.OneTermEqualSelector("metadata.name", name).String()},
		version:   "meta.k8s.io/v1", kind: "PartialObjectMetadataList",
	}, func(page Page[namedObject]) (more bool) {
		for _, item := range page.Items {
			if found = append(found, SecretName(item.Metadata)); int64(len(found)) == limit {
				return false
			}
		}
		return true
	})
	if err != nil {
		return nil, err
	}
	return found, nil
}
