package awsclient

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

func TestCall_CancellationEndsAndNamesCredentialProcessThatRenews(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	home := isolateEnvironment(t)
	login := connecttest.NewLogin(t, "")
	script := connecttest.WriteFile(t, home, "expired", `[ -e "$0.ran" ] && . `+paste.Quote(login.Script)+`
: >"$0.ran"
echo '{"Version":1,"AccessKeyId":"AKIDOLD","SecretAccessKey":"Zk3vQ8mTx1Wp9rLc2yHd","Expiration":"2020-01-01T00:00:00Z"}'`)
	sharedFile(t, home, "config", "[default]\ncredential_process = "+paste.Command("sh", script))
	account, _ := mustOpenAWS(t, Settings{Region: "eu-west-1", SkipCredentialsValidation: true})

	ctx, cancel := context.WithCancel(t.Context())
	failed := make(chan error, 1)
	go func() {
		_, err := account.SSM("").GetParameter(ctx, &ssm.GetParameterInput{Name: aws.String("/absent")})
		failed <- err
	}()
	wantEnded := login.AwaitPrompt()
	cancel()
	err := <-failed
	call, ok := errors.AsType[*CallError](err)
	if !ok || !strings.Contains(call.Message, connecttest.LoginPrompt) || failure.CauseOf(err) != failure.Cancelled {
		t.Errorf("got %v (%s), want an interruption with the prompt", err, failure.CauseOf(err))
	}
	wantEnded()
}

// A program may leave a browser or an agent in a different process group, which inherits the pipes.
func TestLazy_CancellationNamesCredentialProcessWhoseDetachedChildHoldsStderr(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	home := isolateEnvironment(t)
	var err error
	// A stalled machine can use up the second in which Lazy waits for the error, but not every time.
	for range 3 {
		login := connecttest.NewLogin(t, "")
		script := connecttest.WriteFile(t, home, "detach", "set -m\nsleep 10 &\nset +m\n. "+paste.Quote(login.Script))
		sharedFile(t, home, "config", "[default]\ncredential_process = "+paste.Command("bash", script))
		ctx, cancel := context.WithCancel(t.Context())
		failed := make(chan error, 1)
		go func() {
			_, err := NewLazy(Settings{Region: "eu-west-1"}, setting.Process{Env: os.LookupEnv}).Open(ctx)
			failed <- err
		}()
		login.AwaitPrompt()
		cancel()
		if err = <-failed; err != nil && strings.Contains(err.Error(), connecttest.LoginPrompt) {
			return
		}
	}
	t.Errorf("the error lacks the prompt: %v", err)
}

// waitingProgram is a credential program behind the SDK's cache, which replies once reply is closed.
func waitingProgram(w *processWait, reply <-chan struct{}) aws.CredentialsProvider {
	return aws.NewCredentialsCache(aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
		return w.run(ctx, func(ctx context.Context) (aws.Credentials, error) {
			select {
			case <-reply:
				return aws.Credentials{AccessKeyID: "AKID", SecretAccessKey: "x"}, nil
			case <-ctx.Done():
				return aws.Credentials{}, &credproc.Error{Err: ctx.Err()}
			}
		})
	}))
}

func TestProcessWait_KeepsProgramForRemainingCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w processWait
		reply, results := make(chan struct{}), make(chan error)
		program := waitingProgram(&w, reply)
		first, leave := context.WithCancel(t.Context())
		for _, ctx := range []context.Context{first, t.Context()} {
			go func() {
				_, err := w.retrieve(ctx, program)
				results <- err
			}()
			synctest.Wait()
		}
		leave()
		if err := <-results; !errors.Is(err, context.Canceled) {
			t.Errorf("the caller that left got %v", err)
		}
		close(reply)
		if err := <-results; err != nil {
			t.Errorf("the remaining caller got %v", err)
		}
	})
}

func TestProcessWait_EndsProgramThatStartsAfterLastCallerLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w processWait
		if _, err := waitingProgram(&w, nil).Retrieve(t.Context()); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want a cancelled program", err)
		}
	})
}

// An assume_role block retrieves the program's credentials as a second caller, whose context never ends.
func TestProcessWait_EndsProgramBehindConfiguredRole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w processWait
		program := waitingProgram(&w, nil)
		role := cacheUntilExpiry(aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
			return w.retrieve(ctx, program)
		}))
		ctx, cancel := context.WithTimeout(t.Context(), productionWaits.whole)
		defer cancel()
		_, err := w.retrieve(ctx, role)
		if !errors.As(err, new(*credproc.Error)) || !errors.Is(err, context.DeadlineExceeded) ||
			errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want the program's error with the caller's cause", err)
		}
	})
}
