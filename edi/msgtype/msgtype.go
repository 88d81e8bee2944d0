// Package msgtype describes each message type and document class once. Recognition of XML documents, content digests,
// drift comparison, search, partner settings and the API's enumerations all derive their lists from [Types] and
// [Classes]. The package imports only the standard library, so every other package can use it.
//
// A new message type is an entry in types.go, a sample in testdata, and a reader.
package msgtype

import (
	"slices"
	"strings"
)

// Type describes one message type.
type Type struct {
	Name string // as in UNH 0065, ST01 and a partner's types setting

	// Version and Release distinguish XML entries that share a name. They are empty in the first of those entries.
	Version, Release string

	Format   string
	Class    string // empty if the type is not mapped to a document
	TypeCode string // the UNTDID 1001 code that the type implies, if any
	XML      *XML   // nil in EDIFACT and X12, where the segment tags determine the layout; see [Opening]

	// WasGeneric is set if earlier releases stored the type as generic, although they had its class. Its documents keep
	// the stored key of a generic document, and a partner may send it only if its types setting lists it.
	WasGeneric bool
}

// Lookup returns the first entry with the given name, or nil.
func Lookup(name string) *Type {
	for i := range Types {
		if Types[i].Name == name {
			return &Types[i]
		}
	}
	return nil
}

// WasGeneric reports whether a mapped message type may also have been stored as a generic document.
func WasGeneric(name string) bool {
	t := Lookup(name)
	return t != nil && t.XML == nil && (t.WasGeneric || t.Class != "" && ClassOf(t.Class).Former == Generic)
}

// IsPayable reports whether messages of the named type move money.
func IsPayable(name string) bool {
	c := ClassOfType(name)
	return c != nil && c.Payable
}

// Formats returns the names of all formats, in the order of the table.
func Formats() (names []string) {
	for i := range Types {
		if !slices.Contains(names, Types[i].Format) {
			names = append(names, Types[i].Format)
		}
	}
	return names
}

// IsXML reports whether a format is an XML syntax.
func IsXML(format string) bool {
	for i := range Types {
		if Types[i].Format == format {
			return Types[i].XML != nil
		}
	}
	return false
}

// FormatOf returns the format of a message type as documents store it: the name, optionally followed by a space and
// the version, as in "INVOIC D.96A" or "CII-INVOICE D.13B". It also covers types that have no entry.
func FormatOf(stored string) string {
	name, version, _ := strings.Cut(stored, " ")
	version, release, _ := strings.Cut(version, ".")
	format := ""
	for i := range Types {
		if t := &Types[i]; t.Name == name && (format == "" || t.Version == version && t.Release == release) {
			format = t.Format
		}
	}
	if format != "" {
		return format
	}
	if prefix, _, found := strings.Cut(name, "-"); found && IsXML(prefix) { // a later release has stored it
		return prefix
	}
	if name != "" && name[0] >= '0' && name[0] <= '9' {
		return X12
	}
	return EDIFACT
}
