package guide

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/rule"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
)

// The codes of the findings.
const (
	CodeSegment = "guide-segment"
	CodeRule    = "guide-rule"
)

// maxFindings limits the findings with each code, for one message.
const maxFindings = 25

// Finding is a violation of a guide, with the details that locate it in the document.
type Finding struct {
	*edi.Error

	// Missing is the tag of a segment that the part at Location lacks.
	Missing string

	// For a rule: the index of the line or package, and the field that it concerns, if that is known.
	Scope rule.Scope
	Index int
	Field string
}

// Map maps a received message with read. If the set has a guide for its type, the guide's roles are used and its
// findings are added, as warnings.
func Map(set *guideset.Set, ic *edi.Interchange, i int, b *edi.Body, by mapping.Reading, read mapping.Reader) (*model.Document, []*edi.Error) {
	g := For(set, ic.Messages[i].Type.Type)
	if g == nil {
		return read(ic, i, b, &by)
	}
	if g.received != nil {
		by.Roles = g.received
	}
	by.CheckOnly = false
	d, findings := read(ic, i, b, &by)
	if d == nil {
		return nil, findings
	}
	mapped, subject := len(findings), d
	if d.Class == msgtype.Generic && g.class() != msgtype.Generic { // the partner has not opted in to the class
		subject, _ = readers.Map(ic, i, b, &by) // the findings would concern a document that is not stored
	}
	for _, f := range g.check(ic.Messages[i].Type, b, subject, edi.SeverityWarning) {
		findings = append(findings, f.Error)
	}
	d.Detail.Findings = append(d.Detail.Findings, model.Findings(findings[mapped:])...)
	return d, findings
}

// CheckOutbound returns the violations of the guide in a message to send, as errors.
func (g *Guide) CheckOutbound(ic *edi.Interchange, i int, b *edi.Body) (list []Finding) {
	var errs []*edi.Error
	if g.tables != nil {
		errs = g.tables.Check(ic, i, b, edi.SeverityError, g.tableName)
	}
	d, findings := readers.Map(ic, i, b, &mapping.Reading{Roles: g.Roles})
	for _, e := range slices.Concat(errs, findings) {
		if e.Severity >= edi.SeverityError {
			list = append(list, Finding{Error: e})
		}
	}
	if d == nil {
		return list
	}
	return append(list, g.check(ic.Messages[i].Type, b, d, edi.SeverityError)...)
}

// checker is the state of checking one message.
type checker struct {
	*Guide
	body       body
	evaluation *rule.Evaluation
	parts      map[string][]span
	severity   edi.Severity

	found   []Finding
	counts  map[string]int // by code
	omitted bool
}

// body adapts a received message.
type body struct{ *edi.Body }

func (b body) count() int                { return b.Len() }
func (b body) is(i int, tag string) bool { return b.Segments[i].Is(tag) }

func (b body) get(i int, at Position) string {
	s := &b.Segments[i]
	s = cmp.Or(b.Recode(s), s)
	return model.TrimBlanks(s.Get(at.Element, max(at.Component, 1)))
}

func (g *Guide) check(t *edi.MessageType, b *edi.Body, d *model.Document, severity edi.Severity) []Finding {
	c := &checker{Guide: g, body: body{b}, evaluation: rule.On(cmp.Or(d, &model.Document{})), severity: severity, counts: map[string]int{}}
	if d == nil && (len(g.Rules) > 0 || slices.ContainsFunc(g.Segments, func(s Segment) bool { return s.When != nil })) {
		c.report(Finding{}, CodeRule, invalid, b.Start(), "the guide's expressions cannot be evaluated, because the message cannot be mapped")
	}
	if g.broken != "" {
		c.report(Finding{}, CodeRule, invalid, b.Start(), "the partner's guide for %s cannot be used (%s); correct it", g.Message, g.broken)
		return c.found
	}
	if b.XML == nil {
		c.parts = g.parts(c.body)
		c.checkVersion(t)
		c.checkSegments()
	}
	for i := range g.Rules {
		c.checkRule(&g.Rules[i])
	}
	if c.omitted {
		c.found = append(c.found, Finding{Error: &edi.Error{Code: checks.More, Severity: edi.SeverityNote, Location: b.Start(),
			Text: fmt.Sprintf("further violations of the guide are not listed; the limit is %d of each kind", maxFindings)}})
	}
	return c.found
}

// errorCode is the code that an acknowledgement reports: of EDIFACT element 0085, and of X12 element 720 for a segment
// or 723 for an element.
type errorCode struct{ edifact, segment, element string }

