package guide

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/doc/rule"
)

// Parse compiles a guide file. If it has mistakes, Parse returns them in the order of their lines, and no guide.
func Parse(text string) (*Guide, []guideset.Fault) { return parse(text, "") }

// Faults is a guideset.Checker.
func Faults(messageType, text string) []guideset.Fault {
	_, faults := parse(text, messageType)
	return faults
}

// parse is Parse for a guide that must be for the given message type, unless that is empty.
func parse(text, messageType string) (*Guide, []guideset.Fault) {
	p := &parser{Guide: &Guide{Text: text}}
	if root, ok := p.root(text); ok {
		p.mapping(root, []string{"kind", "message"},
			field{"kind", func(n node) { p.oneOf(n, "Guide") }},
			field{"message", func(n node) { p.message(n, messageType) }},
			field{"name", p.prose(&p.Name, 200)},
			field{"description", p.prose(&p.Description, 2000)},
			field{"version", p.segmented(p.version)},
			field{"profile", p.segmented(func(n node) { p.Profile = p.oneOf(n, append([]string{roles.Automatic}, roles.Names()...)...) })},
			field{"roles", p.segmented(p.roles)},
			field{"structure", p.segmented(p.structure)},
			field{"envelope", p.segmented(p.envelope)},
			field{"item_numbers", p.segmented(p.itemNumbers)},
			field{"segments", p.segmented(func(n node) { p.sequence(n, maxSegments, p.segment) })},
			field{"other_segments", p.segmented(func(n node) { p.ForbidOthers = p.oneOf(n, "optional", "forbidden") == "forbidden" })},
			field{"rules", func(n node) { p.sequence(n, maxRules, p.rule) }},
		)
	}
	if len(p.faults) > 0 {
		slices.SortStableFunc(p.faults, func(a, b guideset.Fault) int { return cmp.Compare(a.Line, b.Line) })
		return nil, p.faults
	}
	if p.Profile != "" || slices.ContainsFunc(p.Qualifiers[:], func(list []roles.Entry) bool { return list != nil }) {
		p.Roles = p.rolesOver(roles.Automatic, roles.Settings{})
	}
	return p.Guide, nil
}

