package attrs

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/pathname"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// textValidator checks a string against the rules of the API server or of the string's format. The
// reported problems never quote the value.
type textValidator struct {
	description string
	problems    func(string) []string
}

func (v textValidator) Description(context.Context) string { return v.description }

func (v textValidator) MarkdownDescription(context.Context) string { return v.description }

func (v textValidator) ValidateString(
	_ context.Context, req validator.StringRequest, resp *validator.StringResponse,
) {
	if req.ConfigValue.IsNull() || req.ConfigValue.IsUnknown() {
		return
	}
	if problems := v.problems(req.ConfigValue.ValueString()); len(problems) > 0 {
		// The error has no attribute path, because Terraform would quote the line. A key that was
		// pasted into the wrong argument would then appear in logs.
		resp.Diagnostics.AddError("Invalid value",
			req.Path.String()+" is not "+v.description+": "+strings.Join(problems, "; "))
	}
}

func AbsolutePath() validator.String {
	return textValidator{"a valid path", func(path string) []string {
		if problem := pathname.Check(path); problem != nil {
			return []string{"it " + problem.What + ". " + problem.Remedy}
		}
		expanded, wrong := setting.ExpandHome(path, os.LookupEnv)
		switch {
		case wrong.Found():
			return []string{wrong.Problem + ". " + wrong.Remedy}
		case !filepath.IsAbs(expanded):
			return []string{notAbsolute(runtime.GOOS)}
		case filepath.Dir(filepath.Clean(expanded)) == filepath.Clean(expanded):
			return []string{"it is the root of the file system"}
		}
		return nil
	}}
}

// notAbsolute names the drive letter on Windows, where /srv/billet looks absolute but is not.
func notAbsolute(goos string) string {
	if goos == "windows" {
		return "it must be absolute, with a drive letter as in C:/billet or a share as in " +
			"//server/share/billet, or begin with ~/"
	}
	return "it must be absolute or begin with ~/"
}

// NoNulls refuses a map with a null value. In a map such as tags, null has no meaning and would
// silently become an empty string.
func NoNulls() []validator.Map { return []validator.Map{nullValidator{}} }

type nullValidator struct{}

func (nullValidator) Description(context.Context) string               { return "no null values" }
func (v nullValidator) MarkdownDescription(ctx context.Context) string { return v.Description(ctx) }

func (nullValidator) ValidateMap(
	_ context.Context, req validator.MapRequest, resp *validator.MapResponse,
) {
	for name, value := range req.ConfigValue.Elements() {
		if value.IsNull() {
			resp.Diagnostics.Append(InvalidEntry(req.Path, name, "is null. Remove the entry."))
		}
	}
}

// InvalidEntry returns the error for an entry of a map. problem continues the sentence. The error
// has no attribute path, because Terraform would quote the line, which may hold a pasted key.
func InvalidEntry(attribute path.Path, name, problem string) diag.Diagnostic {
	entry := attribute.AtMapKey(name).String()
	if redact.Name(name) != name {
		entry = "An entry of " + attribute.String() + ", whose name is long or looks like a key,"
	}
	return diag.NewErrorDiagnostic("Invalid value", entry+" "+problem)
}

func Duration() validator.String {
	return textValidator{"a duration", func(value string) []string {
		if parsed, err := time.ParseDuration(value); err != nil || parsed < 0 {
			return []string{"use a value such as 10s or 1m30s"}
		}
		return nil
	}}
}

// TextCheck returns a validator that reports the problems of a string. problems must not quote the
// string.
func TextCheck(description string, problems func(string) []string) validator.String {
	return textValidator{description, problems}
}

// Valid returns a validator that calls check, typically from the package that owns the format.
func Valid(description string, check func(string) error) validator.String {
	return textValidator{description, func(value string) []string {
		if err := check(value); err != nil {
			return []string{err.Error()}
		}
		return nil
	}}
}

// OneOf accepts only the given strings.
func OneOf(texts ...string) validator.String {
	allowed := strings.Join(texts, " or ")
	return TextCheck("a supported value", func(value string) []string {
		if !slices.Contains(texts, value) {
			return []string{"use " + allowed}
		}
		return nil
	})
}

func IsFingerprint() validator.String {
	return TextCheck("a fingerprint", fingerprintProblems)
}

// fingerprintProblems returns the parser's error without its prefix, which the diagnostic already
// contains.
func fingerprintProblems(value string) []string {
	if _, err := wirecert.ParseFingerprint(value); err != nil {
		return []string{strings.TrimPrefix(err.Error(), wirecert.ErrFingerprint.Error()+": ")}
	}
	return nil
}

// IsConsent accepts a fingerprint with an optional counter such as #2. An empty string is valid
// and, like null, consents to nothing, so that a run can leave the variable empty.
func IsConsent() validator.String {
	return TextCheck("a fingerprint with an optional suffix such as #2",
		func(value string) []string {
			given, err := consent.Parse(value)
			if err != nil {
				return []string{err.Error()}
			}
			if given == (consent.Consent{}) {
				return nil
			}
			return fingerprintProblems(given.Fingerprint)
		})
}
