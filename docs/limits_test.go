package docs_test

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/testkit/manual"
)

//go:generate go test . -run ^TestLimitsAreDocumented$ -update

var (
	limitFlag  = regexp.MustCompile("(?m)^\\| `--([a-z0-9-]+)` \\| (.+?) \\|")
	limitShown = regexp.MustCompile(`^([0-9,]+)(?: (KiB|MiB|GiB|s))?$`)
	flagField  = regexp.MustCompile("`setting:\"\"[^`]*`")
	// limitName matches the names of constants that limit input.
	limitName = regexp.MustCompile(`^(max|Max|most|longest|quarantine|DefaultMax|header)[A-Z]\w*$|AtOnce$|^freeRatio$`)
)

// limitSources lists the files whose input limits must all be on the page. The values are exempt constants: they
// limit output, a cache, a memory estimate, or a small part of something that is limited as a whole.
var limitSources = map[string][]string{
	"as2/*.go":                          {"maxErrors", "maxRecipientsShown", "maxBuffered"},
	"as4/*.go":                          {"maxTold", "maxDetail", "maxProperties", "DefaultMaxUnproved"}, // see TestMemoryBudgetIsDocumented
	"as4/infoset/*.go":                  {"maxInterned"},
	"as4/c14n/*.go":                     nil,
	"as4/wssec/*.go":                    {"longest"},
	"internal/protocol/cms/*.go":        {"mostUsages", "mostKeyBytes", "mostSerial", "mostAttributes", "mostNameBytes", "mostNameText", "mostKeyInfo", "mostByKey", "mostSignedWhole", "maxKept"},
	"internal/protocol/mimeentity/*.go": {"maxParameters", "maxPadding", "longestLabel"},
	"internal/protocol/httpbody/*.go":   {"maxReadingHeader"},
	"internal/transport/httpin/*.go":    {"maxItemBytes", "maxErrors", "maxDigestedBody"},
	"edifact/reader.go":                 nil,
	"x12/reader.go":                     nil,
	"edi/pass.go":                       nil,
	"gateway/receive_walk.go":           nil,
	"gateway/receive_refuse.go":         nil,
	"gateway/admission*.go":             nil,
	"internal/server/listen.go":         nil,
}

// TestLimitsAreDocumented generates the tables of fixed limits, and checks that no limit is missing. It is not parallel,
// because -update rewrites a page that other tests read.
func TestLimitsAreDocumented(t *testing.T) {
	documented, blocks := map[string]bool{}, map[string]string{}
	for name, limits := range limitTables {
		blocks[name] = limitTable(t, limits)
		for _, l := range limits {
			for constant := range strings.FieldsSeq(l.constants) {
				documented[constant] = true
			}
		}
	}
	manual.Generate(t, "reference/limits.md", *update, blocks)
	for _, m := range limitFlag.FindAllStringSubmatch(readFile(t, "docs/reference/limits.md"), -1) {
		isFlag(t, m[1], m[2])
	}
	for pattern, exempt := range limitSources {
		found := constants(t, pattern)
		if len(found) == 0 {
			t.Errorf("%s declares no constants; has it moved?", pattern)
		}
		for name := range found {
			constant := filepath.Dir(pattern) + "." + name
			if limitName.MatchString(name) && !documented[constant] && !slices.Contains(exempt, name) {
				t.Errorf("limitTables does not list %s", constant)
			}
		}
	}
}

func TestMemoryBudgetIsDocumented(t *testing.T) {
	t.Parallel()
	const total = admission.DefaultMemory
	page, b := readPage(t, "docs/reference/limits.md").text, admission.NewBudget(total)
	for _, want := range []string{
		fmt.Sprintf("defaults to %d MiB", total>>20),
		fmt.Sprintf("Request bodies over %d MiB", gateway.DefaultSpoolThreshold>>20),
		fmt.Sprintf("is authenticated | 1/%d |", total/b.AS4Envelopes),
		fmt.Sprintf("| AS2 decoding | 1/%d, or %d GiB", total/b.AS2Decoded, admission.DefaultAS2Decoded>>30),
		fmt.Sprintf("| Documents: mapping, comparing, reading and exporting | 1/%d |", total/b.Documents),
	} {
		if !strings.Contains(page, want) {
			t.Errorf("docs/reference/limits.md lacks %q", want)
		}
	}
	if b.AS4Envelopes != as4.DefaultMaxUnproved {
		t.Errorf("the default budget gives AS4 envelopes %d bytes, not as4.DefaultMaxUnproved", b.AS4Envelopes)
	}
}

