// Package guide implements partner guides: the requirements that one partner has for one message type. A guide is
// used in both directions. [Map] adds its findings to a received document, [Guide.Complete] writes its constants into a
// message that was composed from JSON, and [Guide.CheckOutbound] finds the reasons to refuse a message.
//
// docs/reference/guides.md describes the file format.
package guide

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/doc/rule"
)

// The syntaxes of messages, in addition to edi.SyntaxXML.
const (
	edifact = "edifact"
	x12     = "x12"
)

// Guide is a compiled guide. It is immutable.
type Guide struct {
	Text        string // the guide file
	Message     string // the message type, such as INVOIC or 810
	Name        string
	Description string
	Version     string // such as D.96A, D.01B.EAN010, 005010 or 004010VICS; may be empty

	Profile string
	// Qualifiers holds the guide's own roles, in the order of the file. The first qualifier with a role is written.
	Qualifiers roles.Entries
	// Roles combines Profile and Qualifiers. It is nil if the guide has neither.
	Roles *roles.Set

	Envelope    Envelope
	ItemNumbers []string // X12 element 235: the qualifiers to write, in order

	Segments     []Segment
	ForbidOthers bool // segments that match no entry are forbidden
	Rules        []Rule

	syntax    string
	tables    *structure.Tables // the built-in tables with those of the guide; nil if it has none
	tableName string            // the guide name in its directory line
	tableType edi.MessageType   // the message type in that directory
	received  *roles.Set        // Roles on top of the partner's settings
	broken    string            // why a stored guide does not compile
}

// Envelope holds the values to write in the interchange header.
type Envelope struct {
	Delimiters edi.Delimiters // X12; a zero field leaves the choice to the writer

	Password, PasswordQualifier     string // UNB S005
	ApplicationReference, Agreement string // UNB 0026 and 0032
}

// Use says whether a segment or element must occur.
type Use string

// The uses.
const (
	Optional  Use = "optional"
	Required  Use = "required"
	Forbidden Use = "forbidden"
	Constant  Use = "constant" // required, and added to a message that is written from JSON
)

// Segment is a requirement for the segments that match a pattern, in each occurrence of one part of the message.
type Segment struct {
	Pattern  Pattern
	Name     string
	In       string // a part, such as "line", or the text of party
	Use      Use
	Max      int // 0 means no limit
	When     *rule.Expression
	Elements []Element

	party *Pattern // the segment that opens the part, if that is a party's group
}

// Element is a requirement for a simple element or a component.
type Element struct {
	Position
	Name      string
	Use       Use
	Codes     []string
	Pattern   string // a regular expression for the whole value
	MaxLength int    // in characters; 0 means no limit

	Value   string            // the only permitted value, which is also written
	Replace map[string]string // codes to write in place of the writer's

	pattern *regexp.Regexp
}

// Position is the place of a value in a segment, counted from 1. Component is 0 if the guide names none.
type Position struct{ Element, Component int }

// Rule is a business rule.
type Rule struct {
	Name, Message string
	Each          rule.Scope
	When, Assert  *rule.Expression // When may be nil
}

// For returns the guide for a message type, or nil if the set has none. It is compiled on first use. If that fails,
// because the guide was stored by a later release, no message passes it.
func For(set *guideset.Set, messageType string) *Guide {
	if !set.Has(messageType) {
		return nil
	}
	return set.Compiled(messageType, func(text string) any {
		g, faults := parse(text, messageType)
		if len(faults) > 0 {
			return &Guide{Text: text, Message: messageType, broken: fmt.Sprintf("line %d: %s", faults[0].Line, faults[0].Text)}
		}
		if g.Roles != nil {
			g.received = g.rolesOver(set.Profile, set.Roles)
		}
		return g
	}).(*Guide)
}

// rolesOver returns the guide's profile and qualifiers as overrides of the given ones.
func (g *Guide) rolesOver(profile string, base roles.Settings) *roles.Set {
	var settings roles.Settings
	for kind, entries := range g.Qualifiers {
		settings[kind] = map[string]string{}
		maps.Copy(settings[kind], base[kind])
		for _, e := range entries {
			settings[kind][e.Qualifier] = e.Role
		}
	}
	set, ok := roles.New(cmp.Or(g.Profile, profile), settings)
	if !ok {
		set, _ = roles.New(roles.Automatic, settings) // which always exists
	}
	return set
}

// Tables returns the structure tables of the guide, with the name to pass to their methods. It returns nil if g is nil
// or has no tables.
func (g *Guide) Tables() (tables *structure.Tables, name string) {
	if g == nil {
		return nil, ""
	}
	return g.tables, g.tableName
}

// Type returns the message type with the guide's version, if it has one.
func (g *Guide) Type() edi.MessageType {
	t := edi.MessageType{Type: g.Message}
	if m := edifactVersion.FindStringSubmatch(g.Version); m != nil {
		t.Version, t.Release, t.AssociationCode = m[1], m[2], m[3]
	} else if m := x12Version.FindStringSubmatch(g.Version); m != nil {
		t.Release, t.AssociationCode = m[1], m[2]
	}
	return t
}

var (
	edifactVersion = regexp.MustCompile(`^([A-Z0-9])\.([0-9A-Z]{1,3})(?:\.([A-Z0-9]{1,6}))?$`)
	x12Version     = regexp.MustCompile(`^(00[0-9]{4})([A-Z0-9]{0,6})$`)
)

// label returns the name of a position as the syntax's users write it: IT105, or BGM 1.4.
func (g *Guide) label(tag string, at Position) string {
	format, separator := "%s %d", "."
	if g.syntax == x12 {
		format, separator = "%s%02d", "-"
	}
	if at.Component == 0 {
		return fmt.Sprintf(format, tag, at.Element)
	}
	return fmt.Sprintf(format+"%s%d", tag, at.Element, separator, at.Component)
}
