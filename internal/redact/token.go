package redact

import (
	"strings"
)

// AddToken registers a bearer token. The part before a colon is the token's public name: Rancher's
// contains "kubeconfig", "user" and the IDs of the user and the cluster.
func (r *Redactor) AddToken(token string) {
	if _, secret, named := strings.Cut(token, ":"); named && len(secret) >= shortestWord {
		token = secret
	}
	r.Add(token)
	// The API server reads a token only up to a space, so it may quote one word.
	if words := strings.Fields(token); len(words) > 1 {
		for _, word := range words {
			if len(word) >= shortestWord && !strings.EqualFold(word, "Bearer") {
				r.Add(word)
			}
		}
	}
}