func limitTable(t *testing.T, limits []limit) string {
	t.Helper()
	table := "| Limit | Value |\n|---|---|"
	if limits[0].exceeded != "" {
		table = "| Limit | Value | When exceeded |\n|---|---|---|"
	}
	for _, l := range limits {
		var values []int64
		for name := range strings.FieldsSeq(l.constants) {
			values = append(values, constantValue(t, name))
		}
		if slices.Min(values) != slices.Max(values) {
			t.Errorf("%s share a row, but are %v", l.constants, values)
		}
		table += fmt.Sprintf("\n| %s | %s |", l.label, l.format(values[0]))
		if l.exceeded != "" {
			table += " " + l.exceeded + " |"
		}
	}
	return table
}

// constantValue evaluates the constant "directory.name". A duration is in seconds.
func constantValue(t *testing.T, qualified string) int64 {
	t.Helper()
	dir, name, _ := strings.Cut(qualified, ".")
	text, found := constants(t, dir+"/*.go")[name]
	if !found {
		t.Fatalf("%s has no constant %s", dir, name)
	}
	got, err := types.Eval(token.NewFileSet(), nil, token.NoPos, strings.ReplaceAll(text, "time.Second", "1"))
	if err != nil {
		t.Fatalf("%s is %s: %v", qualified, text, err)
	}
	value, exact := constant.Int64Val(constant.ToInt(got.Value))
	if !exact {
		t.Fatalf("%s is %s, which is not an integer", qualified, text)
	}
	return value
}

// constants returns the source text of the constants in the files that match pattern. It includes the fields of the
// XML limits literal and the defaults in cmp.Or(l.Field, default).
func constants(t *testing.T, pattern string) map[string]string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, pattern))
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]string{}
	for _, path := range files {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		written := func(e ast.Expr) string { return string(text[e.Pos()-file.FileStart : e.End()-file.FileStart]) }
		for _, d := range file.Decls {
			g, ok := d.(*ast.GenDecl)
			if !ok {
				continue
			}
			for _, s := range g.Specs {
				v, ok := s.(*ast.ValueSpec)
				if !ok {
					continue
				}
				for i, name := range v.Names {
					if i < len(v.Values) && g.Tok == token.CONST {
						found[name.Name] = written(v.Values[i])
					}
					if name.Name != "Header" || i >= len(v.Values) { // infoset.Header
						continue
					}
					if literal, ok := v.Values[i].(*ast.CompositeLit); ok {
						for _, e := range literal.Elts {
							if pair, ok := e.(*ast.KeyValueExpr); ok {
								found[written(pair.Key)] = written(pair.Value)
							}
						}
					}
				}
			}
		}
		ast.Inspect(file, func(n ast.Node) bool { // cmp.Or(l.Depth, 32)
			call, ok := n.(*ast.CallExpr)
			if ok && len(call.Args) == 2 && written(call.Fun) == "cmp.Or" {
				if field, ok := call.Args[0].(*ast.SelectorExpr); ok && written(field.X) == "l" {
					found[field.Sel.Name] = written(call.Args[1])
				}
			}
			return true
		})
	}
	return found
}

// isFlag checks that the server has a flag with the documented default.
func isFlag(t *testing.T, name, value string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "internal/server/*.go"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, line := range strings.Split(string(text), "\n") {
			tag := flagField.FindString(line)
			field := strings.Fields(line)
			if tag == "" || flagName(field[0]) != name && !strings.Contains(tag, `name:"`+name+`"`) {
				continue
			}
			// A computed default is described in words.
			if number := strings.Trim(value, "`"); strings.Contains(tag, `default:"`) && !strings.Contains(tag, `default:"`+number+`"`) || !strings.Contains(tag, `default:"`) && limitShown.MatchString(number) {
				t.Errorf("--%s: docs/reference/limits.md says %s, the program %s", name, value, tag)
			}
			return
		}
	}
	t.Errorf("there is no setting --%s", name)
}

// flagName is how a field is called as a flag: MaxBody is max-body.
func flagName(field string) string {
	return strings.ToLower(regexp.MustCompile(`([a-z])([A-Z])`).ReplaceAllString(field, "$1-$2"))
}
