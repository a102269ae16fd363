package awsaccount

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/url"
	"regexp"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	ststypes "github.com/aws/aws-sdk-go-v2/service/sts/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/mask"
)

// shortestCredential is the length, in bytes, of what may be a credential of AWS. Emulators take words,
// such as "test", which messages need; the real ones have 40 characters and more.
const shortestCredential = 16

// accessKeyID is what names a credential, and is no secret.
var accessKeyID = regexp.MustCompile(`^[A-Z0-9]*$`)

// learnSettings makes known the credentials of the configuration and of the environment.
func (o *opening) learnSettings() {
	credentials := []string{o.settings.SecretKey.Reveal(), o.settings.Token.Reveal()}
	for _, variable := range []string{
		"AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY", "AWS_SESSION_TOKEN",
		"AWS_CONTAINER_AUTHORIZATION_TOKEN",
	} {
		credentials = append(credentials, o.env.Get(variable))
	}
	o.learnCredentials(credentials...)
	for _, id := range []string{o.settings.AccessKey, o.env.Get("AWS_ACCESS_KEY_ID"), o.env.Get("AWS_ACCESS_KEY")} {
		if !accessKeyID.MatchString(id) { // a secret in its place
			o.learnCredentials(id)
		}
	}
	for _, name := range []string{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI"} {
		if at, err := url.Parse(o.env.Get(name)); err == nil {
			setting.LearnText(o.known, strings.ReplaceAll(at.Path, "/", " ")+" "+at.RawQuery)
		}
	}
	for _, role := range o.settings.AssumeRole {
		setting.LearnText(o.known, role.ExternalID.Reveal()) // it may be a word
	}
	if web := o.settings.AssumeRoleWithWebIdentity; web != nil {
		o.known.Add(web.Token.Reveal())
	}
	for _, address := range []string{
		o.settings.HTTPProxy, o.settings.HTTPSProxy, o.env.Get("HTTP_PROXY"), o.env.Get("http_proxy"),
		o.env.Get("HTTPS_PROXY"), o.env.Get("https_proxy"),
	} {
		setting.LearnProxy(o.known, address)
	}
}

func (o *opening) learnCredentials(credentials ...string) {
	for _, credential := range credentials {
		if len(credential) >= shortestCredential {
			o.known.Add(credential)
		}
	}
}

// learning makes known every credential that inner gives, now and at each renewal.
func (o *opening) learning(inner aws.CredentialsProvider) aws.CredentialsProvider {
	if inner == nil || aws.IsCredentialsProvider(inner, aws.AnonymousCredentials{}) {
		return inner
	}
	return aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
		found, err := inner.Retrieve(ctx)
		o.learnCredentials(found.SecretAccessKey, found.SessionToken)
		if process, ok := errors.AsType[*ProcessError](err); ok { // its standard error is redacted
			err = &CredentialsError{Problem: process.Error(), cause: err}
		} else if err != nil {
			err = &CredentialsError{Problem: o.known.Clean(err.Error()), cause: err}
		}
		return found, err
	})
}

// learnInput makes known the secrets that a call sends.
func (o *opening) learnInput(parameters any) {
	switch in := parameters.(type) {
	case *sts.AssumeRoleWithWebIdentityInput:
		o.known.Add(aws.ToString(in.WebIdentityToken))
	case *secretsmanager.CreateSecretInput:
		o.learnValue(in.SecretString, in.SecretBinary)
	case *secretsmanager.PutSecretValueInput:
		o.learnValue(in.SecretString, in.SecretBinary)
	case *ssm.PutParameterInput:
		o.learnValue(in.Value, nil)
	}
}

// learnOutput makes known the secrets that an answer brings.
func (o *opening) learnOutput(result any) {
	switch out := result.(type) {
	case *sts.AssumeRoleOutput:
		o.learnSession(out.Credentials)
	case *sts.AssumeRoleWithWebIdentityOutput:
		o.learnSession(out.Credentials)
	case *secretsmanager.GetSecretValueOutput:
		o.learnValue(out.SecretString, out.SecretBinary)
	case *ssm.GetParameterOutput:
		if out.Parameter != nil {
			o.learnValue(out.Parameter.Value, nil)
		}
	}
}

var (
	// encodedKey is what base64 makes of "PRIVATE KEY", whatever stands before it.
	encodedKey = regexp.MustCompile(`UFJJVkFURSBLRV|BSSVZBVEUgS0VZ|QUklWQVRFIEtFW`)
	encoded    = regexp.MustCompile(`[A-Za-z0-9+/=]{20,}`)
	// carried is a file in a document. A fingerprint has 43 of these characters.
	carried = regexp.MustCompile(`[A-Za-z0-9+/=]{44,}`)
)

// learnQuoted makes known a private key that the refusal of a read quotes, before anybody has read it.
func (o *opening) learnQuoted(text string) {
	for _, word := range encoded.FindAllString(text, -1) {
		if encodedKey.MatchString(word) {
			o.known.Add(word)
		}
	}
	if _, rest, plain := strings.Cut(text, "PRIVATE KEY-----"); plain {
		body, _, _ := strings.Cut(rest, "-----")
		o.known.Add(encoded.FindAllString(body, -1)...)
	}
}

func (o *opening) learnSession(found *ststypes.Credentials) {
	if found != nil {
		o.known.Add(aws.ToString(found.SecretAccessKey), aws.ToString(found.SessionToken))
	}
}

func (o *opening) learnValue(text *string, binary []byte) {
	LearnValue(o.known, aws.ToString(text))
	LearnValue(o.known, string(binary))
}

// maxLearned bounds what is learned of one value, in bytes. A mask of a value of the greatest size
// that a store takes would fill the memory.
const maxLearned = 16 << 10

// LearnValue makes known what is private in the value of a secret or parameter. Of a published
// authority that is its keys alone: certificates and fingerprints have to stay readable, since
// messages name them. Of any other text, such as the placeholder of somebody who made the secret
// first, it is what looks like a key.
func LearnValue(known *mask.Mask, value string) {
	if value == "" {
		return
	}
	var document struct{ Files map[string]string }
	// A document with something behind it, which no reader takes, holds the same keys.
	decoder := json.NewDecoder(strings.NewReader(value))
	if decoder.Decode(&document) == nil && len(document.Files) > 0 {
		rest := value[decoder.InputOffset():]
		known.Add(strings.TrimSpace(rest[:min(len(rest), maxLearned)]))
		for name, encoded := range document.Files {
			if strings.HasSuffix(name, ".key") {
				content, err := base64.StdEncoding.DecodeString(encoded)
				known.Add(encoded)
				if err == nil {
					setting.LearnPEM(known, string(content))
				}
			}
		}
		return
	}
	if strings.HasPrefix(strings.TrimSpace(value), "{") && strings.Contains(value, `"files"`) {
		// A document that was cut off or damaged: its files, and not the words that messages use.
		for _, file := range carried.FindAllString(value[:min(len(value), maxLearned)], -1) {
			known.Add(file)
			// What follows a cut does not decode, and what comes before it does.
			content, _ := base64.StdEncoding.DecodeString(file[:len(file)/4*4])
			if strings.Contains(string(content), "PRIVATE KEY") {
				setting.LearnPEM(known, string(content))
			}
		}
		return
	}
	if strings.HasPrefix(value, "-----BEGIN CERTIFICATE-----") &&
		!strings.Contains(value, "PRIVATE KEY") {
		return
	}
	setting.LearnText(known, value[:min(len(value), maxLearned)])
}
