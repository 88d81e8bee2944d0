package mapping

import (
	"fmt"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// MaxFindings limits the errors that are listed for one message, and separately its notes and warnings.
const MaxFindings = 50

// State is the document that a reader is filling, with its findings and the locations of its values.
type State struct {
	Interchange *edi.Interchange
	Doc         *model.Document
	At          edi.Location // the start of the message
	Release     string       // of its directory or version; "" if it is not known
	Guide       roles.Guide  // the roles of its qualifiers
	Places      Places

	Line      *model.Line // the line that is being read, or nil
	PackageAt int         // the position of the package that is being read, from 1; 0 for none

	CheckOnly  bool // see Reading.CheckOnly
	WholeUnits bool // amounts are in whole units of the currency
	Ruled      bool // the rules of an EN 16931 profile are checked too
	TooLarge   bool // see Fits

	keepRejected bool // see Reading.KeepRejected

	policy   map[string]string // the action for each finding code
	errs     []*edi.Error
	Refused  int            // the number of errors, listed or not
	lesser   int            // the number of notes and warnings, listed or not
	unmapped []unmappedName // already reported by ReportUnmapped

	found       []foundReference // see AddFound
	foundValues int              // see GoodsReference
}

// unh is where the message begins, for what is said of the message as a whole.
func unh(ic *edi.Interchange, i int) edi.Location {
	at := edi.Location{Segment: 1, Tag: "UNH"}
	if ic.Syntax == "x12" {
		at.Tag = "ST"
	}
	if i >= 0 && i < len(ic.Messages) {
		at.Offset = ic.Messages[i].Offset
	}
	return at
}

// Begin starts a document of the given class from message i of ic. A nil Reading means the default settings.
func Begin(ic *edi.Interchange, i int, class string, by *Reading) State {
	if by == nil {
		by = &Reading{}
	}
	m := State{Interchange: ic, policy: by.Checks, At: unh(ic, i), keepRejected: by.KeepRejected,
		CheckOnly: by.CheckOnly, Doc: &model.Document{Class: class, Test: ic.Test, MessageType: messageType(ic, i)}}
	if i >= 0 && i < len(ic.Messages) && ic.Messages[i].Type != nil {
		m.Release = ic.Messages[i].Type.Release
		m.Guide = by.Roles.For(ic.Syntax, ic.Messages[i].Type)
	} else {
		m.Guide = by.Roles.For(ic.Syntax, nil)
	}
	return m
}

// Role returns the role of a qualifier, or "" if the guide has none for it.
func (m *State) Role(k roles.Kind, qualifier string) string {
	role, _ := m.Guide.Role(k, qualifier)
	return role
}

// CurrentPackage returns the package that is being read, or nil.
func (m *State) CurrentPackage() *model.Package {
	if m.PackageAt == 0 {
		return nil
	}
	return &m.Doc.Packages[m.PackageAt-1]
}

// End returns the results of a [Reader]. The document is nil if an error was reported; see Reading.KeepRejected.
func (m *State) End() (*model.Document, []*edi.Error) {
	if over := m.Refused + m.lesser - len(m.errs); over > 0 && len(m.errs) > 0 {
		m.errs = append(m.errs, &edi.Error{Code: "more-findings", Severity: edi.SeverityNote, Text: fmt.Sprintf("%d further findings are not listed", over), Location: m.errs[len(m.errs)-1].Location})
	}
	if m.Refused > 0 && !m.keepRejected {
		return nil, m.errs
	}
	m.Doc.Detail.Findings = model.Findings(m.errs)
	return m.Doc, m.errs
}

// messageType gives INVOIC D.96A EAN008.
func messageType(ic *edi.Interchange, i int) string {
	if i < 0 || i >= len(ic.Messages) || ic.Messages[i].Type == nil {
		return ""
	}
	t := ic.Messages[i].Type
	s := append(make([]byte, 0, 64), t.Type...)
	switch {
	case t.Version != "" && t.Release != "":
		s = append(append(append(append(s, ' '), t.Version...), '.'), t.Release...)
	case t.Version != "" || t.Release != "":
		s = append(append(append(s, ' '), t.Version...), t.Release...)
	}
	if t.AssociationCode != "" {
		s = append(append(s, ' '), t.AssociationCode...)
	}
	return string(s)
}

// Off reports whether the partner's policy turns off a finding code.
func (m *State) Off(code string) bool {
	return len(m.policy) > 0 && checks.Of(m.policy, code) == checks.Off
}

// full reports whether no more lesser findings of a code are listed. The first of each
// always is, since a policy may have it refuse.
func (m *State) full(code string) bool {
	if m.lesser < MaxFindings {
		return false
	}
	for i := len(m.errs) - 1; i >= 0; i-- {
		if m.errs[i].Code == code {
			return true
		}
	}
	return false
}

// Report adds a finding, unless there are too many.
func (m *State) Report(severity edi.Severity, code, standard string, at edi.Location, text string) {
	count := &m.lesser
	if severity == edi.SeverityError {
		count = &m.Refused
	}
	full := false
	switch {
	case severity == edi.SeverityError:
		full = m.Refused >= MaxFindings
	case m.Off(code):
		return
	default:
		full = m.full(code)
	}
	if *count++; full {
		return
	}
	switch m.Interchange.Syntax {
	case "x12":
		standard = StandardX12(code, standard, at)
	case edi.SyntaxXML:
		if at.Path = m.Places.Root.At(at.Offset).Path(); standard < "A" { // a code of EDIFACT, not a rule ID
			standard = ""
		}
	}
	m.errs = append(m.errs, &edi.Error{Code: code, Standard: standard, Severity: severity, Text: text, Location: at})
}

// Listed reports whether a lesser finding of a code is to be listed, and counts one for
// which there is no place.
func (m *State) Listed(code string) bool {
	switch {
	case m.Off(code):
		return false
	case m.full(code):
		m.lesser++
		return false
	}
	return true
}

// Warn reports a warning. The code must be listed in package checks.
func (m *State) Warn(code string, at edi.Location, format string, args ...any) {
	if m.Listed(code) {
		m.Report(edi.SeverityWarning, code, "", at, fmt.Sprintf(format, args...))
	}
}

// Note reports a note. The code must be listed in package checks.
func (m *State) Note(code string, at edi.Location, format string, args ...any) {
	if m.Listed(code) {
		m.Report(edi.SeverityNote, code, "", at, fmt.Sprintf(format, args...))
	}
}
