package x12

import (
	"cmp"
	"math"
	"strconv"

	"github.com/edigw/edigw/edi"
)

func (s *scan) st(seg *edi.Segment) {
	s.endMessage(seg)
	at := seg.Location(0, 0)
	if s.TooLong(seg) || s.Full(at) {
		return
	}
	if s.Group < 0 {
		s.Report(-1, edi.SeverityError, "gs-missing", "022", at, "a transaction set is outside any group: GS is missing, or GE is misplaced")
	}
	m := edi.Message{Reference: s.Kept(trim(seg.Get(2, 1))), Type: s.messageType(seg)}
	i, first := s.OpenMessage(seg, m)
	if t := m.Type.Type; len(t) != 3 || !capital(t[0]) || !capital(t[1]) || !capital(t[2]) {
		s.Report(i, edi.SeverityError, "st-incomplete", "6", seg.Location(1, 1), "invalid transaction set identifier %q (ST01): expected three digits", edi.Clip([]byte(t)))
	}
	switch {
	case m.Reference == "":
		s.Report(i, edi.SeverityError, "st-incomplete", "7", seg.Location(2, 1), "ST has no control number (ST02)")
	case len(m.Reference) < 4 || len(m.Reference) > 9:
		s.Report(i, edi.SeverityWarning, "st-control-number-length", "7", seg.Location(2, 1), "control number %q (ST02) must have four to nine characters", edi.Clip([]byte(m.Reference)))
	}
	if first >= 0 && !s.reader.UnreliableMessageReferences {
		s.Report(i, edi.SeverityError, "message-reference-duplicate", "23", seg.Location(2, 1),
			"control number %s (ST02) is already used in this group, by transaction set %d of the interchange", edi.Clip([]byte(m.Reference)), first+1)
	}
	if s.Group >= 0 {
		s.functional(i, seg)
	}
}

// functional warns if the type of transaction set i does not match its group's functional identifier (GS01).
func (s *scan) functional(i int, seg *edi.Segment) {
	group, t := s.IC.Groups[s.Group].FunctionalID, s.IC.Messages[i].Type.Type
	if want, ok := functionalIDs[t]; ok && want != group {
		s.Report(i, edi.SeverityWarning, "functional-id-mismatch", "", seg.Location(1, 1),
			"a transaction set of type %s belongs in a group of type %s (GS01), but this group is of type %s", t, want, edi.Clip([]byte(group)))
	}
}

// functionalIDs maps the most common transaction set types to their GS01.
var functionalIDs = map[string]string{
	"810": "IN", "856": "SH", "850": "PO", "855": "PR", "860": "PC", "820": "RA", "846": "IB", "830": "PS", "862": "SS",
	"997": "FA", "999": "FA", "824": "AG", "861": "RC", "867": "PT", "832": "SC", "940": "OW", "945": "SW", "204": "SM", "214": "QM", "210": "IM",
}

// FunctionalID returns the GS01 for a transaction set, or "" if it is not known.
func FunctionalID(set string) string { return cmp.Or(functionalIDs[set], uncheckedFunctionalIDs[set]) }

// uncheckedFunctionalIDs are used for writing, but received groups are not checked against them.
var uncheckedFunctionalIDs = map[string]string{
	"180": "AN", "270": "HS", "271": "HB", "753": "RF", "754": "RG", "811": "CI", "812": "CD", "816": "OR", "834": "BE",
	"835": "HP", "837": "HC", "840": "RQ", "843": "RR", "852": "PD", "864": "TX", "865": "CA", "869": "RS", "870": "RS",
	"875": "OG", "880": "GP", "943": "AR", "944": "RE", "947": "AW", "990": "GF",
}

// kind caches the message type of the most recent ST.
type kind struct {
	group          int
	id, convention string // ST01 and ST03 as sent
	of             *edi.MessageType
}

// messageType returns the type given by ST01, ST03 and GS08; sets of the same type share one value. A version such as
// 005010X222A1 is split into the release 005010 and the association code X222A1.
func (s *scan) messageType(seg *edi.Segment) *edi.MessageType {
	if k := &s.kind; k.of != nil && k.group == s.Group && string(seg.RawElement(1)) == k.id && string(seg.RawElement(3)) == k.convention {
		return k.of
	}
	version, agency := "", ""
	if s.Group >= 0 {
		version, agency = s.IC.Groups[s.Group].Version, s.IC.Groups[s.Group].Agency
	}
	convention := trim(seg.Get(3, 1))
	s.kind = kind{group: s.Group, id: string(seg.RawElement(1)), convention: string(seg.RawElement(3))}
	name := string(seg.RawElement(1)) + "\x00" + convention + "\x00" + version + "\x00" + agency
	if s.kind.of = s.types[name]; s.kind.of != nil {
		return s.kind.of
	}
	if len(s.types) >= MaxTypes {
		s.Stop("too-many-types", "024", seg.Location(1, 0), "the interchange has more than %d transaction set types", MaxTypes)
	} else if s.types == nil {
		s.types = make(map[string]*edi.MessageType)
	}
	t := &edi.MessageType{Type: trim(seg.Get(1, 1)), Release: version, Agency: agency, Convention: convention}
	if len(version) > 6 {
		t.Release, t.AssociationCode = version[:6], version[6:]
	}
	if convention != "" { // ST03 takes precedence over GS08
		t.AssociationCode = convention
		if len(convention) > 6 && convention[:6] == t.Release {
			t.AssociationCode = convention[6:]
		}
	}
	s.types[name], s.kind.of = t, t
	return t
}

