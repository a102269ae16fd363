package redaction_test

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/provider/redaction"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

const secret = "c2VjcmV0LWtleS1tYXRlcmlhbA=="

// leaky puts the secret into every text of every response.
type leaky struct {
	tfprotov6.ProviderServer
}

func leakyDiagnostics() []*tfprotov6.Diagnostic {
	return []*tfprotov6.Diagnostic{{Summary: "bad " + secret, Detail: "it is " + secret[2:14],
		Attribute: tftypes.NewAttributePath().WithAttributeName("kubernetes")}}
}

// checkEveryMethod calls each protocol method whose response has diagnostics, checks the redaction,
// and returns the number of methods. Reflection also finds new protocol methods that the middleware
// does not cover yet.
func checkEveryMethod(t *testing.T, server tfprotov6.ProviderServer) int {
	t.Helper()
	count := 0
	kind := reflect.TypeFor[tfprotov6.ProviderServerWithListResource]() //nolint:staticcheck // see server.go
	for i := range kind.NumMethod() {
		method := kind.Method(i)
		response := method.Type.Out(0).Elem()
		if _, ok := response.FieldByName("Diagnostics"); !ok || strings.HasPrefix(method.Name, "Get") {
			continue
		}
		count++
		twin, ok := reflect.TypeOf(server).MethodByName(method.Name)
		if !ok {
			t.Errorf("%s is not there", method.Name)
			continue
		}
		request := reflect.New(method.Type.In(1).Elem())
		out := twin.Func.Call([]reflect.Value{
			reflect.ValueOf(server), reflect.ValueOf(context.Background()), request,
		})
		found := out[0].Elem().FieldByName("Diagnostics").Interface().([]*tfprotov6.Diagnostic)
		for _, one := range found {
			if leaktest.Shows(one.Summary+one.Detail, secret) || one.Attribute != nil {
				t.Errorf("%s: %q %q", method.Name, one.Summary, one.Detail)
			}
		}
		if len(found) != 1 || !strings.HasPrefix(found[0].Summary, "bad "+redact.Placeholder) {
			t.Errorf("%s: the diagnostic is not the one that was given: %v", method.Name, found)
		}
	}
	return count
}

func TestServer_RedactsDiagnosticsOfEveryCall(t *testing.T) {
	if n := checkEveryMethod(t, redaction.New(leaky{}, redact.New(secret))); n < 18 {
		t.Errorf("only %d calls were tried", n)
	}
}

func TestCallFunction_RedactsFunctionAndProtocolErrors(t *testing.T) {
	server := redaction.New(leaky{}, redact.New(secret))
	resp, err := server.CallFunction(context.Background(), nil)
	if leaktest.Shows(resp.Error.Text, secret) || leaktest.Shows(err.Error(), secret) {
		t.Errorf("%q, %q", resp.Error.Text, err)
	}
}

func TestListResource_RedactsEachResult(t *testing.T) {
	lists := redaction.New(leaky{}, redact.New(secret)).(tfprotov6.ListResourceServer)
	stream, err := lists.ListResource(context.Background(), nil)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for result := range stream.Results {
		n++
		if leaktest.Shows(result.Diagnostics[0].Detail, secret) {
			t.Errorf("left: %q", result.Diagnostics[0].Detail)
		}
	}
	if n != 1 {
		t.Errorf("%d results", n)
	}
}

func (leaky) CallFunction(
	context.Context, *tfprotov6.CallFunctionRequest,
) (*tfprotov6.CallFunctionResponse, error) {
	return &tfprotov6.CallFunctionResponse{Error: &tfprotov6.FunctionError{Text: secret}},
		errors.New("function: " + secret)
}

func (leaky) ListResource(
	context.Context, *tfprotov6.ListResourceRequest,
) (*tfprotov6.ListResourceServerStream, error) {
	return &tfprotov6.ListResourceServerStream{
		Results: func(yield func(tfprotov6.ListResourceResult) bool) {
			yield(tfprotov6.ListResourceResult{Diagnostics: leakyDiagnostics()})
		},
	}, nil
}
