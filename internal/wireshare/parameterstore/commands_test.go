package parameterstore

import (
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
)

func TestOverwrittenError_PrintedCommandOnlyListsVersions(t *testing.T) {
	b := newBench(t)
	name := b.Place + Leaf
	for _, value := range []string{"lost-key", "later-key"} {
		if _, err := b.Direct.PutParameter(t.Context(), &ssm.PutParameterInput{
			Name: &name, Value: &value, Type: types.ParameterTypeSecureString, Overwrite: aws.Bool(true),
		}); err != nil {
			t.Fatal(err)
		}
	}
	lost := &OverwrittenError{Parameter: name, Region: storetest.Region, Ours: 2, Theirs: 1}
	if out := storetest.RunPrinted(t, moto.Shared(t), lost.Error(), "aws "); strings.Contains(out, "-key") {
		t.Error("the command printed the value")
	}
	wantHistory(t, b, []byte("lost-key"), []byte("later-key"))
}
