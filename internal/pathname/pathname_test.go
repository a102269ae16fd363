package pathname_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/pathname"
)

func TestCheck_DescribesInvalidPaths(t *testing.T) {
	for text, want := range map[string]string{
		"":                               "is empty",
		"/var/lib/billet\n":              "has white space around it",
		" /var/lib/billet":               "has white space around it",
		"\t":                             "has white space around it",
		"/var/lib\x00/billet":            "has a non-printable character at byte 8",
		"/var/\x1b[31m":                  "has a non-printable character at byte 5",
		"/var/lib\u200b/billet":          "has a non-printable character at byte 8",
		"/var/lib\u00a0/billet":          "has a non-printable character at byte 8",
		"/var/\xff":                      "has a non-printable character at byte 5",
		"apiVersion: v1":                 "holds content where a path belongs",
		"-----BEGIN EC PRIVATE KEY-----": "holds content where a path belongs",
		"a: 1\nb: 2\n":                   "holds content where a path belongs",
		"/" + strings.Repeat("n", 256):   "holds content where a path belongs",
		// In base64.
		"/etc/LS0tLS1CRUdJTiBQUklWQVRF":    "holds content where a path belongs",
		"YXBpVmVyc2lvbjogdjEK":             "holds content where a path belongs",
		"/" + strings.Repeat("long/", 900): "holds content where a path belongs",
	} {
		problem := pathname.Check(text)
		if problem == nil || problem.What != want {
			t.Errorf("%.20q: %v, want %q", text, problem, want)
			continue
		}
		if problem.Content != strings.HasPrefix(want, "holds content") {
			t.Errorf("%.20q: content is %v", text, problem.Content)
		}
	}
	for _, text := range []string{"/", "~/kube/config", "/path with/spaces", "/pfad/für", "relative", "."} {
		if problem := pathname.Check(text); problem != nil {
			t.Errorf("%q: %+v", text, problem)
		}
	}
}

func TestCheck_NeverQuotesInput(t *testing.T) {
	const secret = "c2VjcmV0LXRva2VuLWluLWEta3ViZWNvbmZpZw"
	for _, text := range []string{"apiVersion: v1\ntoken: " + secret, secret + "\n", secret + "\x00"} {
		if p := pathname.Check(text); leaktest.Shows(p.What+p.Remedy, secret) {
			t.Errorf("%+v", p)
		}
	}
}

func TestInside_ComparesCleanedPaths(t *testing.T) {
	for path, want := range map[string]bool{
		"/s": true, "/s/": true, "/s/ca/ca.key": true, "/s/../s/x": true,
		"/t": false, "/sx": false, "/": false, "/s/../t": false, "/..s": false, "/s/..x": true,
	} {
		if got := pathname.Inside("/s", path); got != want {
			t.Errorf("%s inside /s: %v", path, got)
		}
	}
}
