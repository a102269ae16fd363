package parameterstore

import (
	"errors"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/storetest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

func TestStore_SendsExpectedRequests(t *testing.T) {
	b := newBench(t)
	store := b.store()
	if _, version, err := store.ReadAuthority(t.Context()); version != "" ||
		!errors.Is(err, wireshare.ErrNoAuthority) {
		t.Errorf("absent: %q, %v", version, err)
	}
	storetest.WantCalls(t, b.Proxy, "GetParameter")
	b.Proxy.Forget()
	if err := store.SwapAuthority(t.Context(), document("A"), ""); err != nil {
		t.Fatal(err)
	}
	storetest.WantCalls(t, b.Proxy, "PutParameter", "GetParameter")
	b.Proxy.Forget()
	body, read, err := store.ReadAuthority(t.Context())
	if err != nil || string(body) != string(document("A")) {
		t.Errorf("read: %v", err)
	}
	storetest.WantCalls(t, b.Proxy, "GetParameter")
	b.Proxy.Forget()
	if err := store.SwapAuthority(t.Context(), document("B"), read); err != nil {
		t.Fatal(err)
	}
	storetest.WantCalls(t, b.Proxy, "DescribeParameters", "GetParameter", "PutParameter", "GetParameter", "GetParameter")
	wantHistory(t, b, document("A"), document("B"))
}

// The name and the type are those that billet expects, and the tier is always Intelligent-Tiering.
func TestSwapAuthority_UsesBilletsParameterNameAndType(t *testing.T) {
	for _, key := range []string{"", "alias/billet"} {
		b := newBench(t)
		store := b.store(func(c *Config) { c.KMSKeyID = key })
		puts := 0
		b.Proxy.Inject(moto.Fault{Operation: "PutParameter",
			Act: func(x *moto.Exchange) moto.Response {
				puts++
				overwrite := strings.Contains(string(x.Request), `"Overwrite":true`)
				if x.Input("Tier") != "Intelligent-Tiering" || x.Input("Type") != "SecureString" ||
					x.Input("KeyId") != key || overwrite != (puts > 1) ||
					x.Input("Name") != b.Place+"/node-wire-authority" {
					t.Errorf("put %d: tier %s, type %s, key %s, overwrite %v", puts,
						x.Input("Tier"), x.Input("Type"), x.Input("KeyId"), overwrite)
				}
				return x.Forward()
			}})
		publish(t, store, document("A"))
		publish(t, store, document("B"))
		if puts != 2 {
			t.Errorf("%d puts", puts)
		}
	}
}

func TestReadAuthority_RefusesResponseForOtherParameter(t *testing.T) {
	for _, body := range []string{`{}`, `{"Parameter":{}}`,
		`{"Parameter":{"Name":"/other","Type":"SecureString","Value":"x","Version":1}}`} {
		b := newBench(t)
		b.Proxy.Inject(moto.Fault{Act: func(*moto.Exchange) moto.Response {
			return moto.Response{Status: 200, Body: []byte(body)}
		}})
		if _, _, err := b.store().ReadAuthority(t.Context()); err == nil || !strings.Contains(err.Error(), "does not describe this parameter") ||
			errors.Is(err, wireshare.ErrNoAuthority) {
			t.Errorf("%s: %v", body, err)
		}
	}
}

func TestSwapAuthority_DoesNotOverwriteConcurrentlyCreatedParameter(t *testing.T) {
	for _, test := range []struct {
		name    string
		arrange func(*testing.T, *bench)
		check   func(error) bool
		history []byte
	}{
		{"with the same bytes", func(t *testing.T, b *bench) {
			publish(t, b.other(), document("A"))
		}, func(err error) bool { return err == nil }, document("A")},
		{"with another document", func(t *testing.T, b *bench) {
			publish(t, b.other(), document("W"))
		}, func(err error) bool { return errors.Is(err, wireshare.ErrChanged) }, document("W")},
		{"as plain text", func(t *testing.T, b *bench) {
			plainParameter(t, b, "plain")
		}, func(err error) bool {
			var plain *TypeError
			return errors.Is(err, wireshare.ErrChanged) && errors.As(err, &plain)
		}, []byte("plain")},
	} {
		t.Run(test.name, func(t *testing.T) {
			b := newBench(t)
			test.arrange(t, b)
			err := b.store().SwapAuthority(t.Context(), document("A"), "")
			if !test.check(err) {
				t.Errorf("got %v", err)
			}
			wantHistory(t, b, test.history)
		})
	}
}

func TestStore_RefusesUnencryptedParameter(t *testing.T) {
	b := newBench(t)
	plainParameter(t, b, string(document("A")))
	store := b.store()
	var plain *TypeError
	if _, _, err := store.ReadAuthority(t.Context()); !errors.As(err, &plain) {
		t.Errorf("read: %v", err)
	}
	if err := storetest.Overwrite(t, store, document("B")); !errors.As(err, &plain) {
		t.Errorf("publish: %v", err)
	}
	wantHistory(t, b, document("A"))
}

func TestSwapAuthority_WritesNothingForOutdatedVersion(t *testing.T) {
	b := newBench(t)
	store := b.store()
	old := publish(t, store, document("A"))
	publish(t, store, document("B"))
	for _, read := range []wireshare.Version{old, "", "7@7"} {
		if err := store.SwapAuthority(t.Context(), document("C"), read); !errors.Is(err,
			wireshare.ErrChanged) {
			t.Errorf("from %q: %v", read, err)
		}
	}
	wantHistory(t, b, document("A"), document("B"))
}

// A recreated parameter reuses the old version number.
func TestSwapAuthority_DetectsRecreatedParameter(t *testing.T) {
	b := newBench(t)
	store := b.store()
	old := publish(t, store, document("A"))
	if err := errorOf(store.Delete(t.Context(), old)); err != nil {
		t.Fatal(err)
	}
	if err := store.SwapAuthority(t.Context(), document("B"), old); !errors.Is(err,
		wireshare.ErrChanged) {
		t.Errorf("while gone: %v", err)
	}
	again := publish(t, b.other(), document("W"))
	if old == again || !strings.HasPrefix(string(again), "1@") {
		t.Errorf("versions %q and %q", old, again)
	}
	if err := store.SwapAuthority(t.Context(), document("B"), old); !errors.Is(err,
		wireshare.ErrChanged) {
		t.Errorf("after: %v", err)
	}
	wantHistory(t, b, document("W"))
}

// The service has no conditional overwrite, so a writer between the read and the write is
// overwritten. The error names both versions.
func TestSwapAuthority_ReportsOverwrittenConcurrentWriter(t *testing.T) {
	b := newBench(t)
	store := b.store()
	read := publish(t, store, document("A"))
	b.Proxy.Inject(moto.Before("PutParameter", func() {
		publish(t, b.other(), document("W"))
	}))
	err := store.SwapAuthority(t.Context(), document("B"), read)
	var overwritten *OverwrittenError
	if errors.Is(err, wireshare.ErrChanged) || !errors.As(err, &overwritten) ||
		overwritten.Theirs != 2 || overwritten.Ours != 3 {
		t.Errorf("got %v", err)
	}
	wantHistory(t, b, document("A"), document("W"), document("B"))
}

// A failed write is not retried if another writer has published in the meantime.
func TestSwapAuthority_DoesNotRetryAfterAnotherWriterPublished(t *testing.T) {
	b := newBench(t)
	store := b.store()
	read := publish(t, store, document("A"))
	b.Proxy.Inject(moto.Fault{Operation: "PutParameter", Times: 1,
		Act: func(*moto.Exchange) moto.Response {
			publish(t, b.other(), document("W"))
			return moto.Refusal(503, "ServiceUnavailable", "Service is unavailable")
		}})
	err := store.SwapAuthority(t.Context(), document("B"), read)
	var overwritten *OverwrittenError
	if !errors.Is(err, wireshare.ErrChanged) || errors.As(err, &overwritten) {
		t.Errorf("got %v", err)
	}
	wantHistory(t, b, document("A"), document("W"))
}

func TestSwapAuthority_ReportsConcurrentDeletionOrWrite(t *testing.T) {
	for name, one := range map[string]struct {
		meanwhile func(*bench, wireshare.Version) moto.Fault
		left      [][]byte
	}{
		"a deletion right before": {func(b *bench, read wireshare.Version) moto.Fault {
			return moto.Before("PutParameter", func() {
				if err := errorOf(b.other().Delete(t.Context(), read)); err != nil {
					t.Error(err)
				}
			})
		}, [][]byte{document("B")}},
		"a deletion right before, and a writer": {func(b *bench, read wireshare.Version) moto.Fault {
			return moto.Before("PutParameter", func() {
				if err := errorOf(b.other().Delete(t.Context(), read)); err != nil {
					t.Error(err)
				}
				publish(t, b.other(), document("W"))
			})
		}, [][]byte{document("W"), document("B")}},
		"a writer right after": {func(b *bench, _ wireshare.Version) moto.Fault {
			return moto.After("PutParameter", func() { publish(t, b.other(), document("W")) })
		}, [][]byte{document("A"), document("B"), document("W")}},
	} {
		b := newBench(t)
		store := b.store()
		read := publish(t, store, document("A"))
		b.Proxy.Inject(one.meanwhile(b, read))
		err := store.SwapAuthority(t.Context(), document("B"), read)
		if !errors.Is(err, wireshare.ErrOverwritten) {
			t.Errorf("%s: got %v", name, err)
		}
		wantHistory(t, b, one.left...)
	}
}

// Neither a create nor an overwrite stores a second version, however often the response is lost.
func TestSwapAuthority_SucceedsDespiteLostResponses(t *testing.T) {
	for _, first := range []bool{true, false} {
		for _, operation := range []string{"PutParameter", "GetParameter"} {
			for _, times := range []int{1, 3} {
				b := newBench(t)
				store := b.store()
				read, want := wireshare.Version(""), [][]byte{document("B")}
				if !first {
					read = publish(t, store, document("A"))
					want = [][]byte{document("A"), document("B")}
				}
				b.Proxy.Inject(moto.LoseResponse(operation, times))
				if err := store.SwapAuthority(t.Context(), document("B"), read); err != nil {
					t.Errorf("first %v, %s: %v", first, operation, err)
				}
				wantHistory(t, b, want...)
			}
		}
	}
}

// The write's response is lost and the read-back is stale, so the document is written twice. The
// publish succeeds, because the intervening version is its own.
func TestSwapAuthority_AcceptsItsOwnDuplicateVersion(t *testing.T) {
	b := newBench(t)
	store := b.store()
	read := publish(t, store, document("A"))
	stale := moto.StaleRead("GetParameter", 1)
	stale.Skip = 1
	b.Proxy.Inject(moto.LoseResponse("PutParameter", 1), stale)
	if err := store.SwapAuthority(t.Context(), document("B"), read); err != nil {
		t.Error(err)
	}
	wantHistory(t, b, document("A"), document("B"), document("B"))
}

func TestSwapAuthority_RetriesTransientFailures(t *testing.T) {
	for _, fault := range []moto.Fault{
		moto.Throttle("PutParameter", 3), moto.TooManyUpdates(3),
		moto.ThrottleAfter("PutParameter", 3, "0"), moto.Unavailable("PutParameter", 3),
		moto.LoseRequest("PutParameter", 3), moto.Throttle("GetParameter", 3),
	} {
		for _, first := range []bool{true, false} {
			b := newBench(t)
			store := b.store()
			read, want := wireshare.Version(""), 1
			if !first {
				read, want = publish(t, store, document("A")), 2
			}
			b.Proxy.Inject(fault)
			if err := store.SwapAuthority(t.Context(), document("B"), read); err != nil {
				t.Errorf("first %v: %v", first, err)
			}
			if got := len(b.history(t)); got != want {
				t.Errorf("first %v: %d versions", first, got)
			}
		}
	}
}

func TestSwapAuthority_KeepsValueOnFailure(t *testing.T) {
	for _, test := range []struct {
		fault moto.Fault
		cause failure.Cause
	}{
		{moto.Throttle("PutParameter", 0), failure.Busy},
		{moto.TooManyUpdates(0), failure.Busy},
		{moto.Unavailable("PutParameter", 0), failure.Failing},
		{moto.LoseRequest("PutParameter", 0), failure.Unreachable},
		{moto.Deny("PutParameter"), failure.Unauthorised},
		{moto.DenyKMS("PutParameter"), failure.Unauthorised},
	} {
		for _, first := range []bool{true, false} {
			b := newBench(t)
			store := b.store()
			read, want := wireshare.Version(""), 0
			if !first {
				read, want = publish(t, store, document("A")), 1
			}
			b.Proxy.Forget()
			b.Proxy.Inject(test.fault)
			err := store.SwapAuthority(t.Context(), document("B"), read)
			var failed *awscall.Error
			if !errors.As(err, &failed) || failed.Call != "PutParameter" ||
				failure.CauseOf(err) != test.cause {
				t.Errorf("first %v: %v", first, err)
				continue
			}
			if test.cause == failure.Busy && failed.Attempts != 6 {
				t.Errorf("%d attempts in the error", failed.Attempts)
			}
			if len(b.history(t)) != want || b.Proxy.Count("PutParameter") > 6 {
				t.Errorf("first %v: %d puts", first, b.Proxy.Count("PutParameter"))
			}
		}
	}
}

func TestSwapAuthority_FailsIfReadBackFails(t *testing.T) {
	for _, first := range []bool{true, false} {
		b := newBench(t)
		store := b.store()
		read := wireshare.Version("")
		denied := moto.Deny("GetParameter")
		if !first {
			read = publish(t, store, document("A"))
			denied.Skip = 1
		}
		b.Proxy.Inject(moto.LoseResponse("PutParameter", 0), denied)
		err := store.SwapAuthority(t.Context(), document("B"), read)
		if err == nil || errors.Is(err, wireshare.ErrChanged) ||
			!strings.Contains(err.Error(), "PutParameter") ||
			!strings.Contains(err.Error(), "GetParameter") {
			t.Errorf("got %v", err)
		}
	}
}

// billet reads the parameter with decryption.
func TestSwapAuthority_StoresDecryptableSecureString(t *testing.T) {
	b := newBench(t)
	publish(t, b.store(), document("A"))
	name, decrypt := b.Place+"/node-wire-authority", true
	output, err := b.Direct.GetParameter(t.Context(),
		&ssm.GetParameterInput{Name: &name, WithDecryption: &decrypt})
	if err != nil || aws.ToString(output.Parameter.Value) != string(document("A")) ||
		output.Parameter.Type != types.ParameterTypeSecureString {
		t.Errorf("got %v", err)
	}
}
