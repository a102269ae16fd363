package acctest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

var (
	// In a golden file, a summary in parentheses is only a label for a fragment of a diagnostic, so
	// the pattern skips it.
	goldenSummary = regexp.MustCompile(`(?m)^Error: ([^(\n].*)$`)
	guideSummary  = regexp.MustCompile(`\*\*(.+?)\*\*`)
)

func TestTroubleshootingGuide_ListsExactlyTheProviderErrors(t *testing.T) {
	inGolden := map[string]bool{}
	for _, match := range goldenSummary.FindAllStringSubmatch(goldenDiagnostics(t), -1) {
		inGolden[match[1]] = true
	}
	for summary, file := range sourceSummaries(t) {
		if !inGolden[summary] {
			t.Errorf("%s: no golden file renders %q", file, summary)
		}
	}
	guide := manual.Guide(t, "troubleshooting").Text
	for summary := range inGolden {
		if !strings.Contains(guide, "**"+summary+"**") {
			t.Errorf("%q is not in docs/guides/troubleshooting.md", summary)
		}
	}
	for _, match := range guideSummary.FindAllStringSubmatch(guide, -1) {
		if !inGolden[match[1]] {
			t.Errorf("the guide lists %q, which is not the summary of any error", match[1])
		}
	}
}

func TestReadme_QuotesRealDiagnostic(t *testing.T) {
	readme := manual.Read(t, "README.md")
	blocks := append(readme.Section("Antrea").Code("text"), readme.Section("billet").Code("text")...)
	if len(blocks) != 2 {
		t.Fatalf("the README shows %d refusals, want one for each resource", len(blocks))
	}
	for _, refusal := range blocks {
		// Three dots stand for the rest of a line, or at the end for the rest of the message.
		refusal = strings.TrimSuffix(refusal, "\n...\n")
		pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.TrimSpace(refusal)), `\.\.\.`, ".*")
		if !strings.HasPrefix(refusal, "Error: ") || !regexp.MustCompile(pattern).MatchString(goldenDiagnostics(t)) {
			t.Errorf("no golden file has the README's refusal:\n%s", refusal)
		}
	}
}

func goldenDiagnostics(t *testing.T) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(Root(), "internal/provider/testdata/diagnostics/*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("found no golden files: %v", err)
	}
	var all strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}

// sourceSummaries returns the error summaries in the provider's source, each mapped to the file
// that defines it. Reading the source also finds errors that appear in no golden file. A summary is
// recognised by its use: it is passed to a diagnostic constructor, or declared under a name such as
// summary or summaryOfX.
func sourceSummaries(t *testing.T) map[string]string {
	t.Helper()
	lines := map[string]string{}
	root := filepath.Join(Root(), "internal", "provider")
	err := filepath.WalkDir(root, func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(parsed, func(node ast.Node) bool {
			for _, line := range summaries(node) {
				lines[line] = file
			}
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return lines
}

// summaries returns the error summaries that the node defines.
func summaries(node ast.Node) []string {
	switch n := node.(type) {
	case *ast.CallExpr:
		called, ok := n.Fun.(*ast.SelectorExpr)
		at := map[string]int{"NewErrorDiagnostic": 0, "AddError": 0, "Refusal": 0,
			"NewAttributeErrorDiagnostic": 1, "AddAttributeError": 1}
		if !ok {
			return nil
		}
		if i, isError := at[called.Sel.Name]; isError && i < len(n.Args) {
			return texts(n.Args[i])
		}
	case *ast.ValueSpec:
		if strings.Contains(strings.ToLower(n.Names[0].Name), "summar") && len(n.Values) > 0 {
			return texts(n.Values[0])
		}
	case *ast.AssignStmt:
		name, named := n.Lhs[0].(*ast.Ident)
		if _, literal := n.Rhs[0].(*ast.BasicLit); literal && named && name.Name == "summary" &&
			strings.HasPrefix(strings.Join(texts(n.Rhs[0]), ""), "Refusing") { // not a warning
			return texts(n.Rhs[0])
		}
	case *ast.FuncDecl:
		if strings.HasPrefix(n.Name.Name, "summaryOf") {
			return texts(n.Body)
		}
	}
	return nil
}

// texts returns the string literals below the node. A concatenation counts as one string.
func texts(node ast.Node) []string {
	var all []string
	ast.Inspect(node, func(node ast.Node) bool {
		sum, ok := node.(*ast.BinaryExpr)
		if ok && sum.Op == token.ADD {
			all = append(all, strings.Join(append(texts(sum.X), texts(sum.Y)...), ""))
			return false
		}
		if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			text, err := strconv.Unquote(literal.Value)
			if err == nil {
				all = append(all, text)
			}
		}
		return true
	})
	return all
}
