package awsclient

import (
	"context"
	"errors"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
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
	cancelAtPrompt(t, account, login)
}

// cancelAtPrompt cancels a call whose renewal waits for the login. The error must show the prompt, and
// the program must end.
func cancelAtPrompt(t *testing.T, account *Account, login *connecttest.Login) {
	t.Helper()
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

// The SDK's cache of the inner role takes the program's kill for a failed refresh, and would go on
// signing with expired keys for minutes.
func TestCall_RenewsChainedProfileRolesAfterCancelledRenewal(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	home, proxy := isolateEnvironment(t), awsProxy(t)
	login := connecttest.NewLogin(t, "")
	script := connecttest.WriteFile(t, home, "source", `[ -e "$0.waits" ] && rm "$0.waits" && . `+paste.Quote(login.Script)+`
echo '{"Version":1,"AccessKeyId":"AKIDSOURCE","SecretAccessKey":"Zk3vQ8mTx1Wp9rLc2yHd","Expiration":"2020-01-01T00:00:00Z"}'`)
	const role = "role_arn = arn:aws:iam::123456789012:role/r\nsource_profile = "
	sharedFile(t, home, "config", "[default]\n"+role+"inner\n[profile inner]\n"+role+"source\n"+
		"[profile source]\ncredential_process = "+paste.Command("sh", script))
	// The SDK would take a reply that has already expired for a failed refresh too.
	expiry := time.Now().Add(time.Second)
	var expired atomic.Bool
	proxy.Inject(moto.Fault{Operation: "AssumeRole", Act: func(x *moto.Exchange) moto.Response {
		switch {
		case !expired.Load():
			return expiringRoleResponse("AKIDEXPIRED", expiry)
		case strings.Contains(x.Header.Get("Authorization"), "AKIDEXPIRED"):
			return stsRefusal(http.StatusForbidden, "ExpiredToken", "the security token is expired")
		}
		return roleResponse("AssumeRole", "AKIDRENEWED")
	}})
	account, _ := mustOpenAWS(t, Settings{Region: "eu-west-1", SkipCredentialsValidation: true,
		Endpoints: static(proxy.URL).Endpoints})
	<-time.After(time.Until(expiry))
	expired.Store(true)

	connecttest.WriteFile(t, home, "source.waits", "")
	cancelAtPrompt(t, account, login)

	// A call that arrives while the program is being killed shares that renewal's error.
	err := getParameter(t, account)
	if errors.As(err, new(*credproc.Error)) {
		err = getParameter(t, account)
	}
	if !hasErrorCode(err, "ParameterNotFound") {
		t.Errorf("got %v, want the store's answer", err)
	}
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
