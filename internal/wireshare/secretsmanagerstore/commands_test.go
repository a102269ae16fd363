package secretsmanagerstore

import (
	"fmt"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
)

func TestScheduledError_PrintedCommandRestoresTheSecret(t *testing.T) {
	b, ctx := newBench(t), t.Context()
	_, err := b.Direct.CreateSecret(ctx,
		&secretsmanager.CreateSecretInput{Name: &b.Place, SecretString: aws.String("document")})
	if err != nil {
		t.Fatal(err)
	}
	_, err = b.Direct.DeleteSecret(ctx, &secretsmanager.DeleteSecretInput{SecretId: &b.Place})
	if err != nil {
		t.Fatal(err)
	}
	_, _, err = b.store().ReadAuthority(ctx)
	storetest.RunPrinted(t, moto.Shared(t), fmt.Sprint(err), "restore-secret")
	if b.current(t) != "document" {
		t.Error("the secret was not restored")
	}
}