var (
	missing    = errorCode{"13", "3", "1"}
	unexpected = errorCode{"15", "2", "10"}
	repeated   = errorCode{"35", "5", "12"}
	invalid    = errorCode{"12", "8", "7"}
	tooLong    = errorCode{"39", "8", "5"}
)

func (c *checker) report(f Finding, code string, kind errorCode, at edi.Location, format string, args ...any) {
	if c.counts[code]++; c.counts[code] > maxFindings {
		c.omitted = true
		return
	}
	f.Error = &edi.Error{Code: code, Severity: c.severity, Location: at, Text: fmt.Sprintf(format, args...)}
	switch {
	case c.syntax == edifact:
		f.Standard = kind.edifact
	case c.syntax == x12 && at.Element > 0:
		f.Standard = kind.element
	case c.syntax == x12:
		f.Standard = kind.segment
	}
	c.found = append(c.found, f)
}

// at returns the location of segment i, but never that of the header, which is not at fault.
func (c *checker) at(i int) edi.Location {
	if c.body.XML != nil {
		return c.body.Start()
	}
	return c.body.Segments[min(max(i, 1), c.body.Len()-1)].Location(0, 0)
}

func (c *checker) checkVersion(t *edi.MessageType) {
	want, version := c.Type(), c.Version
	if version == "" && c.tables != nil { // the table would not apply to another directory
		want, version = c.tableType, strings.Trim(c.tableType.Version+"."+c.tableType.Release, ".")
	}
	if version != "" && (t.Version != want.Version || t.Release != want.Release ||
		want.AssociationCode != "" && t.AssociationCode != want.AssociationCode) {
		got := strings.Trim(t.Version+"."+t.Release+"."+t.AssociationCode, ".")
		if c.syntax == x12 {
			got = t.Release + t.AssociationCode
		}
		c.report(Finding{}, CodeSegment, invalid, c.at(0), "the message has version %s, but the guide requires %s", model.Shorten(got), version)
	}
}

func (c *checker) checkSegments() {
	listed := make([]bool, c.body.Len())
	for i := range c.Segments {
		s := &c.Segments[i]
		if s.When != nil {
			applies, err := c.evaluation.Holds(s.When, 0)
			if err != nil {
				c.report(Finding{}, CodeRule, invalid, c.at(0), "the guide's condition for %s could not be evaluated: %s", s.label(), reason(err))
			}
			if !applies {
				continue
			}
		}
		for _, part := range c.spansOf(s, c.body, c.parts) {
			c.checkPart(s, part, listed)
		}
	}
	for i := 1; i < len(listed)-1 && c.ForbidOthers; i++ {
		if !listed[i] {
			name := c.body.Segments[i].Tag()
			if slices.ContainsFunc(c.Segments, func(s Segment) bool { return s.Pattern.Tag == name }) {
				name += " " + c.body.get(i, Position{Element: 1})
			}
			c.report(Finding{}, CodeSegment, unexpected, c.at(i), "the guide does not list %s in this part of the message", model.Shorten(name))
		}
	}
}

// checkPart checks one occurrence of the part that s applies to, and marks the segments that match s.
func (c *checker) checkPart(s *Segment, part span, listed []bool) {
	count := 0
	for i := part.from; i < part.to; i++ {
		if !s.Pattern.matches(c.body, i) {
			continue
		}
		listed[i] = true
		if count++; s.Use == Forbidden {
			c.report(Finding{}, CodeSegment, unexpected, c.at(i), "the guide forbids %s %s", s.label(), s.Place())
		} else if s.Max > 0 && count == s.Max+1 {
			c.report(Finding{}, CodeSegment, repeated, c.at(i), "the guide permits at most %d of %s %s", s.Max, s.label(), s.Place())
		}
		for k := range s.Elements {
			e := &s.Elements[k]
			text := c.body.get(i, e.Position)
			problem, kind := e.violation(text)
			whole := Element{MaxLength: e.MaxLength} // the requirements that concern every component
			if e.Use == Forbidden {
				whole.Use = Forbidden
			}
			for component := 2; e.Component == 0 && problem == "" && component <= c.body.Segments[i].Components(e.Element); component++ {
				problem, kind = whole.violation(c.body.get(i, Position{e.Element, component}))
			}
			if problem != "" {
				at := c.body.Segments[i].Location(e.Element, max(e.Component, 1))
				c.report(Finding{}, CodeSegment, kind, at, "%s %s", c.elementLabel(s, e), problem)
			}
		}
	}
	if count == 0 && (s.Use == Required || s.Use == Constant) {
		at := c.at(part.from)
		if c.syntax == x12 { // AK301 names the missing segment
			at.Tag = s.Pattern.Tag
		}
		c.report(Finding{Missing: s.Pattern.Tag}, CodeSegment, missing, at, "%s is missing; the guide requires it %s", s.label(), s.Place())
	}
}

