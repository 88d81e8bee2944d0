package partners

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/platform/textfile"
)

// maxGuides limits the size of all guides of a partner as Write writes them, in bytes, so that they fit a document.
const maxGuides = 128 << 10

// guides reads the guides of a partner: for each message type, the text of a guide file or a reference to one.
func (d *document) guides(into *map[string]string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if _, empty := n.(*ast.MappingNode); !empty && entriesOf(n) == nil {
			d.fault(n.GetToken(), path, "must be a mapping of message types to guides, like {INVOIC: {file: acme-invoic.yaml}}")
			return
		}
		*into, d.guideOrigins = map[string]string{}, guideset.Origins{}
		for _, e := range entriesOf(n) {
			key := keyOf(e)
			switch _, twice := (*into)[key]; {
			case twice:
				d.fault(e.Key.GetToken(), join(path, key), "duplicate key; a partner has one guide for each message type")
			case !messageType.MatchString(key):
				d.fault(e.Key.GetToken(), join(path, key), "must be an upper-case message type like INVOIC or 810")
			default:
				(*into)[key] = d.guideText(key, e.Value, join(path, key))
			}
		}
		if size := len(guidesYAML(*into)); size > maxGuides {
			d.fault(n.GetToken(), path, "the guides have %d bytes together; the limit is %d", size, maxGuides)
		}
	}
}

// guideText returns the text of one guide, and records where it starts.
func (d *document) guideText(key string, n ast.Node, path string) string {
	var text []byte
	switch entries := entriesOf(n); {
	case len(entries) == 1 && isKey(entries[0], "file"):
		var ok bool
		if text, ok = d.referenced(entries[0].Value, join(path, "file"), "put the text of the guide here instead"); !ok {
			return ""
		}
		name, _ := d.scalar(entries[0].Value, path)
		d.guideOrigins[key] = guideset.Origin{File: d.resolve(name)}
	case entries != nil:
		d.fault(n.GetToken(), path, "must be {file: PATH}, or the text of the guide: write `%s: |` and indent the guide below it", key)
		return ""
	default:
		s, ok := d.scalar(n, path)
		if !ok {
			return ""
		}
		text = []byte(s)
		if block, ok := n.(*ast.LiteralNode); ok && strings.HasPrefix(block.Start.Value, "|") {
			lines := strings.TrimLeft(block.Value.GetToken().Origin, "\n")
			d.guideOrigins[key] = guideset.Origin{File: d.file, Line: d.before + block.Start.Position.Line,
				Column: len(lines) - len(strings.TrimLeft(lines, " "))}
		}
	}
	text, err := textfile.Decode(text)
	if err != nil {
		d.fault(n.GetToken(), path, "%v", err)
		return ""
	}
	guide := strings.TrimRight(noBreakSpaces.Replace(string(text)), " \t\n") + "\n"
	if !utf8.ValidString(guide) || strings.ContainsFunc(guide, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }) {
		d.fault(n.GetToken(), path, "is not plain UTF-8 text: save the guide as UTF-8")
	}
	return guide
}

// GuideSet returns the value of Policy.Guides for these settings.
func (s PartnerSpec) GuideSet() *guideset.Set {
	return guideset.New(s.Guides, s.Documents.Profile, s.Documents.settings())
}

// GuideFaults returns the mistakes that check finds in the partner's guides, each with the file and line it is on.
func (s Spec) GuideFaults(check guideset.Checker) (faults Faults) {
	if s.Partner == nil {
		return nil
	}
	for messageType, text := range sorted(s.Partner.Guides) {
		origin, located := s.GuideOrigins.Of(messageType)
		for _, f := range check(messageType, text) {
			key := strings.TrimSuffix("guides."+messageType+"."+f.Key, ".")
			if located {
				faults = append(faults, Fault{File: origin.File, Line: origin.Line + f.Line, Column: origin.Column + f.Column, Key: key, Text: f.Text})
			} else {
				faults = append(faults, s.fault(key, "line %d of the guide: %s", f.Line, f.Text))
			}
		}
	}
	return faults
}

// guideFaults returns the mistakes in the guides that specs add or change.
func (s *Store) guideFaults(before *configuration, specs []Spec) (faults Faults) {
	for _, spec := range specs {
		faults = slices.Concat(faults, spec.unusedGuides(), spec.GuideFaults(func(messageType, text string) []guideset.Fault {
			if old := before.partners[spec.Partner.ID]; s.CheckGuide == nil || old != nil && old.spec.Guides[messageType] == text {
				return nil
			}
			return s.CheckGuide(messageType, text)
		}))
	}
	return faults
}

// unusedGuides reports the guides for types that neither the gateway nor the partner's settings know. Such a type is
// probably mistyped, and its guide would never apply.
func (s Spec) unusedGuides() (faults Faults) {
	if s.Partner == nil {
		return nil
	}
	for name := range sorted(s.Partner.Guides) {
		if msgtype.Lookup(name) == nil && !slices.Contains(slices.Concat(s.Partner.acceptedTypes(), s.Partner.AgreedTypes.Send), name) {
			faults = append(faults, s.fault("guides."+name, "no %s is exchanged with this partner; correct the type, or add it to "+
				"types or agreed_types.send", name))
		}
	}
	return faults
}

// guidesYAML returns the guides key of a partner. A guide is written as a literal block, so that it stays readable,
// unless a block would not keep its text.
func guidesYAML(guides map[string]string) []byte {
	if len(guides) == 0 {
		return nil
	}
	out := bytes.NewBufferString("guides:\n")
	for messageType, text := range sorted(guides) {
		if strings.TrimLeft(text, " \t\n") != text || strings.ContainsAny(text, "\t\u2028\u2029\ufeff") || strings.Contains(text, " \n") {
			fmt.Fprintf(out, "  %q: %s\n", messageType, strconv.Quote(text))
			continue
		}
		fmt.Fprintf(out, "  %q: |\n", messageType)
		for line := range strings.Lines(text) {
			if line != "\n" {
				out.WriteString("    ")
			}
			out.WriteString(line)
		}
	}
	return out.Bytes()
}
