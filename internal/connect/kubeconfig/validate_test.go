package kubeconfig

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// machineIn is a machine outside a pod.
func machineIn(env connecttest.Variables) Machine {
	return Machine{Env: env.Lookup, PodDirectory: "/nonexistent/pod"}
}

func attributes(errs []*setting.Error) []string {
	var names []string
	for _, invalid := range errs {
		names = append(names, invalid.Attribute)
	}
	return names
}

func TestValidate_NamesInvalidAttribute(t *testing.T) {
	ca := connecttest.NewAuthority(t)
	cert, key := ca.Issue(t, time.Now().Add(time.Hour), "ada")
	otherCert, otherKey := ca.Issue(t, time.Now().Add(time.Hour), "bob")
	_ = otherCert
	yes, no := true, false
	v1 := execGroup + "v1"
	exec := &Exec{APIVersion: v1, Command: "login"}
	secret := setting.NewSecret
	encrypted := connecttest.PEM("ENCRYPTED PRIVATE KEY", []byte("x"))
	for name, test := range map[string]struct {
		k    Settings
		want string
	}{
		"nothing set":              {Settings{}, ""},
		"host and token":           {Settings{Host: "https://h:6443", Token: secret("t")}, ""},
		"a bare host":              {Settings{Host: "10.0.0.1:6443"}, ""},
		"host with a path":         {Settings{Host: "https://h/k8s/clusters/c-1"}, ""},
		"CA":                       {Settings{ClusterCACertificate: ca.PEM}, ""},
		"CA with CR LF":            {Settings{ClusterCACertificate: connecttest.CRLF(ca.PEM)}, ""},
		"two CAs and a remark":     {Settings{ClusterCACertificate: "# x\n" + ca.PEM + ca.PEM}, ""},
		"pair":                     {Settings{ClientCertificate: cert, ClientKey: secret(key)}, ""},
		"insecure false beside CA": {Settings{Insecure: &no, ClusterCACertificate: ca.PEM}, ""},
		"exec":                     {Settings{Exec: exec}, ""},
		"config_path and token":    {Settings{ConfigPath: "f", Token: secret("t")}, ""},
		"token with a line end":    {Settings{Token: secret("t\n")}, ""},
		"in_cluster and proxy":     {Settings{InCluster: true, ProxyURL: "http://p:1"}, ""},
		"proxy with user":          {Settings{ProxyURL: "socks5://u:p@h:1"}, ""},
		"token and exec":           {Settings{Token: secret("t"), Exec: exec}, ""},
		"token and certificate": {Settings{Token: secret("t"), ClientCertificate: cert,
			ClientKey: secret(key)}, ""},
		"token and user": {Settings{Token: secret("t"), Username: "u", Password: secret("p")},
			"username password"},
		"config_path and host": {Settings{Host: "https://h", ConfigPath: "f"}, "config_path"},
		"config_paths and host": {Settings{Host: "https://h", ConfigPaths: []string{"f"}},
			"config_paths"},
		"context and host": {Settings{Host: "https://h", ConfigContext: "c"}, "config_context"},
		"config_path and paths": {Settings{ConfigPath: "f", ConfigPaths: []string{"g"}},
			"config_paths"},
		"an empty path in the list": {Settings{ConfigPaths: []string{"f", ""}}, "config_paths"},
		"username only":             {Settings{Username: "u"}, "username"},
		"password only":             {Settings{Password: secret("p")}, "password"},
		"certificate only":          {Settings{ClientCertificate: cert}, "client_certificate"},
		"key only":                  {Settings{ClientKey: secret(key)}, "client_key"},
		"key of another pair": {Settings{ClientCertificate: cert, ClientKey: secret(otherKey)},
			"client_key"},
		"encrypted key": {Settings{ClientCertificate: cert, ClientKey: secret(encrypted)},
			"client_key"},
		"certificate as key": {Settings{ClientCertificate: cert, ClientKey: secret(cert)},
			"client_key"},
		"key as certificate": {Settings{ClientCertificate: key, ClientKey: secret(key)},
			"client_certificate"},
		"CA in base64": {Settings{ClusterCACertificate: connecttest.Base64(ca.PEM)},
			"cluster_ca_certificate"},
		"CA with \\n": {Settings{ClusterCACertificate: strings.ReplaceAll(ca.PEM, "\n",
			`\n`)}, "cluster_ca_certificate"},
		"CA as a path": {Settings{ClusterCACertificate: "/etc/ca.crt"},
			"cluster_ca_certificate"},
		"CA cut short": {Settings{ClusterCACertificate: ca.PEM + ca.PEM[:90]}, ""},
		"CA with a broken first": {Settings{ClusterCACertificate: strings.Replace(ca.PEM, "M", "*",
			1) + ca.PEM}, ""},
		"CA that is a key":  {Settings{ClusterCACertificate: key}, "cluster_ca_certificate"},
		"CA of white space": {Settings{ClusterCACertificate: " \n"}, "cluster_ca_certificate"},
		"insecure and CA":   {Settings{Insecure: &yes, ClusterCACertificate: ca.PEM}, "insecure"},
		"certificate over http": {Settings{Host: "http://h", ClientCertificate: cert,
			ClientKey: secret(key)}, ""},
		"CA with a key": {Settings{ClusterCACertificate: ca.PEM + key}, "cluster_ca_certificate"},
		"certificate with its key": {Settings{ClientCertificate: cert + key, ClientKey: secret(key)},
			"client_certificate"},
		"exec v1alpha1": {Settings{Exec: &Exec{APIVersion: execGroup + "v1alpha1",
			Command: "c"}}, "exec.api_version"},
		"exec bare v1": {Settings{Exec: &Exec{APIVersion: "v1", Command: "c"}},
			"exec.api_version"},
		"exec without version":      {Settings{Exec: &Exec{Command: "c"}}, "exec.api_version"},
		"exec without command":      {Settings{Exec: &Exec{APIVersion: v1}}, "exec.command"},
		"host with credentials":     {Settings{Host: "https://u:p@h"}, "host"},
		"host of another scheme":    {Settings{Host: "tcp://h"}, "host"},
		"host without a name":       {Settings{Host: "https://"}, "host"},
		"host with a bad port":      {Settings{Host: "https://h:99999"}, "host"},
		"host with a query":         {Settings{Host: "https://h/?a=b"}, ""},
		"host with # in a password": {Settings{Host: "https://u:1#p@h"}, "host"},
		"proxy without scheme":      {Settings{ProxyURL: "proxy:3128"}, "proxy_url"},
		"token with a line break":   {Settings{Token: secret("a\nb")}, "token"},
		"token of white space":      {Settings{Token: secret(" ")}, "token"},
		"in_cluster and host":       {Settings{InCluster: true, Host: "https://h"}, "host"},
		"in_cluster and path":       {Settings{InCluster: true, ConfigPath: "f"}, "config_path"},
		"in_cluster and token":      {Settings{InCluster: true, Token: secret("t")}, "token"},
		"negative timeout":          {Settings{RequestTimeout: -1}, "request_timeout"},
		"no allowed UID":            {Settings{AllowedClusterUIDs: []string{}}, "allowed_cluster_uids"},
		"an empty UID":              {Settings{AllowedClusterUIDs: []string{""}}, "allowed_cluster_uids"},
		"several at once": {Settings{Host: "tcp://h", Username: "u", RequestTimeout: -1},
			"host username request_timeout"},
	} {
		t.Run(name, func(t *testing.T) {
			errs := test.k.Validate()
			if got := strings.Join(attributes(errs), " "); got != test.want {
				t.Errorf("faults on %q, want %q: %v", got, test.want, setting.Errors(errs))
			}
		})
	}
}

