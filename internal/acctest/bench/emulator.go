package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"sync/atomic"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// emulator is moto behind a proxy that counts requests.
type emulator struct {
	server   *moto.Server
	proxy    *httptest.Server
	requests atomic.Int64
}

func startEmulator(ctx context.Context) (*emulator, error) {
	programs.HideAWSSettings()
	server, err := moto.Start(ctx, os.Stderr)
	if err != nil {
		return nil, err
	}
	address, err := url.Parse(server.URL)
	if err != nil {
		server.Close()
		return nil, err
	}
	e, forward := &emulator{server: server}, httputil.NewSingleHostReverseProxy(address)
	e.proxy = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		e.requests.Add(1)
		forward.ServeHTTP(w, r)
	}))
	return e, nil
}

func (e *emulator) close() {
	e.proxy.Close()
	e.server.Close()
}

// environment sends every AWS service to the emulator, and hides the user's own profiles.
func (e *emulator) environment() []string {
	return []string{
		"AWS_ENDPOINT_URL=" + e.proxy.URL, "AWS_REGION=eu-west-1", "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ACCESS_KEY_ID=AKIDBENCH", "AWS_SECRET_ACCESS_KEY=bench",
		"AWS_CONFIG_FILE=" + os.DevNull, "AWS_SHARED_CREDENTIALS_FILE=" + os.DevNull,
	}
}
