package acctest

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// repository matches the prefix of an absolute link to a file in this project. Pages on a registry
// need such links.
var repository = regexp.MustCompile(
	`^https://(?:github\.com/billetdev/terraform-provider-billet/blob|raw\.githubusercontent\.com/billetdev/terraform-provider-billet)/main/`)

var (
	linked    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	fenced    = regexp.MustCompile("(?ms)^ *```.*?^ *```$")
	heading   = regexp.MustCompile(`(?m)^#+ +(.+?) *$`)
	anchored  = regexp.MustCompile(`<a id="([^"]+)">`)
	unslugged = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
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
	// cited matches how a message names a guide, and optionally one of its headings.
	cited = regexp.MustCompile(`(?:"([^"]+)" in )?the provider's guide "([^"]+)"`)
	// joined matches where Go source splits a string across lines.
	joined = regexp.MustCompile("[\"`] ?\\+\\s*[\"`]")
)

// Schema descriptions are checked as part of docs/. Messages and comments cannot hold Markdown links,
// so they give a page's path, or cite a guide by its title.
func TestSources_NameOnlyPagesAndHeadingsThatExist(t *testing.T) {
	pages, titles := pages(t), map[string]string{}
	for page, text := range pages {
		if title := heading.FindStringSubmatch(text); title != nil && strings.HasPrefix(page, "docs/guides/") {
			titles[title[1]] = text
		}
	}
	citations := 0
	for file, source := range sources(t) {
		text := strings.ReplaceAll(joined.ReplaceAllString(source, ""), `\"`, `"`)
		for _, link := range mentioned.FindAllString(text, -1) {
			if problem := follow(pages, "README.md", link); problem != "" {
				t.Errorf("%s: %s: %s", file, link, problem)
			}
		}
		matches := cited.FindAllStringSubmatch(text, -1)
		if strings.Count(text, "provider's guide") != len(matches) || uncited.MatchString(text) {
			t.Errorf(`%s: cite a guide as "HEADING" in the provider's guide "TITLE"`, file)
		}
		for _, match := range matches {
			citations++
			if page, found := titles[match[2]]; !found || match[1] != "" && !strings.Contains(page, "# "+match[1]+"\n") {
				t.Errorf("%s: there is no %s", file, match[0])
			}
		}
	}
	if citations == 0 {
		t.Error("no citation was found")
	}
}

// uncited matches a guide that is named in a form which the test could not follow.
var uncited = regexp.MustCompile(`provider's (?:\w+ ){1,3}guide`)

// sources returns the product's source and examples, without tests.
func sources(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	kinds := []string{".go", ".py", ".tf", ".sh", ".yml", ".yaml"}
	for _, directory := range []string{"internal", "examples", "ansible/plugins", "ansible/playbooks", ".github"} {
		err := fs.WalkDir(os.DirFS(Root()), directory, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !slices.Contains(kinds, path.Ext(file)) || strings.HasSuffix(file, "_test.go") {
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
		slug := unslugged.ReplaceAllString(strings.ToLower(one[1]), "")
		found[strings.ReplaceAll(slug, " ", "-")] = true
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
	for _, pattern := range []string{"*.md", "ansible/*.md", "docs/*.md", "docs/*/*.md", "examples/*.md", "examples/*/*.md"} {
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
