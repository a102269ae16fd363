package kube

import (
	"os"
	"slices"
	"strings"

	clientauthv1 "k8s.io/client-go/pkg/apis/clientauthentication/v1"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// registerInput makes known what the program is given that looks like a credential: in exec.env, in its
// arguments and in the inherited variables.
func (p execPlugin) registerInput() {
	p.redactor.AddVariables(os.Environ())
	kubeconfig.RegisterExec(p.redactor, p.ExecConfig)
	for _, variable := range p.Env {
		p.redactor.AddRandom(variable.Value)
	}
	for _, argument := range p.Args {
		p.redactor.AddRandom(argument)
	}
}

// registerOutput makes known what the program printed: the credential, or all of it when it is no
// ExecCredential, since nobody knows then which part is the secret.
func (p execPlugin) registerOutput(printed []byte) {
	var reply clientauthv1.ExecCredential
	if decodeReply(printed, &reply) == nil && reply.Status != nil && reply.Status.Token+
		reply.Status.ClientKeyData != "" {
		p.redactor.AddToken(reply.Status.Token)
		p.redactor.AddPEM(reply.Status.ClientKeyData)
		return
	}
	p.redactor.AddOutput(printed)
}

// withoutValues takes the values of all its variables out of text. Those without a telling name are
// not known to the mask: they may be names of regions and profiles that other messages need.
func (p execPlugin) withoutValues(text string) string {
	values := make([]string, 0, len(p.Env))
	for _, variable := range p.Env {
		if value := variable.Value; len(value) >= shortestValue {
			values = append(values, value)
		}
	}
	// The longest first, or a value within another would leave the rest behind.
	slices.SortFunc(values, func(a, b string) int { return len(b) - len(a) })
	for _, value := range values {
		text = strings.ReplaceAll(text, value, redact.Placeholder)
	}
	return text
}

// shortestValue of a variable is looked for, in bytes: "1" and "true" are in every text.
const shortestValue = 6
