//go:build integration

package xmlmap_test

import (
	"encoding/json"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/testkit"
)

// unstoredXML lists the elements whose text is not stored.
var unstoredXML = []string{
	"UBLVersionID",                                           // the version of the syntax
	"EmbeddedDocumentBinaryObject", "AttachmentBinaryObject", // a file is stored as its digest
}

var (
	xmlLeaf      = regexp.MustCompile(`<([\w:]+)((?:\s[^<>]*[^<>/])?)>([^<>]+)</[\w:]+>`)
	xmlStartTag  = regexp.MustCompile(`<([\w:]+)(?:\s[^<>]*[^<>/])?>`)
	xmlAttribute = regexp.MustCompile(` (\w+)="([^"]*)"`)
	xmlNumber    = regexp.MustCompile(`^-?\d{1,7}(\.\d+)?$`)
	xmlDate      = regexp.MustCompile(`^20\d\d-?\d\d-?\d\d$`)
)

// xmlMutation is a document with one new value, and the name of the element that holds it.
type xmlMutation struct{ text, element, value string }

// otherValue returns a value of the same type that occurs in no test input.
func otherValue(value string) string {
	switch {
	case xmlDate.MatchString(value) && strings.Contains(value, "-"):
		return "2037-07-19"
	case xmlDate.MatchString(value):
		return "20370719"
	case xmlNumber.MatchString(value):
		return "73419"
	}
	return "QZX7"
}

// mutateXML changes or adds one text, attribute or element at a random place.
func mutateXML(r *rand.Rand, text string) xmlMutation {
	pick := func(pattern *regexp.Regexp, text string) []int {
		all := pattern.FindAllStringSubmatchIndex(text, -1)
		return all[r.IntN(len(all))]
	}
	leaf, tag := pick(xmlLeaf, text), pick(xmlStartTag, text)
	name, value := text[leaf[2]:leaf[3]], otherValue(strings.TrimSpace(text[leaf[6]:leaf[7]]))
	changed := text[leaf[0]:leaf[6]] + value + text[leaf[7]:leaf[1]]
	switch r.IntN(6) {
	case 0: // repeat an element with another value
		return xmlMutation{text[:leaf[1]] + changed + text[leaf[1]:], name, value}
	case 1: // add a known element anywhere
		if !strings.HasSuffix(text[tag[2]:tag[3]], "BinaryObject") { // which cannot be parsed with an element inside
			return xmlMutation{text[:tag[1]] + changed + text[tag[1]:], name, value}
		}
	case 2: // add an attribute
		attribute := []string{"schemeID", "currencyID", "unitCode", "listID", "languageID", "name", "format"}[r.IntN(7)]
		if !strings.Contains(text[tag[0]:tag[1]], " "+attribute+"=") {
			return xmlMutation{text[:tag[3]] + " " + attribute + `="QZX7"` + text[tag[3]:], text[tag[2]:tag[3]], "QZX7"}
		}
	case 3: // change an attribute
		if attributes := text[leaf[4]:leaf[5]]; xmlAttribute.MatchString(attributes) && !strings.Contains(attributes, "xmlns") {
			at := pick(xmlAttribute, attributes)
			return xmlMutation{text[:leaf[4]+at[4]] + "QZX7" + text[leaf[4]+at[5]:], name, "QZX7"}
		}
	case 4: // repeat a group with one changed value
		end := "</" + text[tag[2]:tag[3]] + ">"
		if group, _, _ := strings.Cut(text[tag[0]:], end); xmlLeaf.MatchString(group) && !strings.Contains(group, "xmlns") &&
			!strings.Contains(group[1:], "<"+text[tag[2]:tag[3]]+">") {
			inner, after := pick(xmlLeaf, group), tag[0]+len(group)+len(end)
			value = otherValue(strings.TrimSpace(group[inner[6]:inner[7]]))
			return xmlMutation{text[:after] + group[:inner[6]] + value + group[inner[7]:] + end + text[after:],
				group[inner[2]:inner[3]], value}
		}
	}
	return xmlMutation{text[:leaf[0]] + changed + text[leaf[1]:], name, value}
}

// checkNoXMLValueIsLost requires the new value of each mutation to be in the document or in a finding.
func checkNoXMLValueIsLost(t *testing.T, inputs []string, mutations int) {
	r := rand.New(rand.NewPCG(37, 1))
	lost := map[string]bool{}
	for range mutations {
		m := mutateXML(r, inputs[r.IntN(len(inputs))])
		name := m.element[strings.IndexByte(m.element, ':')+1:]
		if slices.Contains(unstoredXML, name) {
			continue
		}
		d, findings := mapXML(t, m.text)
		if d == nil {
			if !slices.ContainsFunc(findings, func(f *edi.Error) bool { return f.Severity == edi.SeverityError && f.Path != "" }) {
				t.Errorf("%s: rejected without a location: %v", name, findings)
			}
			continue
		}
		stored, err := json.Marshal(d)
		if err != nil {
			t.Fatal(err)
		}
		if text := strings.ReplaceAll(string(stored), "-", ""); !strings.Contains(text, strings.ReplaceAll(m.value, "-", "")) && !lost[name] {
			at := strings.Index(m.text, m.value)
			lost[name] = true
			t.Errorf("the value %s of %s is lost: %s", m.value, name, m.text[max(at-200, 0):min(at+60, len(m.text))])
		}
	}
}

func TestNoXMLValueIsLost(t *testing.T) {
	t.Parallel()
	var names []string
	for _, dir := range []string{"internal/store/documents/testdata/xml", "internal/format/docwrite/ubl/testdata", "internal/doc/en16931/testdata", "internal/format/xmldoc/testdata"} {
		more, _ := filepath.Glob(testkit.Root(t, dir) + "/*.xml") // the pattern is valid
		names = append(names, more...)
	}
	for _, root := range []string{"Invoice", "CreditNote", "DespatchAdvice", "rsm:CrossIndustryInvoice"} {
		t.Run(root, func(t *testing.T) {
			t.Parallel()
			var inputs []string
			for _, name := range names {
				if b, err := os.ReadFile(name); err != nil {
					t.Fatal(err)
				} else if strings.Contains(string(b), "</"+root+">") {
					inputs = append(inputs, string(b))
				}
			}
			checkNoXMLValueIsLost(t, inputs, 1000)
		})
	}
}
