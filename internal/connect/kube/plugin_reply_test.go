package kube

import "testing"

func FuzzCredentialReplies(f *testing.F) {
	for _, seed := range []string{
		"", "{}",
		`{"kind":"ExecCredential","apiVersion":"client.authentication.k8s.io/v1",` +
			`"status":{"token":"t"}}`,
		`{"kind":"ExecCredential","apiVersion":"client.authentication.k8s.io/v1beta1",` +
			`"status":{"token":"t"}}`,
		`{"kind":"ExecCredential","apiVersion":"client.authentication.k8s.io/v1","status":null}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		g, problem := parseReply(data, "client.authentication.k8s.io/v1")
		if (g == nil) == (problem == "") {
			t.Fatalf("grant %v and problem %q", g != nil, problem)
		}
		if g != nil && !g.authorization.IsSet() && g.clientCert == nil {
			t.Fatal("a grant of nothing")
		}
	})
}
