package kubeconfig

import (
	"encoding/base64"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

func TestParse_NamesWhyAFileIsUnparsable(t *testing.T) {
	const good = "apiVersion: v1\nkind: Config\nclusters:\n- name: a\ncontexts:\n- name: a\nusers:\n- name: a\n"
	const heredoc = "<<EOT\n" + good + "\nEOT\n"
	encoded := base64.StdEncoding.EncodeToString([]byte(good))
	repeated := func(list string) string {
		return strings.Replace(good, list+":\n", list+":\n- name: a\n- name: b\n", 1)
	}
	for name, c := range map[string]struct {
		content string
		want    error
	}{
		"one name in each list": {good, nil},
		"quoted keys":           {`"apiVersion": "v1"` + "\n" + `"kind": "Config"`, nil},
		"heredoc":               {heredoc, errNotRaw},
		"heredoc with CRLF":     {strings.ReplaceAll(heredoc, "\n", "\r\n"), errNotRaw},
		"heredoc in UTF-16":     {"\xff\xfe" + strings.Join(strings.Split(heredoc, ""), "\x00") + "\x00", errNotRaw},
		"all outputs":           {"id = 3\nkubeconfig = " + heredoc, errNotRaw},
		"a sensitive output":    {"kubeconfig = <sensitive>\n", errNotRaw},
		"a JSON string":         {strconv.Quote(good) + "\n", errNotRaw},
		"quoted base64":         {strconv.Quote(encoded), errNotRaw},
		"no outputs":            {"\x1b[33m│ Warning: \x1b[1mNo outputs found\n", errNoOutputs},
		"base64":                {encoded + "\n", errEncoded},
		"wrapped base64":        {encoded[:6] + "\r\n" + encoded[6:9] + " " + encoded[9:], errEncoded},
		"duplicate cluster":     {repeated("clusters"), &duplicateError{"clusters", 0, 2}},
		"duplicate context":     {repeated("contexts"), &duplicateError{"contexts", 0, 2}},
		"duplicate user":        {repeated("users"), &duplicateError{"users", 0, 2}},
		"duplicate in JSON":     {`{"users": [{"name": "a"}, {"name": "a"}]}`, &duplicateError{"users", 0, 1}},
		"a tab":                 {"kind: Config\nusers:\n\t- name: a\n", &syntaxError{" at line 3"}},
		"truncated JSON":        {`{"users": [`, &syntaxError{" at line 1"}},
		"a token":               {"Zk3vQ8mTx1Wp9rLc2yHd", errNotAConfig},
		"a manifest":            {"apiVersion: v1\nkind: Secret\n", errNotAConfig},
		"names without entries": {"users: [a, b]\n", errNotAConfig},
	} {
		if _, err := parseKubeconfig("/config", []byte(c.content)); !reflect.DeepEqual(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}
