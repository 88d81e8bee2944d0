package guide

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/doc/rule"
)

// This file finds the requirements that no message can match. Every message would pass them, so they are mistakes.

var envelopeSegments = []string{"UNA", "UNB", "UNG", "UNE", "UNZ", "ISA", "GS", "GE", "IEA", "TA1"}

// builtInTypes lists the message types and directories that have a built-in table, by syntax.
var builtInTypes = map[string]struct {
	messages    []string
	directories []edi.MessageType
}{
	edifact: {[]string{"INVOIC", "DESADV"},
		[]edi.MessageType{{Version: "D", Release: "96A"}, {Version: "D", Release: "01B"}, {Version: "D", Release: "14B"}}},
	x12: {[]string{"810", "856"}, []edi.MessageType{{Release: "004010"}, {Release: "005010"}}},
}

// references returns the tables by which entries are judged, with the directories to look in: that of the guide if it
// has a table, and otherwise all that are built in. There are none for a version that is later than those.
func (p *parser) references() (*structure.Tables, []edi.MessageType) {
	if p.tables != nil {
		return p.tables, []edi.MessageType{p.tableType}
	}
	tables, err := builtIn()
	switch t := p.Type(); {
	case err != nil, p.syntax == x12 && t.Release > "005010", p.syntax == edifact && t.Release > "14B" && t.Release < "87":
		return nil, nil
	case tables.Items(p.syntax, &t, "") != nil:
		return tables, []edi.MessageType{t}
	}
	return tables, builtInTypes[p.syntax].directories
}

// mayOccur reports false if the message type has tables, and none has the tag in the given part.
func (p *parser) mayOccur(tag, part string) bool {
	tables, directories := p.references()
	known := false
	for _, t := range directories {
		t.Type = p.Message
		items := tables.Items(p.syntax, &t, p.tableName)
		if known = known || items != nil; hasTag(p.itemsIn(part, items), tag) {
			return true
		}
	}
	switch tag {
	case "UNH", "ST":
		return part == inMessage || part == inHeader
	case "UNT", "SE":
		return part == inMessage || part == inSummary
	}
	return !known
}

// itemsIn returns the positions of a message that can be in a part. It may return more than those.
func (g *Guide) itemsIn(part string, items []structure.Item) []structure.Item {
	body := slices.IndexFunc(items, func(it structure.Item) bool { return hasTag([]structure.Item{it}, g.lineTag()) })
	switch {
	case part == inMessage, body < 0 && (part == inHeader || part == inSummary):
		return items
	case body < 0:
		return nil
	case part == inHeader:
		return items[:body]
	case part == inSummary:
		return items[body+1:]
	case part == inLine:
		return groupOf(items, g.lineTag())
	}
	return items[body : body+1]
}

func hasTag(items []structure.Item, tag string) bool {
	return slices.ContainsFunc(items, func(it structure.Item) bool { return it.Tag == tag || hasTag(it.Members, tag) })
}

// maxLength returns the most characters that fit a position of a segment, or 0 if the segment has no such position.
// Segments are the same in all messages of a directory. known is false if no table describes the segment.
func (p *parser) maxLength(tag string, at Position) (length int, known bool) {
	tables, directories := p.references()
	for _, t := range directories {
		for _, t.Type = range append([]string{p.Message}, builtInTypes[p.syntax].messages...) {
			lengths := tables.Lengths(p.syntax, &t, p.tableName, tag)
			known = known || lengths != nil
			if component := max(at.Component, 1); at.Element <= len(lengths) && component <= len(lengths[at.Element-1]) {
				length = max(length, lengths[at.Element-1][component-1])
			}
		}
	}
	return length, known
}

// checkPosition reports a position that a segment does not have.
func (p *parser) checkPosition(n node, tag string, at Position) (length int) {
	length, known := p.maxLength(tag, at)
	if known && length == 0 {
		p.fault(n, "%s does not exist; elements are counted from the tag, and a component is written as 1.2 in elements, or "+
			"follows %q in a segment", p.label(tag, at), map[string]string{edifact: ":", x12: ">"}[p.syntax])
	}
	return length
}

// checkPattern reports a pattern that no segment can match.
func (p *parser) checkPattern(n node, pattern *Pattern) {
	switch {
	case slices.Contains(envelopeSegments, pattern.Tag):
		p.fault(n, "%s is part of the envelope, and segments applies only to the message; use envelope for the values to write", pattern.Tag)
		return
	case !p.mayOccur(pattern.Tag, inMessage):
		p.fault(n, "%s has no segment %s; correct the tag, or add the segment with a structure table", p.Message, pattern.Tag)
		return
	}
	for _, v := range pattern.values {
		length := p.checkPosition(n, pattern.Tag, v.Position)
		isCode := length > 0 && length <= 3 // longer values may be numbers, whose signs do not count, or text
		switch {
		case v.text != strings.TrimSpace(v.text):
			p.fault(n, "the value %.40q starts or ends with a space", v.text)
		case isCode && (len(v.text) > length || !qualifier.MatchString(v.text)):
			p.fault(n, "%s is one code of up to %d upper-case letters or digits, not %.40q; write an entry for each code, or "+
				"leave the position empty to match any", p.label(pattern.Tag, v.Position), length, v.text)
		}
	}
}

// checkPart reports an entry whose segment cannot occur in its part.
func (p *parser) checkPart(n node, s *Segment) {
	tag := s.Pattern.Tag
	if s.party == nil && !p.mayOccur(tag, s.In) || s.party != nil && tag != s.party.Tag && !slices.Contains(partyTags[p.syntax], tag) {
		p.fault(n, "%s cannot occur %s of %s; correct the key in", tag, s.Place(), p.Message)
	}
}

// class returns the class of the guide's documents.
func (g *Guide) class() string {
	if c := msgtype.ClassOfType(g.Message); c != nil {
		return c.Name
	}
	return msgtype.Generic
}

// checkScope reports a rule for each line or package of documents that have none.
func (p *parser) checkScope(n node, scope rule.Scope) {
	if scope != rule.Document && p.syntax != "" && p.class() == msgtype.Generic {
		p.fault(n, "%s is not mapped to lines or packages; use segments instead", p.Message)
	}
}

var mappedField = regexp.MustCompile(`\bdoc\.(lines|packages|totals|currency|due_date|supplier|buyer|party|date|detail\.(parties|dates|invoice))\b`)

// checkFields reports an expression over fields that are empty in every document of a type without a mapping.
func (p *parser) checkFields(n node, source string) {
	if name := mappedField.FindString(source); name != "" && p.syntax != "" && p.class() == msgtype.Generic {
		p.fault(n, "%s is stored as a generic document, which has no %s", p.Message, strings.TrimPrefix(name, "doc."))
	}
}
