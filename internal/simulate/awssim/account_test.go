package awssim_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

func secretStore(a *awssim.Account) *secretsmanagerstore.Store {
	return secretsmanagerstore.New(simulated(a).secrets,
		secretsmanagerstore.Config{SecretID: "billet/ca", Region: region})
}

// increment reads a number and swaps in the next number. It reports whether the swap succeeded.
func increment(ctx context.Context, t *testing.T, store wireshare.Store) bool {
	t.Helper()
	body, version, err := store.ReadAuthority(ctx)
	if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
		t.Errorf("read: %v", err)
		return false
	}
	number, _ := strconv.Atoi(string(body))
	err = store.SwapAuthority(ctx, []byte(strconv.Itoa(number+1)), version)
	if err != nil && !errors.Is(err, wireshare.ErrChanged) {
		t.Errorf("swap: %v", err)
	}
	return err == nil
}

// Of the writers that try to replace one version, only one may succeed. By design, two writers that
// send identical documents can both succeed, because they produce the same new version. The test
// therefore gives each write a different document, so that a second success is always a bug.
func TestSwapAuthority_HasOneWinnerEvenWithStaleReads(t *testing.T) {
	for _, lag := range []awssim.Lag{{}, {Reads: 3, For: 2 * time.Second}} {
		t.Run(fmt.Sprint(lag.Reads), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				account := awssim.New(awssim.Options{})
				account.Lag(func(awssim.Write) awssim.Lag { return lag })
				var won sync.Map
				var group sync.WaitGroup
				for writer := range 4 {
					group.Go(func() {
						store := secretStore(account)
						for round := range 5 {
							body := []byte(fmt.Sprintf("%d/%d", writer, round))
							_, version, err := store.ReadAuthority(t.Context())
							if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
								t.Errorf("read: %v", err)
								return
							}
							if store.SwapAuthority(t.Context(), body, version) == nil {
								if before, taken := won.LoadOrStore(version, string(body)); taken {
									t.Errorf("%v was replaced by %v and by %s", version, before, body)
								}
							}
						}
					})
				}
				group.Wait()
				winners := 0
				won.Range(func(any, any) bool { winners++; return true })
				if winners < 3 {
					t.Errorf("%d winners of 20: this shows nothing", winners)
				}
			})
		})
	}
}

func TestAccount_SupportsBothStores(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		account := awssim.New(awssim.Options{})
		account.Lag(func(awssim.Write) awssim.Lag { return awssim.Lag{Reads: 2, For: time.Second} })
		stores := map[string]wireshare.Store{
			awssim.SecretsManager: secretStore(account),
			awssim.SSM: parameterstore.New(simulated(account).parameters,
				parameterstore.Config{Prefix: "/billet/ca", Region: region}),
		}
		places := map[string]string{
			awssim.SecretsManager: "billet/ca", awssim.SSM: "/billet/ca/node-wire-authority",
		}
		for service, store := range stores {
			for n := range 5 {
				if !increment(t.Context(), t, store) {
					t.Errorf("%s: round %d", service, n)
				}
				if got, _ := account.Value(service, region, places[service]); got != strconv.Itoa(n+1) {
					t.Errorf("%s: %q after round %d", service, got, n)
				}
			}
		}
	})
}

func TestLag_ReturnsPreviousValueUntilLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		account := awssim.New(awssim.Options{})
		s := simulated(account)
		s.run(call{Operation: "PutParameter", Name: "/a", Value: "one"})
		account.Lag(func(awssim.Write) awssim.Lag { return awssim.Lag{Reads: 2, For: time.Minute} })
		read := func() string { return s.run(call{Operation: "GetParameter", Name: "/a"}) }
		s.run(call{Operation: "PutParameter", Name: "/a", Value: "two", Overwrite: true})
		for i, want := range []string{"one", "one", "two"} {
			if got := read(); !strings.Contains(got, want) {
				t.Errorf("read %d: %s, want %s", i+1, got, want)
			}
		}
		s.run(call{Operation: "PutParameter", Name: "/a", Value: "three", Overwrite: true})
		time.Sleep(time.Minute)
		if got := read(); !strings.Contains(got, "three") {
			t.Errorf("after a minute: %s", got)
		}
	})
}