func (s *scan) se(seg *edi.Segment) error {
	if s.Open < 0 {
		if s.Group >= 0 {
			s.Report(edi.OfGroup(s.Group), edi.SeverityError, "st-missing", "", seg.Location(0, 0), "SE has no matching ST")
		} else {
			s.Report(-1, edi.SeverityError, "st-missing", "022", seg.Location(0, 0), "SE has no matching ST")
		}
		s.orphans = false
		return nil
	}
	i := s.Message()
	segments := s.Lex.Segments[s.Open : s.Next+1]
	s.Measure(segments)
	report := func(severity edi.Severity, code, standard string, e int, text string, args ...any) {
		s.Report(i, severity, code, standard, seg.Location(e, 1), text, args...)
	}
	s.count(seg, 1, len(segments), "se-count-mismatch", "4", "SE01", "segments", "the transaction set", report)
	controlNumbers(seg, 2, s.IC.Messages[i].Reference, "se-reference-mismatch", "3", "SE02", "ST02", report)
	body := &edi.Body{Segments: segments, Charset: s.reader.transportCharset(segments)}
	s.declared = body.Charset != nil
	s.characters(i, segments)
	s.declared = false
	s.Judge(i, body)
	return s.Deliver(i, body)
}

// endMessage closes a transaction set that is still open when seg, another header or trailer, is reached.
func (s *scan) endMessage(seg *edi.Segment) {
	if s.Open >= 0 {
		seg.Number = int32(s.IC.Segments)
		s.seMissing(seg.Location(0, 0))
	}
}

// seMissing closes the open transaction set, which ends before at, and reports its missing SE.
func (s *scan) seMissing(at edi.Location) {
	segments := s.Lex.Segments[s.Open:s.Next]
	s.Measure(segments)
	i := s.Message()
	s.characters(i, segments)
	m := &s.IC.Messages[i]
	at = edi.Location{Offset: at.Offset, Segment: len(segments) + 1, Tag: "SE"}
	s.Report(i, edi.SeverityError, "se-missing", "2", at, "transaction set %s has no SE trailer", edi.Clip([]byte(m.Reference)))
	s.CutMessage()
}

// reporting is the callback with which count and controlNumbers report a finding in element e.
type reporting func(severity edi.Severity, code, standard string, e int, text string, args ...any)

// count checks a control count against the actual count. Leading zeros are allowed unless RefuseLeadingZeros is set.
func (s *scan) count(seg *edi.Segment, e, counted int, code, standard, name, what, where string, report reporting) {
	text := trim(seg.Get(e, 1))
	switch n, err := strconv.ParseInt(text, 10, 64); {
	case text == "":
		report(edi.SeverityError, code, standard, e, "%s is missing; %s has %d %s", name, where, counted, what)
	case !edi.Digits(text) || err != nil || n > math.MaxInt32:
		report(edi.SeverityError, code, standard, e, "%s is %q, which is not a valid count; %s has %d %s", name, edi.Clip([]byte(text)), where, counted, what)
	case int(n) != counted:
		report(edi.SeverityError, code, standard, e, "%s declares %d %s, but %s has %d", name, n, what, where, counted)
	case text[0] == '0' && n > 0 && s.reader.RefuseLeadingZeros:
		report(edi.SeverityError, "leading-zeros", standard, e, "%s has leading zeros: %q"+edi.NotAllowed, name, edi.Clip([]byte(text)))
	case text[0] == '0' && n > 0 && s.Once("leading-zeros"):
		report(edi.SeverityNote, "leading-zeros", "", e, "%s has leading zeros: %q", name, edi.Clip([]byte(text)))
	}
}

// controlNumbers compares a trailer's control number with its header's.
// QUIRK: trailers often omit the header's leading zeros. That is unambiguous, so it is only a warning.
func controlNumbers(seg *edi.Segment, e int, header, code, standard, name, headerName string, report reporting) {
	text := trim(seg.Get(e, 1))
	switch {
	case text == header:
	case text == "":
		report(edi.SeverityError, code, standard, e, "%s is missing; %s is %q", name, headerName, edi.Clip([]byte(header)))
	case edi.Digits(text) && edi.Digits(header) && number(text) == number(header) && len(text) < 19 && len(header) < 19:
		report(edi.SeverityWarning, code, "", e, "%s is %s and %s is %s; they differ only in leading zeros", name, text, headerName, header)
	default:
		report(edi.SeverityError, code, standard, e, "%s is %q, but %s is %q", name, edi.Clip([]byte(text)), headerName, edi.Clip([]byte(header)))
	}
}

// number converts a string of digits to an int. It ignores digits after the 18th, to avoid overflow.
func number(s string) int {
	n := 0
	for i := 0; i < len(s) && i < 18; i++ {
		n = n*10 + int(s[i]-'0')
	}
	return n
}
