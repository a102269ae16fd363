package acctest

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// repository matches the prefix of an absolute link to a file in this project. Pages on a registry
// need such links.
var repository = regexp.MustCompile(
	`^https://(?:github\.com/billetdev/terraform-provider-billet/blob|raw\.githubusercontent\.com/billetdev/terraform-provider-billet)/main/`)

var (
	linked   = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	fenced   = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	heading  = regexp.MustCompile(`(?m)^#+ +(.+?) *$`)
	anchored = regexp.MustCompile(`<a id="([^"]+)">`)
)

func TestDocs_LinksAndAnchorsResolve(t *testing.T) {
	pages := pages(t)
	followed := 0
	for page, text := range pages {
		for _, link := range linked.FindAllStringSubmatch(fenced.ReplaceAllString(text, ""), -1) {
			if problem := follow(pages, page, link[1]); problem != "" {
				t.Errorf("%s: %s: %s", page, link[1], problem)
			}
			followed++
		}
	}
	if followed < 100 {
		t.Errorf("only %d links were found", followed)
	}
}

var (
	// mentioned matches a page's path or URL in text that is not Markdown.
	mentioned = regexp.MustCompile(`docs/[\w/-]+\.md(?:#[\w-]+)?`)
	// section matches a string that holds an advice.Section, or that continues the guides' address.
	section = regexp.MustCompile(`["'}]([a-z][a-z-]*\.md(?:#[\w-]+)?)`)
	// cited matches a guide that is named by its title.
	cited = regexp.MustCompile(`provider\\?'s (?:\w+ ){0,3}guide|guide \\?"[A-Z]`)
	// punctuated matches a link whose address a terminal would extend by the next character.
	punctuated = regexp.MustCompile(regexp.QuoteMeta(advice.Guides) + `[a-z-]+\.md(?:#[\w-]+)?[^\s\w#-]`)
	// joined matches where Go source splits a string across lines.
	joined = regexp.MustCompile("[\"`] ?\\+\\s*[\"`]")
)

// Schema descriptions are checked as part of docs/.
func TestMessages_LinkOnlyToSectionsThatExist(t *testing.T) {
	pages, texts := pages(t), sources(t)
	texts["the golden files"] = goldenDiagnostics(t)
	followed := 0
	for file, source := range texts {
		text := joined.ReplaceAllString(source, "")
		links := mentioned.FindAllString(text, -1)
		for _, match := range section.FindAllStringSubmatch(text, -1) {
			links = append(links, "docs/guides/"+match[1])
		}
		for _, link := range links {
			if problem := follow(pages, "README.md", link); problem != "" {
				t.Errorf("%s: %s: %s", file, link, problem)
			}
			followed++
		}
		if cited.MatchString(text) {
			t.Errorf("%s: link to the guide's section instead of naming the guide", file)
		}
	}
	if followed < 100 {
		t.Errorf("only %d links were found", followed)
	}
	for _, link := range punctuated.FindAllString(goldenDiagnostics(t), -1) {
		t.Errorf("punctuation follows the link %s", link)
	}
}

func TestReleasedLinks_StillLeadToTheirSteps(t *testing.T) {
	for line := range strings.Lines(manual.Read(t, "internal/acctest/testdata/released_links.txt").Text) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		link, step, _ := strings.Cut(strings.TrimSpace(line), " ")
		t.Run(link, func(t *testing.T) {
			file, anchor, _ := strings.Cut(link, "#")
			page := manual.Read(t, "docs/guides/"+file)
			if anchor != "" {
				page = page.At(anchor)
			}
			if _, belowHeading, _ := strings.Cut(page.Text, "\n"); step == "" || !strings.Contains(belowHeading, step) {
				t.Errorf("the linked text lacks %q", step)
			}
		})
	}
}

// retireLink matches a link whose text tells the reader to retire an authority.
var retireLink = regexp.MustCompile(`(?i)\[retire(?: again| OLD| by hand| the previous authority)?\]\(([\w-]+\.md)?#([\w-]+)\)`)

func TestRetireLinks_BeginAtTheCheckOfTheNodes(t *testing.T) {
	texts := pages(t)
	_, printed, _ := strings.Cut(wireshare.HowToRetire, advice.Guides)
	texts["HowToRetire"] = "[retire](" + printed + ")"
	for page, text := range texts {
		for _, link := range retireLink.FindAllStringSubmatch(text, -1) {
			target := manual.Read(t, "docs/guides/"+cmp.Or(link[1], path.Base(page))).At(link[2])
			if step := target.Find(`\*\*\d+\. .*?\*\*`); !strings.Contains(step, "every node") {
				t.Errorf("%s: %s begins with %s", page, link[0], step)
			}
		}
	}
}