func TestAccount_RejectsCallsOnSecretScheduledForDeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		account := awssim.New(awssim.Options{})
		s := simulated(account)
		for _, one := range []struct {
			call call
			want string
		}{
			{created, "a " + token(1)},
			{call{Operation: "DeleteSecret", Days: 7}, "done"},
			{call{Operation: "GetSecretValue", Stage: current}, "InvalidRequestException"},
			{call{Operation: "CreateSecret", Value: "x", Token: token(1)}, "InvalidRequestException"},
			{pending, "InvalidRequestException"},
			{stage(current, token(1), token(1)), "InvalidRequestException"},
			{call{Operation: "DeleteSecret", Days: 7}, "done"},
			{call{Operation: "DescribeSecret"}, "a[" + token(1) + "[AWSCURRENT]] true"},
			{call{Operation: "RestoreSecret"}, "done"},
			{call{Operation: "DeleteSecret", Days: 7}, "done"},
		} {
			one.call.Name = "a"
			if got := s.run(one.call); got != one.want {
				t.Errorf("%+v: %s, want %s", one.call, got, one.want)
			}
		}
		time.Sleep(8 * 24 * time.Hour)
		if got := s.run(call{Operation: "DescribeSecret", Name: "a"}); got != "ResourceNotFoundException" {
			t.Errorf("after its time: %s", got)
		}
	})
}

func TestUpdateSecretVersionStage_RequiresVersionThatHasTheStage(t *testing.T) {
	s := simulated(awssim.New(awssim.Options{}))
	for _, one := range []struct {
		call call
		want string
	}{
		{created, "a " + token(1)},
		{pending, token(2) + "[BILLET_PENDING]"},
		{stage(current, "", token(2)), "InvalidParameterException"},
		{stage(current, token(2), token(2)), "InvalidParameterException"},
		{stage("BILLET_PENDING", "", token(1)), "InvalidParameterException"},
		{stage(current, token(1), ""), "InvalidParameterException"},
		{stage(current, token(1), token(3)), "InvalidParameterException"},
		{call{Operation: "DescribeSecret"}, "a[" + token(1) + "[AWSCURRENT] " + token(2) +
			"[BILLET_PENDING]] false"},
		{stage(current, token(1), token(2)), "done"},
		{stage("BILLET_PENDING", token(2), ""), "done"},
		{call{Operation: "DescribeSecret"}, "a[" + token(1) + "[AWSPREVIOUS] " + token(2) +
			"[AWSCURRENT]] false"},
		{stage(current, token(1), token(2)), "InvalidParameterException"},
	} {
		one.call.Name = "a"
		if got := s.run(one.call); got != one.want {
			t.Errorf("%+v: %s, want %s", one.call, got, one.want)
		}
	}
}

func TestReplicate_ReplicaIsReadOnlyAndNamesPrimaryRegion(t *testing.T) {
	account := awssim.New(awssim.Options{})
	s := simulated(account)
	created := created
	created.Name = "a"
	s.run(created)
	if err := account.Replicate("a", region, "us-east-1"); err != nil {
		t.Fatal(err)
	}
	replica := secretsmanagerstore.New(secretsmanager.New(secretsmanager.Options{
		Region: "us-east-1", BaseEndpoint: aws.String("http://sim"),
		Credentials: credentials.NewStaticCredentialsProvider("AKIDEXAMPLE", "secret", ""),
		HTTPClient:  &http.Client{Transport: network.Direct(account)},
	}), secretsmanagerstore.Config{SecretID: "a", Region: "us-east-1"})
	body, version, err := replica.ReadAuthority(t.Context())
	if err != nil || string(body) != "x" {
		t.Fatalf("%q, %v", body, err)
	}
	var refused *secretsmanagerstore.ReplicaError
	if err := replica.SwapAuthority(t.Context(), []byte("y"), version); !errors.As(err, &refused) ||
		refused.PrimaryRegion != region {
		t.Errorf("published: %v", err)
	}
	if got := s.run(call{Operation: "DeleteSecret", Name: "a", Days: 7}); got != "InvalidRequestException" {
		t.Errorf("a primary with a replica: %s", got)
	}
	if n := len(account.Writes()); n != 1 {
		t.Errorf("%d writes", n)
	}
}