func TestValidate_SuggestsBase64decodeForEncodedPEM(t *testing.T) {
	ca := connecttest.NewAuthority(t)
	cert, key := ca.Issue(t, time.Now().Add(time.Hour), "ada")
	k := Settings{
		ClusterCACertificate: connecttest.Base64(ca.PEM), ClientCertificate: connecttest.Base64(cert),
		ClientKey: setting.NewSecret(connecttest.Base64(key)),
	}
	errs := k.Validate()
	if len(errs) < 2 {
		t.Fatalf("faults: %v", attributes(errs))
	}
	for _, invalid := range errs {
		if !strings.Contains(invalid.Remedy, "base64decode(") {
			t.Errorf("%s: the cure is %q", invalid.Attribute, invalid.Remedy)
		}
	}
	k = Settings{ClientCertificate: cert, ClientKey: setting.NewSecret(connecttest.Base64(key))}
	if errs = k.Validate(); len(errs) != 1 || errs[0].Attribute != attrKey ||
		!strings.Contains(errs[0].Remedy, "base64decode(") {
		t.Errorf("key: %v", setting.Errors(errs))
	}
}

func TestCheckExecVersion_DistinguishesRemovedFromMistyped(t *testing.T) {
	for version, says := range map[string]string{
		execGroup + "v1alpha1": "removed", "v1": "not a version", "": "not set",
	} {
		found := CheckExecVersion(version)
		if !strings.Contains(found.Problem, says) ||
			!strings.Contains(found.Remedy, execGroup+"v1 or "+execGroup+"v1beta1") {
			t.Errorf("%q: %s. %s", version, found.Problem, found.Remedy)
		}
	}
}

