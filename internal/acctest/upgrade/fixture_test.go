package upgrade_test

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	secrettypes "github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	ssmtypes "github.com/aws/aws-sdk-go-v2/service/ssm/types"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	upgradeFixtures = "testdata"

	memberlistFixture  = "memberlist"
	refreshFixture     = "memberlist_refresh"
	authorityFixture   = "authority"
	settingsFixture    = "authority_settings"
	unreadFixture      = "authority_refresh"
	unchangedFixture   = "authority_unchanged"
	overwrittenFixture = "authority_overwritten"
	dirMissingFixture  = "authority_dir_missing"

	// recordedDefaultTags is the provider argument of every fixture that has store settings.
	recordedDefaultTags = `default_tags = { stage = "prod" }`
)

// identityInState matches the resource identity, which Terraform stores since version 1.12. A refresh
// adds a missing identity, and -refresh-only -detailed-exitcode counts that as a change.
var identityInState = regexp.MustCompile(`(?s)"identity": \{.*?\},\s*`)

func failOn(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// upgradeFixture is what a release wrote; see README.md. HostFiles is keyed by path and
// the other maps by resource name.
type upgradeFixture struct {
	release, config, state string

	Secrets           map[string]*corev1.Secret `json:"secrets,omitempty"`
	HostFiles         map[string]fixtureFile    `json:"host_files,omitempty"`
	Documents         map[string]string         `json:"documents,omitempty"`
	ReplacedDocuments map[string]string         `json:"replaced_documents,omitempty"`
	Settings          map[string]storeSettings  `json:"settings,omitempty"`
}

// storeSettings are the settings of a secret or parameter as AWS reports them.
type storeSettings struct {
	KMSKeyID    *string           `json:"kms_key_id,omitempty"`
	Description *string           `json:"description,omitempty"`
	Tags        map[string]string `json:"tags,omitempty"`
}

func (s storeSettings) String() string {
	return fmt.Sprintf("%s,%s,%v", aws.ToString(s.KMSKeyID), aws.ToString(s.Description), s.Tags)
}

type fixtureFile struct {
	Mode    fs.FileMode `json:"mode"`
	Content string      `json:"content"`
}

func loadUpgradeFixture(t *testing.T, release, resource string) upgradeFixture {
	t.Helper()
	read := func(name string) []byte {
		content, err := os.ReadFile(filepath.Join(upgradeFixtures, release, resource, name))
		failOn(t, err)
		return content
	}
	fixture := upgradeFixture{release: release, config: string(read("main.tf")), state: string(read("state.json"))}
	failOn(t, json.Unmarshal(read("objects.json"), &fixture))
	return fixture
}

// placeholders maps each placeholder of a fixture to its value in this test.
type placeholders map[string]string

func (p placeholders) expand(text string) string {
	for placeholder, value := range p {
		text = strings.ReplaceAll(text, placeholder, value)
	}
	return text
}

// session starts from the fixture's state, with private state encoded as Terraform stores it.
func (p placeholders) session(t *testing.T, provider string, f upgradeFixture) *harness.Session {
	t.Helper()
	s := harness.NewSession(t, provider+p.expand(f.config))
	s.Write("terraform.tfstate", replacePrivateState(p.expand(f.state), func(decoded []byte) string {
		var values map[string]json.RawMessage
		failOn(t, json.Unmarshal(decoded, &values))
		private := map[string][]byte{}
		for key, value := range values {
			private[key] = value
		}
		encoded, err := json.Marshal(private)
		failOn(t, err)
		return `"` + base64.StdEncoding.EncodeToString(encoded) + `"`
	}))
	return s
}

// replacePrivateState edits the text, so that the rest of the state stays as Terraform wrote it.
func replacePrivateState(state string, replace func(value []byte) string) string {
	const key = `"private": `
	return regexp.MustCompile(key+`.*["}]`).ReplaceAllStringFunc(state, func(match string) string {
		return key + replace([]byte(match[len(key):]))
	})
}

type upgradeAttributes struct {
	PrimaryKey        string `json:"primary_key_fingerprint"`
	Fingerprint       string `json:"fingerprint"`
	PublishedPrevious string `json:"published_previous_fingerprint"`
	Consent           string `json:"allow_replacing_published"`
}

func upgradeResources(t *testing.T, state string) map[string]upgradeAttributes {
	t.Helper()
	var parsed struct {
		Resources []struct {
			Name      string
			Instances []struct{ Attributes upgradeAttributes }
		}
	}
	failOn(t, json.Unmarshal([]byte(state), &parsed))
	byName := map[string]upgradeAttributes{}
	for _, resource := range parsed.Resources {
		byName[resource.Name] = resource.Instances[0].Attributes
	}
	return byName
}

func acceptedFingerprints(t *testing.T, state string) map[string]string {
	t.Helper()
	byName := map[string]string{}
	for name, attributes := range upgradeResources(t, state) {
		byName[name] = cmp.Or(attributes.PrimaryKey, attributes.Fingerprint)
	}
	return byName
}

// upgradeCluster is a namespace in which each Secret is named after its resource.
type upgradeCluster struct {
	*harness.Environment
	placeholders

	t        *testing.T
	provider string
	client   kubeclient.Secrets
}

func newUpgradeCluster(t *testing.T) upgradeCluster {
	t.Helper()
	w := harness.NewEnvironment(t)
	server, err := url.Parse(w.Cluster.Config.Host)
	failOn(t, err)
	c := upgradeCluster{
		Environment: w, t: t, client: w.Cluster.Admin.Secrets(w.Namespace),
		provider: fmt.Sprintf("provider \"billet\" {\n  kubernetes = { config_path = %q }\n}\n",
			w.Kubeconfig),
		placeholders: placeholders{
			"@NAMESPACE@": w.Namespace, "@SERVER@": server.Host,
			"@TOKEN@":      w.Cluster.Account(t, w.Namespace, "upgrade", acctest.AnySecret).Token,
			"@KUBECONFIG@": filepath.Join(t.TempDir(), "kubeconfig"),
		},
	}
	c.writeKubeconfig(c.placeholders["@TOKEN@"])
	return c
}

// writeKubeconfig writes the kubeconfig for a resource's own connection.
func (c upgradeCluster) writeKubeconfig(token string) {
	c.t.Helper()
	failOn(c.t, clientcmd.WriteToFile(clientcmdapi.Config{
		CurrentContext: "own",
		Contexts:       map[string]*clientcmdapi.Context{"own": {Cluster: "own", AuthInfo: "own"}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"own": {Token: token}},
		Clusters: map[string]*clientcmdapi.Cluster{
			"own": {Server: c.Cluster.Config.Host, InsecureSkipTLSVerify: true},
		},
	}, c.placeholders["@KUBECONFIG@"]))
}

func (c upgradeCluster) restore(fixture upgradeFixture) *harness.Session {
	c.t.Helper()
	for name, secret := range fixture.Secrets {
		created, err := c.client.Create(c.t.Context(), secret, metav1.CreateOptions{})
		failOn(c.t, err)
		c.placeholders["@UID_"+name+"@"] = string(created.UID)
	}
	return c.session(c.t, c.provider, fixture)
}

func (c upgradeCluster) deleteSecret(name string) {
	c.t.Helper()
	failOn(c.t, c.client.Delete(c.t.Context(), name, metav1.DeleteOptions{}))
}

// versions maps the name of each Secret to its resource version.
func (c upgradeCluster) versions() map[string]string {
	c.t.Helper()
	list, err := c.client.List(c.t.Context(), metav1.ListOptions{})
	failOn(c.t, err)
	byName := map[string]string{}
	for _, secret := range list.Items {
		byName[secret.Name] = secret.ResourceVersion
	}
	return byName
}

func (c upgradeCluster) fingerprints(name string) []string {
	c.t.Helper()
	var fingerprints []string
	for line := range strings.FieldsSeq(string(c.SecretNamed(name).Data["keys"])) {
		key, err := base64.StdEncoding.DecodeString(line)
		failOn(c.t, err)
		fingerprints = append(fingerprints, keys.Fingerprint(key))
	}
	return fingerprints
}

// upgradeStoreKinds are the prefixes of the names of authority resources.
var upgradeStoreKinds = []string{"file", "secret", "parameter"}

// upgradeStores has one state directory and one store for each resource name. It bypasses the
// provider's store packages, so that a change to their layout fails the tests.
type upgradeStores struct {
	placeholders

	t          *testing.T
	root       string
	cloud      *harness.Cloud
	parameters *ssm.Client
}

func newUpgradeStores(t *testing.T) upgradeStores {
	t.Helper()
	cloud := harness.NewCloud(t)
	root, err := filepath.EvalSymlinks(t.TempDir())
	failOn(t, err)
	failOn(t, os.Mkdir(filepath.Join(root, "stores"), 0o700))
	failOn(t, os.Mkdir(filepath.Join(root, "hosts"), 0o700))
	direct := cloud.Secrets.Options()
	return upgradeStores{
		t: t, root: root, cloud: cloud,
		placeholders: placeholders{"@ROOT@": root, "@AWS_NAME@": cloud.Name},
		parameters: ssm.New(ssm.Options{
			Region: direct.Region, BaseEndpoint: direct.BaseEndpoint, Credentials: direct.Credentials,
		}),
	}
}

func (u upgradeStores) stateDir(name string) string { return filepath.Join(u.root, "hosts", name) }

func (u upgradeStores) mint(name string) {
	u.cloud.Mint(u.stateDir(name), wirecerttest.Options{Deployment: harness.DeploymentFor(name)})
}

func (u upgradeStores) location(name string) (kind, location string) {
	kind, _, _ = strings.Cut(name, "_")
	return kind, map[string]string{
		"file":      filepath.Join(u.root, "stores", name),
		"secret":    u.cloud.Name + "/" + name,
		"parameter": "/" + u.cloud.Name + "/" + name + "/node-wire-authority",
	}[kind]
}

func (u upgradeStores) provider(arguments string) string { return u.cloud.Provider(arguments) + "\n" }

func (u upgradeStores) restore(fixture upgradeFixture) *harness.Session {
	u.t.Helper()
	for path, file := range fixture.HostFiles {
		path = u.expand(path)
		failOn(u.t, os.MkdirAll(filepath.Dir(path), 0o700))
		failOn(u.t, os.WriteFile(path, []byte(file.Content), file.Mode))
	}
	for name, document := range fixture.Documents {
		var err error
		settings := fixture.Settings[name]
		switch kind, location := u.location(name); kind {
		case "secret":
			input := &secretsmanager.CreateSecretInput{
				Name: &location, SecretString: &document,
				KmsKeyId: settings.KMSKeyID, Description: settings.Description,
			}
			for key, value := range settings.Tags {
				input.Tags = append(input.Tags, secrettypes.Tag{Key: &key, Value: &value})
			}
			_, err = u.cloud.Secrets.CreateSecret(u.t.Context(), input)
		case "parameter":
			input := &ssm.PutParameterInput{
				Name: &location, Value: &document, Type: ssmtypes.ParameterTypeSecureString,
				KeyId: settings.KMSKeyID,
			}
			for key, value := range settings.Tags {
				input.Tags = append(input.Tags, ssmtypes.Tag{Key: &key, Value: &value})
			}
			_, err = u.parameters.PutParameter(u.t.Context(), input)
		default:
			err = os.WriteFile(location, []byte(document), 0o600)
		}
		failOn(u.t, err)
		u.bindVersion(name)
	}
	if fixture.Settings != nil {
		return u.session(u.t, u.provider(recordedDefaultTags), fixture)
	}
	return u.session(u.t, u.provider(""), fixture)
}

// bindVersion sets the placeholders for an AWS store's current version, and for a secret's ARN.
func (u upgradeStores) bindVersion(name string) {
	u.t.Helper()
	switch kind, location := u.location(name); kind {
	case "parameter":
		output, err := u.parameters.GetParameter(u.t.Context(), &ssm.GetParameterInput{Name: &location})
		failOn(u.t, err)
		u.placeholders["@VERSION_"+name+"@"] = fmt.Sprintf("%d@%d",
			output.Parameter.Version, output.Parameter.LastModifiedDate.UnixMicro())
	case "secret":
		output, err := u.cloud.Secrets.GetSecretValue(u.t.Context(),
			&secretsmanager.GetSecretValueInput{SecretId: &location})
		failOn(u.t, err)
		u.placeholders["@ARN_"+name+"@"] = *output.ARN
		u.placeholders["@VERSION_"+name+"@"] = *output.VersionId
	}
}

func (u upgradeStores) settings(name string) storeSettings {
	u.t.Helper()
	kind, location := u.location(name)
	tags := map[string]string{}
	if kind == "parameter" {
		output, err := u.parameters.GetParameterHistory(u.t.Context(),
			&ssm.GetParameterHistoryInput{Name: &location})
		failOn(u.t, err)
		listed, err := u.parameters.ListTagsForResource(u.t.Context(), &ssm.ListTagsForResourceInput{
			ResourceType: ssmtypes.ResourceTypeForTaggingParameter, ResourceId: &location,
		})
		failOn(u.t, err)
		for _, tag := range listed.TagList {
			tags[*tag.Key] = *tag.Value
		}
		return storeSettings{KMSKeyID: output.Parameters[len(output.Parameters)-1].KeyId, Tags: tags}
	}
	output, err := u.cloud.Secrets.DescribeSecret(u.t.Context(),
		&secretsmanager.DescribeSecretInput{SecretId: &location})
	failOn(u.t, err)
	for _, tag := range output.Tags {
		tags[*tag.Key] = *tag.Value
	}
	return storeSettings{KMSKeyID: output.KmsKeyId, Description: output.Description, Tags: tags}
}

// document returns the published document, or "" if it is deleted or scheduled for deletion.
func (u upgradeStores) document(name string) string {
	u.t.Helper()
	switch kind, location := u.location(name); kind {
	case "secret":
		output, err := u.cloud.Secrets.GetSecretValue(u.t.Context(),
			&secretsmanager.GetSecretValueInput{
				SecretId: &location, VersionStage: aws.String("AWSCURRENT"),
			})
		if errors.As(err, new(*secrettypes.InvalidRequestException)) {
			return ""
		}
		failOn(u.t, err)
		return *output.SecretString
	case "parameter":
		output, err := u.parameters.GetParameter(u.t.Context(),
			&ssm.GetParameterInput{Name: &location, WithDecryption: aws.Bool(true)})
		if errors.As(err, new(*ssmtypes.ParameterNotFound)) {
			return ""
		}
		failOn(u.t, err)
		return *output.Parameter.Value
	default:
		content, err := os.ReadFile(location)
		if !errors.Is(err, fs.ErrNotExist) {
			failOn(u.t, err)
		}
		return string(content)
	}
}

// expectNoWrites returns a check that the provider wrote to no host and no store.
func (u upgradeStores) expectNoWrites() func() {
	checkFiles := harness.Untouched(u.t, u.root)
	return func() {
		u.t.Helper()
		checkFiles()
		u.cloud.WroteNothing(u.cloud.Secret())
		u.cloud.WroteNothing(u.cloud.Parameter())
	}
}
