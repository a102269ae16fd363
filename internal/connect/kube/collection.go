package kube

import (
	"context"
	"net/http"
	"path"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

// Collection names the objects of one cluster-scoped resource.
type Collection struct {
	// Group is "" for the core API group.
	Group, Version, Resource, Kind string
	LabelSelector                  string
}

// Page is one response to a list request.
type Page[T any] struct {
	Items []T
	// Date is the server's clock, from the Date header. It is zero without a valid header.
	Date time.Time
}

// List reads the collection page by page, and holds only one page at a time. T is the part of an
// object to decode. All pages show the collection as it was when the first page was read. If the
// server has discarded that version, List fails with the reason Expired.
func List[T any](ctx context.Context, c *Cluster, of Collection, visit func(Page[T])) error {
	root, version := "/api", path.Join(of.Group, of.Version)
	if of.Group != "" {
		root = "/apis"
	}
	return readPages(ctx, c, listing{
		operation: operation{verb: "list", resource: of.Resource, read: true},
		request: func() *rest.Request {
			return c.request(http.MethodGet, of.Resource).AbsPath(root, version).
				SetHeader("Accept", "application/json")
		},
		options: metav1.ListOptions{LabelSelector: of.LabelSelector},
		version: version, kind: of.Kind + "List",
	}, func(page Page[T]) (more bool) {
		visit(page)
		return true
	})
}

// pageSize is how many objects one request asks for.
const pageSize = 500

// listing describes the requests of one list, and the version and kind of their responses.
type listing struct {
	operation     operation
	request       func() *rest.Request
	options       metav1.ListOptions
	version, kind string
}

// readPages requests one page after another, until the list ends or visit wants no more.
func readPages[T any](ctx context.Context, c *Cluster, of listing, visit func(Page[T]) (more bool)) error {
	options := of.options
	options.Limit = pageSize
	request := func() *rest.Request { return of.request().VersionedParams(&options, c.params) }
	for {
		var list struct {
			Metadata metav1.ListMeta `json:"metadata"`
			Items    []T             `json:"items"`
		}
		var date time.Time
		err := c.fetch(ctx, of.operation, request, func(x *exchange, body []byte) error {
			date, _ = http.ParseTime(x.date)
			return x.unmarshal(body, of.version, of.kind, &list)
		})
		if err != nil {
			return err
		}
		options.Continue = list.Metadata.Continue
		if !visit(Page[T]{Items: list.Items, Date: date}) || options.Continue == "" {
			return nil
		}
	}
}

// ServesGroup reports whether the API server serves any version of the API group. A 404 cannot
// tell that, because the API server's 404 for an unknown group is plain text, like a proxy's 404.
func (c *Cluster) ServesGroup(ctx context.Context, group string) (bool, error) {
	var list metav1.APIGroupList
	request := func() *rest.Request { return c.request(http.MethodGet, "").AbsPath("/apis") }
	err := c.fetch(ctx, operation{verb: "list", resource: "API groups", read: true}, request,
		func(x *exchange, body []byte) error { return x.unmarshal(body, "v1", "APIGroupList", &list) })
	return slices.ContainsFunc(list.Groups, func(g metav1.APIGroup) bool { return g.Name == group }), err
}
