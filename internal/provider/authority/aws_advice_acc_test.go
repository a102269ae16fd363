//go:build linux

package authority_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
)

func TestAccAWSAdvice_MoveRefusedAfterStaleReadIsRepeated(t *testing.T) {
	t.Parallel()
	s, c, dir := harness.PublishedSecret(t, "publish_rotations = true")
	c.Rotate(dir)
	s.Apply(0)
	c.Retire(dir)
	c.Proxy.Inject(moto.Fault{
		When: func(x *moto.Exchange) bool { return x.Input("MoveToVersionId") != "" },
		Act: func(*moto.Exchange) moto.Response {
			return moto.Refusal(http.StatusBadRequest, "InvalidParameterException",
				"The staging label AWSCURRENT is attached to a different version.")
		},
	})
	wantAdvice(t, []string{errorOf(s.Apply(1))}, []string{awscall.LagAdvice}, "Retrying will not help")
	c.Proxy.Heal()
	s.Apply(0)
	s.Plan(harness.Empty)
}

func TestAccAWSAdvice_DeniedMintFillsSecretOfPrintedCommand(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, storeOnlyIn(c, c.Secret(), ""))
	c.Proxy.Inject(moto.Deny("CreateSecret"))
	denial := errorOf(s.Apply(1))
	c.Proxy.Heal()
	runPasted(t, c.Proxy.URL, harness.Pasted(t, denial, "create-secret"))
	c.Proxy.Inject(moto.Deny("CreateSecret"))
	s.Apply(0)
	s.Plan(harness.Empty)
}

// In each case a healthy resource is pointed at a name that belongs to something else.
func TestAccAWSAdvice_WrongNameIsSuspectedBeforeAnyRepair(t *testing.T) {
	t.Parallel()
	s, c, dir := harness.PublishedSecret(t, "")
	for name, test := range map[string]struct{ kind, create, repair string }{
		"binary": {harness.InSecretsManager,
			"aws secretsmanager create-secret --name %s --secret-binary eA==", "#restore-a-damaged-store"},
		"deleted": {harness.InSecretsManager,
			"aws secretsmanager create-secret --name %s && aws secretsmanager delete-secret --secret-id %[1]s",
			"if the deletion was a mistake"},
		"other-key": {harness.InSecretsManager,
			"aws secretsmanager create-secret --name %s --kms-key-id alias/other", "update-secret"},
		"plain": {harness.InParameterStore,
			"aws ssm put-parameter --type String --value x --name /%s" + parameterstore.Leaf, "Only if the parameter holds"},
	} {
		wrong := c.Name + "-" + name
		runPasted(t, c.Proxy.URL, fmt.Sprintf(test.create, wrong))
		place := c.Secret(`kms_key_id = "alias/own"`)
		if test.kind == harness.InParameterStore {
			place = c.Parameter()
		}
		place.Object = strings.Replace(place.Object, c.Name, wrong, 1)
		s.Configure(c.In(place, dir, ""))
		harness.Wants(t, errorOf(s.Plan(harness.Refused)), awscall.CheckLocation, test.repair)
	}
	s.Configure(c.In(c.Secret(), dir, ""))
	s.Plan(harness.Empty)
}