// violation describes what is wrong with the value of an element, as the rest of a sentence, or returns "".
func (e *Element) violation(text string) (string, errorCode) {
	is := func(format string, args ...any) string {
		return fmt.Sprintf("is %q, but the guide ", model.Shorten(text)) + fmt.Sprintf(format, args...)
	}
	switch {
	case text == "" && (e.Use == Required || e.Value != ""):
		return "is missing; the guide requires it", missing
	case text == "":
	case e.Use == Forbidden:
		return is("forbids it"), unexpected
	case e.Value != "" && text != e.Value:
		return is("requires %q", e.Value), invalid
	case len(e.Codes) > 12 && !slices.Contains(e.Codes, text):
		return is("does not list this code"), invalid
	case e.Codes != nil && !slices.Contains(e.Codes, text):
		return is("permits only %s", strings.Join(e.Codes, ", ")), invalid
	case e.MaxLength > 0 && utf8.RuneCountInString(text) > e.MaxLength:
		return is("permits at most %d characters", e.MaxLength), tooLong
	case e.pattern != nil && !e.pattern.MatchString(text):
		return is("requires the pattern %s", e.Pattern), invalid
	}
	return "", errorCode{}
}

func named(label, name string) string {
	if name == "" {
		return label
	}
	return label + " (" + name + ")"
}

func (s *Segment) label() string { return named(s.Pattern.Text, s.Name) }

func (g *Guide) elementLabel(s *Segment, e *Element) string {
	label := g.label(s.Pattern.Tag, e.Position)
	if len(s.Pattern.values) > 0 {
		return named(label+" of "+s.Pattern.Text, cmp.Or(e.Name, s.Name))
	}
	return named(label, e.Name)
}

// Place describes the part that s applies to, as in "in each line".
func (s *Segment) Place() string {
	switch {
	case s.party != nil:
		return "in the group of " + s.In
	case s.In == inLine || s.In == inPackage || s.In == inOrder:
		return "in each " + s.In
	}
	return "in the " + s.In
}

// checkRule reports each part of the document for which the rule is false or cannot be evaluated.
func (c *checker) checkRule(r *Rule) {
	count := c.evaluation.Count(r.Each)
	for i := 0; i < count && c.counts[CodeRule] <= maxFindings; i++ {
		applies, passed, err := true, true, error(nil)
		if r.When != nil {
			applies, err = c.evaluation.Holds(r.When, i)
		}
		if applies {
			passed, err = c.evaluation.Holds(r.Assert, i)
		}
		if passed && err == nil {
			continue
		}
		subject := []string{"the document", fmt.Sprint("line ", i+1), fmt.Sprint("package ", i+1)}[r.Each]
		f, at := Finding{Scope: r.Each, Index: i, Field: r.Assert.Field}, c.locate(r.Each, i, count)
		if err == nil {
			c.report(f, CodeRule, invalid, at, "%s violates rule %s: %s", subject, r.Name, strings.TrimSuffix(r.Message, "."))
			continue
		}
		c.report(f, CodeRule, invalid, at, "rule %s could not be evaluated for %s (%s): %s", r.Name, subject, reason(err), strings.TrimSuffix(r.Message, "."))
		if errors.Is(err, rule.ErrCost) {
			return
		}
	}
}

// reason returns the text of an evaluation error, which may quote the partner's data.
func reason(err error) string {
	return fmt.Sprintf("%.100s", strings.ToValidUTF8(strings.ReplaceAll(err.Error(), "\x00", ""), ""))
}

// locate returns the first segment of line or package i, or the start of the message if the document has a different
// number of them than the message has parts.
func (c *checker) locate(scope rule.Scope, i, count int) edi.Location {
	var spans []span
	switch scope {
	case rule.Line:
		spans = c.parts[inLine]
	case rule.Package:
		if spans = c.parts[inPackage]; c.syntax == edifact { // the model has the first CPS as a package
			spans = slices.Compact(slices.Concat(c.parts[inShipment], spans))
		}
	}
	if len(spans) != count {
		return c.at(0)
	}
	return c.at(spans[i].from)
}
