package acctest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// regionalCommand matches a call with at least one option, up to the end of the call. Without an
// option, the text only names a command.
var regionalCommand = regexp.MustCompile("\\baws (?:secretsmanager|ssm|kms|ec2) [a-z-]+ +--[^|&;`()\n]*")

// The AWS CLI prefers AWS_REGION to AWS_DEFAULT_REGION and to the profile, so only --region is sure
// to reach the store.
func TestDocsAndMessages_AWSCommandsNameTheirRegion(t *testing.T) {
	const recorded = "internal/provider/testdata/diagnostics/"
	files, err := filepath.Glob(filepath.Join(programs.Root(), recorded, "*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no recorded messages: %v", err)
	}
	for i, file := range files {
		files[i] = recorded + filepath.Base(file)
	}
	for page := range pages(t) {
		files = append(files, page)
	}
	commands := 0
	for _, file := range files {
		for _, command := range regionalCommand.FindAllString(strings.ReplaceAll(manual.Read(t, file).Text, "\\\n", ""), -1) {
			commands++
			if !strings.Contains(command, "--region") {
				t.Errorf("%s: add --region to %s", file, command)
			}
		}
	}
	if commands < 10 {
		t.Errorf("only %d commands were found", commands)
	}
}
