package awssim_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"
	"pgregory.net/rapid"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
)

// before is the state of the simulated secret before a call.
type before struct {
	exists, scheduled bool
	holders           map[string]string // version ID by stage
	target            bool              // whether MoveToVersionId exists
}

func observe(t rapid.TB, s *service, c call) before {
	t.Helper()
	name := c.Name
	out, err := s.secrets.DescribeSecret(context.Background(),
		&secretsmanager.DescribeSecretInput{SecretId: &name})
	if missing := new(types.ResourceNotFoundException); errors.As(err, &missing) {
		return before{}
	}
	if err != nil {
		t.Fatal(err)
	}
	found := before{exists: true, scheduled: out.DeletedDate != nil, holders: map[string]string{}}
	for id, stages := range out.VersionIdsToStages {
		for _, stage := range stages {
			found.holders[stage] = id
		}
	}
	value := s.run(call{Operation: "GetSecretValue", Name: name, Token: c.To})
	found.target = c.To != "" && value != "ResourceNotFoundException"
	return found
}

func pick[T any](t *rapid.T, name string, of ...T) T { return rapid.SampledFrom(of).Draw(t, name) }

func token(n int) string { return fmt.Sprintf("token-%026d", n) }

func callOf(t *rapid.T, prefix string) call {
	c := call{
		Operation: pick(t, "operation", "GetSecretValue", "GetSecretValue", "DescribeSecret",
			"CreateSecret", "PutSecretValue", "PutSecretValue", "UpdateSecretVersionStage",
			"UpdateSecretVersionStage", "UpdateSecretVersionStage", "DeleteSecret", "RestoreSecret"),
		Name:  prefix + pick(t, "name", "a", "a", "a", "b"),
		Stage: pick(t, "stage", current, current, "BILLET_PENDING", "AWSPREVIOUS"),
	}
	switch c.Operation {
	case "GetSecretValue":
		c.Token = pick(t, "version", "", "", "", token(1), token(2))
	case "CreateSecret":
		c.Value, c.Token = pick(t, "value", "x", "x", "y", ""), token(1)
	case "PutSecretValue":
		n := rapid.IntRange(1, 3).Draw(t, "token")
		c.Value, c.Token = pick(t, "value", fmt.Sprint("value", n), "other"), token(n)
		c.Stage = pick(t, "under", "", "BILLET_PENDING", "BILLET_PENDING", "BILLET_PENDING")
	case "UpdateSecretVersionStage":
		c.From = pick(t, "from", token(1), token(1), token(1), token(2), "", "unknown-version")
		c.To = pick(t, "to", token(2), token(2), token(3), token(1), "")
	case "DeleteSecret":
		c.Days = pick(t, "days", int64(7), 30, 6, 31)
	}
	return c
}

func TestSecretsManager_MatchesMotoExceptKnownDeviations(t *testing.T) {
	moto, run, sent := real(t), 0, map[string]int{}
	rapid.Check(t, func(t *rapid.T) {
		run++
		prefix := fmt.Sprintf("run/%d/", run)
		sim := simulated(awssim.New(awssim.Options{}))
		for _, c := range []call{created, pending}[:rapid.IntRange(0, 2).Draw(t, "begun")] {
			c.Name = prefix + "a"
			if want, got := moto.run(c), sim.run(c); want != got {
				t.Fatalf("%+v\nmoto      %s\nsimulated %s", c, want, got)
			}
		}
		for range rapid.IntRange(6, 20).Draw(t, "calls") {
			c := callOf(t, prefix)
			if isDeviation(c, observe(t, sim, c)) {
				continue
			}
			want, got := moto.run(c), sim.run(c)
			sent[c.Operation]++
			if want != got {
				t.Fatalf("%+v\nmoto      %s\nsimulated %s", c, want, got)
			}
		}
	})
	t.Logf("compared: %v", sent)
}

func TestParameterStore_MatchesMoto(t *testing.T) {
	moto, run := real(t), 0
	rapid.Check(t, func(t *rapid.T) {
		run++
		sim := simulated(awssim.New(awssim.Options{}))
		for range rapid.IntRange(6, 20).Draw(t, "calls") {
			c := call{
				Operation: pick(t, "operation", "GetParameter", "PutParameter", "PutParameter",
					"DeleteParameter", "GetParameterHistory"),
				Name:      fmt.Sprintf("/run/%d/%s", run, pick(t, "name", "a", "a", "b")),
				Value:     pick(t, "value", "x", "y", "z"),
				Overwrite: rapid.Bool().Draw(t, "overwrite"),
				Number:    rapid.IntRange(0, 4).Draw(t, "number"),
			}
			if want, got := moto.run(c), sim.run(c); want != got {
				t.Fatalf("%+v\nmoto      %s\nsimulated %s", c, want, got)
			}
		}
	})
}
