package kube

import (
	"os"

	clientauthv1 "k8s.io/client-go/pkg/apis/clientauthentication/v1"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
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