// linkedStep matches a numbered step and a link within one sentence.
var linkedStep = regexp.MustCompile(`(?i)steps? \d[^.\n]*\]\([^)]*\)|\]\([^)]*\)[^.\n]*steps? \d`)

// A reader who enters a section in the middle skips that section's checks.
func TestRepairGuide_LinksToNoNumberedStep(t *testing.T) {
	for _, found := range linkedStep.FindAllString(manual.Guide(t, "ca-repair").Text, -1) {
		t.Errorf("link to a whole section instead: %s", found)
	}
}

// sources returns the product's source and examples, without tests.
func sources(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	kinds := []string{".go", ".py", ".tf", ".sh", ".yml", ".yaml"}
	for _, directory := range []string{"internal", "examples", "modules", "ansible/plugins", "ansible/playbooks", ".github"} {
		err := fs.WalkDir(os.DirFS(Root()), directory, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !slices.Contains(kinds, path.Ext(file)) || strings.HasSuffix(file, "_test.go") ||
				strings.Contains(file, "/testdata/") {
				return err
			}
			text, err := os.ReadFile(filepath.Join(Root(), filepath.FromSlash(file)))
			found[file] = string(text)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return found
}

// follow returns the problem with a link on a page, or "" if the link works.
func follow(pages map[string]string, page, link string) string {
	file, anchor, _ := strings.Cut(link, "#")
	target := path.Join(path.Dir(page), file)
	switch ours := repository.FindString(file); {
	case ours != "":
		target = strings.TrimPrefix(file, ours)
	case strings.Contains(file, "://"):
		return ""
	case file == "":
		target = page
	case strings.HasPrefix(page, "docs/") && !worksOnRegistry(page, file):
		return "this relative link breaks on the Registry: use the repository's absolute URL"
	}
	if _, err := os.Stat(filepath.Join(Root(), filepath.FromSlash(target))); err != nil {
		return "there is no such file"
	}
	if anchor != "" && !anchors(pages[target])[anchor] {
		return "there is no such heading"
	}
	return ""
}

// worksOnRegistry reports whether a relative link also resolves on the Terraform Registry. The
// Registry serves only docs/, with KIND/NAME.md at docs/KIND/NAME, and strips ".md" from links.
// It serves index.md at "docs" without a trailing slash, so links from there resolve one level too
// high. It does not host images. OpenTofu's registry also breaks a link to a different directory.
func worksOnRegistry(page, file string) bool {
	return !strings.Contains(file, "/") && registrySubpage.MatchString(page) &&
		registrySubpage.MatchString(path.Join(path.Dir(page), file))
}

var registrySubpage = regexp.MustCompile(`^docs/[a-z-]+/[^/]+\.md$`)

func TestLinkCheck_RejectsLinksThatBreakOnRegistry(t *testing.T) {
	for link, page := range map[string]string{
		"guides/safety.md":               "docs/index.md",
		"../resources/wire_authority.md": "docs/guides/safety.md",
		"../index.md":                    "docs/guides/safety.md",
		"../../README.md":                "docs/guides/safety.md",
		"../../assets/partition.svg":     "docs/guides/safety.md",
		"/docs/guides/ci.md":             "docs/guides/safety.md",
	} {
		if problem := follow(nil, page, link); !strings.Contains(problem, "Registry") {
			t.Errorf("%s: %s: got %q", page, link, problem)
		}
	}
}

// anchors returns the anchors that GitHub and the registries generate for a page's headings.
func anchors(text string) map[string]bool {
	found := map[string]bool{}
	text = fenced.ReplaceAllString(text, "")
	for _, one := range heading.FindAllStringSubmatch(text, -1) {
		found[manual.Anchor(one[1])] = true
	}
	for _, one := range anchored.FindAllStringSubmatch(text, -1) {
		found[one[1]] = true
	}
	return found
}

// pages returns the Markdown pages, keyed by slash-separated path from the project root.
func pages(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, pattern := range []string{"*.md", "ansible/*.md", "docs/*.md", "docs/*/*.md", "examples/*.md", "examples/*/*.md", "modules/*/*.md"} {
		files, err := fs.Glob(os.DirFS(Root()), pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			found[file] = manual.Read(t, file).Text
		}
	}
	return found
}