func TestPutParameter_EnforcesSizeAndHistoryLimits(t *testing.T) {
	s := simulated(awssim.New(awssim.Options{}))
	put := func(value string) string {
		return s.run(call{Operation: "PutParameter", Name: "/a", Value: value, Overwrite: true})
	}
	for i, one := range []struct{ value, want string }{
		{strings.Repeat("x", 4096), "1"}, {strings.Repeat("x", 8192), "2"},
		{strings.Repeat("x", 8193), "ValidationException"}, {"short", "3"},
	} {
		if got := put(one.value); got != one.want {
			t.Errorf("%d: %s, want %s", i, got, one.want)
		}
	}
	for range 100 {
		put("more")
	}
	if got := s.run(call{Operation: "GetParameter", Name: "/a", Number: 3}); got != "ParameterVersionNotFound" {
		t.Errorf("the third of 103 versions: %s", got)
	}
	if got := s.run(call{Operation: "GetParameter", Name: "/a", Number: 4}); !strings.Contains(got, "more") {
		t.Errorf("the fourth of 103 versions: %s", got)
	}
}

func TestRefuse_ReturnsErrorCodeToClient(t *testing.T) {
	account := awssim.New(awssim.Options{})
	s := simulated(account)
	for want, decide := range map[string]func(awssim.Call) *awssim.Refusal{
		"AccessDeniedException":       awssim.Denied,
		"UnrecognizedClientException": func(awssim.Call) *awssim.Refusal { return awssim.InvalidToken() },
	} {
		account.Refuse(func(c awssim.Call) *awssim.Refusal {
			if c.AccessKey != "AKIDEXAMPLE" || c.Region != region {
				t.Errorf("%+v", c)
			}
			return decide(c)
		})
		for _, operation := range []string{"GetSecretValue", "GetParameter"} {
			if got := s.run(call{Operation: operation, Name: "/a"}); got != want {
				t.Errorf("%s: %s, want %s", operation, got, want)
			}
		}
	}
}

func TestGetCallerIdentity_ReturnsAccountOrInjectedError(t *testing.T) {
	account := awssim.New(awssim.Options{})
	client := sts.New(sts.Options{
		Region: region, BaseEndpoint: aws.String("http://sim"),
		Credentials: credentials.NewStaticCredentialsProvider("AKIDEXAMPLE", "secret", ""),
		HTTPClient:  &http.Client{Transport: network.Direct(account)},
	})
	out, err := client.GetCallerIdentity(t.Context(), &sts.GetCallerIdentityInput{})
	if err != nil || aws.ToString(out.Account) != awssim.AccountID {
		t.Fatalf("%+v, %v", out, err)
	}
	account.Refuse(func(awssim.Call) *awssim.Refusal { return awssim.InvalidToken() })
	if _, err := client.GetCallerIdentity(t.Context(), nil); code(err) != "UnrecognizedClientException" {
		t.Errorf("got %v", err)
	}
}

func BenchmarkAccount_Publish(b *testing.B) {
	for b.Loop() {
		store := secretStore(awssim.New(awssim.Options{}))
		if err := store.SwapAuthority(b.Context(), []byte("x"), ""); err != nil {
			b.Fatal(err)
		}
	}
}
