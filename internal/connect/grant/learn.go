package grant

import (
	"os"
	"slices"
	"strings"

	clientauthv1 "k8s.io/client-go/pkg/apis/clientauthentication/v1"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/mask"
)

// learnInput makes known what the program is given that looks like a credential: in exec.env, in its
// arguments and in the inherited variables.
func (p command) learnInput() {
	setting.LearnVariables(p.known, os.Environ())
	kubeconfig.LearnExec(p.known, p.ExecConfig)
	for _, variable := range p.Env {
		setting.LearnRandom(p.known, variable.Value)
	}
	for _, argument := range p.Args {
		setting.LearnRandom(p.known, argument)
	}
}

// learnOutput makes known what the program printed: the credential, or all of it when it is no
// ExecCredential, since nobody knows then which part is the secret.
func (p command) learnOutput(printed []byte) {
	var reply clientauthv1.ExecCredential
	if decodeReply(printed, &reply) == nil && reply.Status != nil && reply.Status.Token+
		reply.Status.ClientKeyData != "" {
		setting.LearnToken(p.known, reply.Status.Token)
		setting.LearnPEM(p.known, reply.Status.ClientKeyData)
		return
	}
	setting.LearnOutput(p.known, printed)
}

// withoutValues takes the values of all its variables out of text. Those without a telling name are
// not known to the mask: they may be names of regions and profiles that other messages need.
func (p command) withoutValues(text string) string {
	values := make([]string, 0, len(p.Env))
	for _, variable := range p.Env {
		if value := variable.Value; len(value) >= shortestValue {
			values = append(values, value)
		}
	}
	// The longest first, or a value within another would leave the rest behind.
	slices.SortFunc(values, func(a, b string) int { return len(b) - len(a) })
	for _, value := range values {
		text = strings.ReplaceAll(text, value, mask.Withheld)
	}
	return text
}

// shortestValue of a variable is looked for, in bytes: "1" and "true" are in every text.
const shortestValue = 6
