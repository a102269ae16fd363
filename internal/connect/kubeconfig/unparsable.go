package kubeconfig

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/util/yaml"
)

// These errors continue a sentence that begins with the file's name.
var (
	errNotRaw = errors.New("is quoted, as by terraform output without -raw. Save the file again " +
		"with terraform output -raw NAME, or with jq -r")
	errNoOutputs = errors.New(`holds Terraform's warning "No outputs found". Check the directory ` +
		"and the workspace, and save the file again")
	errEncoded    = errors.New("is encoded as base64. Decode the file with base64 --decode")
	errNotAConfig = errors.New("is not a kubeconfig: its kind, its apiVersion or the type of a field " +
		"is wrong. Check that the path names the right file")
)

// syntaxError reports a file that is neither YAML nor JSON.
type syntaxError struct{ line string } // such as " at line 3", or empty

func (e *syntaxError) Error() string {
	return "is not a kubeconfig: it has invalid YAML" + e.line + ". Correct the file, or save it again"
}

// duplicateError locates two entries by position, for the same reason as base64Error.
type duplicateError struct {
	list          string
	first, second int
}

func (e *duplicateError) Error() string {
	return fmt.Sprintf("has a duplicate name in entries %d and %d of %s. Remove or rename one of "+
		"these entries", e.first+1, e.second+1, e.list)
}

var (
	// terraformOutput matches a heredoc, one quoted string, and the list of all outputs.
	terraformOutput = regexp.MustCompile(`^<<-?\w+\s|^".*"$|(?m:^[\w-]+ = (<<EOT|<sensitive>))`)
	yamlLine        = regexp.MustCompile(`\bline [0-9]+\b`)
	// A redirection in Windows PowerShell writes UTF-16 with a byte order mark.
	plainText = strings.NewReplacer("\ufeff", "", "\xff\xfe", "", "\x00", "")
)

// whyUnparsable explains a file that clientcmd has refused. The errors of clientcmd and its parsers
// quote their input, which holds credentials.
func whyUnparsable(data []byte) error {
	switch text := strings.TrimSpace(plainText.Replace(string(data))); {
	case terraformOutput.MatchString(text):
		return errNotRaw
	case strings.Contains(text, "No outputs found"):
		return errNoOutputs
	case isEncoded(text):
		return errEncoded
	}
	if invalid := findInvalidBase64(data); invalid != nil {
		return invalid
	}
	if duplicate := findDuplicate(data); duplicate != nil {
		return duplicate
	}
	if err := yaml.Unmarshal(data, new(json.RawMessage)); err != nil {
		invalid := &syntaxError{}
		if line := yamlLine.FindString(err.Error()); line != "" {
			invalid.line = " at " + line
		}
		return invalid
	}
	return errNotAConfig
}

// isEncoded looks at the decoded text, because a token or a single word can be valid base64 too.
func isEncoded(text string) bool {
	// An unquoted echo turns line breaks into spaces. The part before a damaged end is enough.
	decoded, _ := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(text), ""))
	return strings.Contains(string(decoded), "apiVersion") || strings.Contains(string(decoded), "clusters")
}

// findDuplicate returns the first repeated name in a list, or nil.
func findDuplicate(data []byte) *duplicateError {
	type entry struct{ Name string }
	var config struct{ Clusters, Users, Contexts, Extensions []entry }
	_ = yaml.Unmarshal(data, &config) // the caller reports every other fault of the file
	find := func(list string, entries []entry) *duplicateError {
		seen := map[string]int{}
		for i, entry := range entries {
			if first, repeated := seen[entry.Name]; repeated && entry.Name != "" {
				return &duplicateError{list: list, first: first, second: i}
			}
			seen[entry.Name] = i
		}
		return nil
	}
	return cmp.Or(find("clusters", config.Clusters), find("users", config.Users),
		find("contexts", config.Contexts), find("extensions", config.Extensions))
}