var (
	edifactType = regexp.MustCompile(`^[A-Z]{6}$`)
	x12Type     = regexp.MustCompile(`^[0-9]{3}$`)
	qualifier   = regexp.MustCompile(`^[A-Z0-9]{1,3}$`)
	ruleName    = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,59}$`)

	passwordQualifier = regexp.MustCompile(`^[!-~]{2}$`) // element 0025 is an2
)

func (p *parser) message(n node, expected string) {
	name, ok := p.scalar(n)
	switch {
	case !ok:
	case expected != "" && name != expected:
		p.fault(n, "the guide is for %.40s, but it is listed under %s", name, expected)
	case slices.Contains([]string{"CONTRL", "997", "999"}, name):
		p.fault(n, "acknowledgements cannot have a guide")
	case slices.ContainsFunc(msgtype.Types, func(t msgtype.Type) bool { return t.Name == name && t.XML != nil }):
		p.syntax = edi.SyntaxXML
	case edifactType.MatchString(name):
		p.syntax = edifact
	case x12Type.MatchString(name):
		p.syntax = x12
	default:
		p.fault(n, "must be a message type such as INVOIC, 810 or UBL-INVOICE, not %.40q", name)
	}
	p.Message = name
}

// segmented restricts a key to EDIFACT and X12. If the syntax is unknown, its fault has been reported.
func (p *parser) segmented(read func(node)) func(node) {
	return func(n node) {
		if p.syntax == edi.SyntaxXML {
			p.fault(n, "applies only to EDIFACT and X12; the guide for an XML document has only rules")
		} else if p.syntax != "" {
			read(n)
		}
	}
}

func (p *parser) version(n node) {
	if p.syntax == x12 {
		p.matching(&p.Version, x12Version, "a version such as 004010 or 005010VICS")(n)
	} else {
		p.matching(&p.Version, edifactVersion, "a directory such as D.96A or D.01B.EAN010")(n)
	}
}

func (p *parser) roles(n node) {
	var fields []field
	for _, list := range roles.Lists {
		words := []string{roles.None}
		for _, w := range list.Words {
			words = append(words, w.Role)
		}
		fields = append(fields, field{list.Name, func(n node) {
			p.entries(n, func(key, value node) {
				var e roles.Entry
				p.matching(&e.Qualifier, qualifier, "a qualifier of 1 to 3 upper-case letters or digits")(key)
				e.Role = p.oneOf(value, words...)
				p.Qualifiers[list.Kind] = append(p.Qualifiers[list.Kind], e)
			})
		}})
	}
	p.mapping(n, nil, fields...)
}

var (
	builtIn       = sync.OnceValues(structure.BuiltIn)
	directoryLine = regexp.MustCompile(`(?m)^\s*directory\s+([^#\n]*)`)
)

// structure reads a table in the format of --tables. It extends the built-in tables alone, so that a guide gives the
// same result wherever it is used.
func (p *parser) structure(n node) {
	text, ok := p.scalar(n)
	if !ok {
		return
	}
	tables, err := builtIn()
	if err == nil {
		tables, err = tables.With("guide", strings.NewReader(text))
	}
	if e, ok := errors.AsType[*structure.FormatError](err); ok && e.File == "guide" {
		p.faultInText(n, e.Line, e.Text)
		return
	} else if err != nil {
		p.fault(n, "%v", err)
		return
	}
	var words []string
	if m := directoryLine.FindStringSubmatch(text); m != nil {
		words = strings.Fields(m[1])
	}
	directory := strings.Join(words, " ")
	t, stated := edi.MessageType{Type: p.Message}, p.Type()
	if p.syntax == edifact && len(words) > 1 {
		t.Version, words = words[0], words[1:]
	}
	if len(words) > 0 {
		t.Release, p.tableName = words[0], strings.Join(words[1:], " ")
	}
	switch {
	case tables.Items(p.syntax, &t, p.tableName) == nil:
		p.fault(n, "there is no message %s in %s directory %s; define it in the table", p.Message, p.syntax, directory)
	case p.Version != "" && (t.Version != stated.Version || t.Release != stated.Release):
		p.fault(n, "the table is for directory %s, but the guide's version is %s", directory, p.Version)
	default:
		p.tables, p.tableType = tables, t
	}
}

// printable returns the form of a value of at most n characters that every character set has.
func printable(n int) *regexp.Regexp {
	return regexp.MustCompile(fmt.Sprintf(`^[!-~]([ -~]{0,%d}[!-~])?$`, n-2))
}

var separator = regexp.MustCompile("^[\n\x1c-\x1f!-+/:-@[-^`{-~]$")

func (p *parser) envelope(n node) {
	e := &p.Envelope
	if p.syntax == edifact {
		text := func(into *string, limit int) func(node) {
			return p.matching(into, printable(limit), fmt.Sprintf("at most %d ASCII characters", limit))
		}
		p.mapping(n, nil, field{"password", text(&e.Password, 14)},
			field{"password_qualifier", p.matching(&e.PasswordQualifier, passwordQualifier, "two characters, such as AA or BB")},
			field{"application_reference", text(&e.ApplicationReference, 14)}, field{"agreement", text(&e.Agreement, 35)})
		if e.Password == "" && e.PasswordQualifier != "" {
			p.fault(n, "password_qualifier needs a password")
		}
		return
	}
	used := ""
	delimiter := func(into *byte) func(node) {
		return func(n node) {
			var s string
			switch p.matching(&s, separator, "one punctuation character that cannot be part of a number")(n); {
			case s == "":
			case strings.Contains(used, s):
				p.fault(n, "%q is already another separator", s)
			case s == "\n" && into != &e.Delimiters.Terminator:
				p.fault(n, "only the segment terminator can be a line break")
			case into == &e.Delimiters.Repetition && p.Version < "004020":
				p.fault(n, "needs a version of 004020 or later; before that, ISA11 is U")
			default:
				*into, used = s[0], used+s
			}
		}
	}
	d := &e.Delimiters
	p.mapping(n, nil, field{"element_separator", delimiter(&d.Element)}, field{"component_separator", delimiter(&d.Component)},
		field{"repetition_separator", delimiter(&d.Repetition)}, field{"segment_terminator", delimiter(&d.Terminator)})
}

func (p *parser) itemNumbers(n node) {
	if p.syntax != x12 {
		p.fault(n, "applies only to X12; in EDIFACT, use replace on element 2.2 of PIA")
		return
	}
	p.sequence(n, 15, func(item node) {
		var code string
		p.matching(&code, qualifier, "a qualifier such as UP or IN")(item)
		p.ItemNumbers = append(p.ItemNumbers, code)
	})
}

func (p *parser) rule(n node) {
	var r Rule
	p.mapping(n, []string{"name", "assert", "message"},
		field{"name", func(n node) {
			p.matching(&r.Name, ruleName, "up to 60 letters, digits and hyphens")(n)
			if r.Name != "" && slices.ContainsFunc(p.Rules, func(o Rule) bool { return o.Name == r.Name }) {
				p.fault(n, "another rule has the name %s", r.Name)
			}
		}},
		field{"each", func(n node) {
			scopes := map[string]rule.Scope{"line": rule.Line, "package": rule.Package}
			r.Each = scopes[p.oneOf(n, "document", "line", "package")]
			p.checkScope(n, r.Each)
		}},
		field{"when", func(n node) { r.When = p.expression(n, r.Each) }},
		field{"assert", func(n node) { r.Assert = p.expression(n, r.Each) }},
		field{"message", p.prose(&r.Message, 300)},
	)
	p.Rules = append(p.Rules, r)
}

func (p *parser) expression(n node, scope rule.Scope) *rule.Expression {
	source, ok := p.scalar(n)
	if !ok {
		return nil
	}
	x, err := rule.Compile(strings.TrimRight(source, "\n"), scope)
	if e, ok := errors.AsType[*rule.Error](err); ok {
		p.faultInText(n, e.Line, e.Text)
	} else if err != nil {
		p.fault(n, "%v", err)
	} else {
		p.checkFields(n, source)
	}
	return x
}
