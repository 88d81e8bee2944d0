package docs_test

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"
)

var (
	inlineCode = regexp.MustCompile("`[^`\n]+`")
	linkSyntax = regexp.MustCompile(`\[[^\]]*\]\(([^)\s]+)\)`)
	heading    = regexp.MustCompile(`(?m)^#+ +(.+?) *$`)
)

type link struct{ file, anchor string }

// links returns the page's relative links, resolved against the repository.
func (p *page) links() (links []link) {
	for _, m := range linkSyntax.FindAllStringSubmatch(inlineCode.ReplaceAllString(p.text, "code"), -1) {
		if strings.Contains(m[1], "://") {
			continue
		}
		file, anchor, _ := strings.Cut(m[1], "#")
		if file == "" {
			file = path.Base(p.path)
		}
		links = append(links, link{path.Join(path.Dir(p.path), file), anchor})
	}
	return links
}

// anchors returns the fragment identifiers of the page's headings, as GitHub derives them.
func (p *page) anchors() (names []string) {
	for _, m := range heading.FindAllStringSubmatch(p.text, -1) {
		name := strings.Map(func(r rune) rune {
			switch {
			case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
				return unicode.ToLower(r)
			case r == ' ':
				return '-'
			}
			return -1
		}, m[1])
		for i, plain := 1, name; slices.Contains(names, name); i++ {
			name = plain + "-" + strconv.Itoa(i)
		}
		names = append(names, name)
	}
	return names
}

// inArchive matches the link targets that the release archive contains.
var inArchive = regexp.MustCompile(`^(README\.md|CONTRIBUTING\.md|LICENSE|docs|examples)(/|$)`)

func TestLinksResolve(t *testing.T) {
	t.Parallel()
	all := pages(t)
	anchors := map[string][]string{}
	for _, p := range all {
		anchors[p.path] = p.anchors()
	}
	for _, p := range all {
		for _, to := range p.links() {
			switch _, err := os.Stat(filepath.Join(root, to.file)); {
			case err != nil:
				t.Errorf("%s: %v", p.path, err)
			case !inArchive.MatchString(to.file):
				t.Errorf("%s: %s is not in the release archive; name it without a link", p.path, to.file)
			case to.anchor != "" && !slices.Contains(anchors[to.file], to.anchor):
				t.Errorf("%s: no heading #%s in %s", p.path, to.anchor, to.file)
			}
		}
	}
}

// indexOf returns the index that must list a page under docs. The gateway's index lists the other indexes.
func indexOf(file string) string {
	for _, dir := range []string{"docs/erp/", "docs/architecture/", "docs/runbook/"} {
		if strings.HasPrefix(file, dir) && file != dir+"README.md" {
			return dir + "README.md"
		}
	}
	return "docs/README.md"
}

func TestEveryPageIsInItsIndex(t *testing.T) {
	t.Parallel()
	links := map[string][]link{}
	for _, p := range pages(t) {
		links[p.path] = p.links()
	}
	for file := range links {
		index := indexOf(file)
		if strings.HasPrefix(file, "docs/") && file != index && !slices.Contains(links[index], link{file: file}) {
			t.Errorf("%s does not link to %s", index, file)
		}
	}
}

func TestQuotedFilesAreCurrent(t *testing.T) {
	t.Parallel()
	for _, p := range pages(t) {
		for _, b := range p.blocks {
			if file, ok := b.attrs["same"]; ok && readFile(t, file) != b.text {
				t.Errorf("%s:%d differs from %s", p.path, b.line, file)
			}
		}
	}
}