// An unknown value is neither missing nor in conflict. With each.value, the same attribute may be
// null for one cluster and set for the next.
func TestValidate_SkipsUnknownAttributes(t *testing.T) {
	cert, _ := connecttest.NewAuthority(t).Issue(t, time.Now().Add(time.Hour), "ada")
	yes := true
	for name, k := range map[string]Settings{
		"half of a pair": {Host: "https://h", ClientCertificate: cert, Unknown: []string{attrKey}},
		"a second credential": {Host: "https://h", Token: setting.NewSecret("t"),
			Unknown: []string{attrCert, attrKey, attrExec}},
		"a second address": {Host: "https://h", Unknown: []string{attrPath, attrContext,
			attrInCluster}},
		"all of them": {Unknown: []string{attrHost, attrPath, attrPaths, attrToken, attrExec,
			attrInCluster}},
		"another CA": {Insecure: &yes, Unknown: []string{attrCA}},
	} {
		if errs := k.Validate(); len(errs) != 0 {
			t.Errorf("%s: %v", name, setting.Errors(errs))
		}
		if _, _, err := k.Resolve(machineIn(connecttest.Variables{})); err == nil || !strings.Contains(err.Error(), "is not known yet") {
			t.Errorf("%s: Resolve did not refuse the unknown value: %v", name, err)
		}
	}
	k := Settings{Username: "u", Token: setting.NewSecret("t"), Unknown: []string{attrPassword}}
	if got := attributes(k.Validate()); !slices.Equal(got, []string{attrUsername}) {
		t.Errorf("a token beside a username: faults on %v", got)
	}
}

func TestValidate_QuotesNoValue(t *testing.T) {
	const canary = "canary7canary7"
	k := Settings{
		Host: "https://u:" + canary + "@h:x", ProxyURL: "http://u:" + canary + "/@h:1",
		Token:     setting.NewSecret("a\n" + canary),
		ClientKey: setting.NewSecret("-----BEGIN PRIVATE KEY-----\n" + canary), ClientCertificate: canary,
		ClusterCACertificate: connecttest.Base64("-----BEGIN " + canary),
	}
	text := setting.Errors(k.Validate()).Error()
	if leaktest.Shows(text, canary) {
		t.Errorf("a fault quotes the value:\n%s", text)
	}
}
