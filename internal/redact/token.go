package redact

import (
	"strings"
)

// AddToken adds a bearer token. What stands before a colon is its name: that of Rancher has the words
// "kubeconfig" and "user" in it, and the ids of user and cluster.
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
