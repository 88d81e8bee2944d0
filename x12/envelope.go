package x12

import (
	"fmt"

	"github.com/edigw/edigw/edi"
)

// service handles seg if it is an envelope segment, and reports whether it was.
func (s *scan) service(seg *edi.Segment, tag string) (known bool, err error) {
	switch tag {
	case "ISA", "GS", "ST", "SE", "GE", "IEA":
		if s.Open >= 0 && !s.Fits() { // the set may end here
			return true, nil
		}
	}
	switch tag {
	case "ISA":
		s.Content.AddWithout(seg, isaOmissions...)
		if err := s.isa(seg); err != nil {
			return true, err
		}
	case "GS":
		s.Content.AddWithout(seg, gsOmissions...)
		s.gs(seg)
	case "ST":
		s.Content.Add(seg, s.High())
		s.st(seg)
	case "SE":
		s.Content.Add(seg, s.High())
		return true, s.se(seg)
	case "GE":
		s.Content.Add(seg, false)
		s.ge(seg)
	case "IEA":
		s.Content.Add(seg, false)
		s.iea(seg)
	case "TA1", "ISB", "ISE", "ISX":
		if s.Open >= 0 || s.Group >= 0 || len(s.IC.Groups) > 0 {
			return false, nil
		}
		s.Content.Add(seg, s.High())
		s.services(seg, tag)
	default:
		return false, nil
	}
	s.orphans = false
	if tag != "ST" && s.Open < 0 {
		s.characters(-1, s.Lex.Segments[s.Next:s.Next+1])
	}
	return true, nil
}

// Elements excluded from ContentDigest: the date and time of preparation, and the delimiters.
var (
	isaOmissions = []edi.Omission{{Element: 9}, {Element: 10}, {Element: 11}, {Element: 16}}
	gsOmissions  = []edi.Omission{{Element: 4}, {Element: 5}}
)

// isa reports the header faults that Split tolerates. It returns an error only if the payload cannot be read.
func (s *scan) isa(seg *edi.Segment) error {
	ic := s.IC
	if s.Open >= 0 || ic.Segments > 1 {
		s.Report(-1, edi.SeverityError, "isa-repeated", "022", seg.Location(0, 0), "the interchange contains a second ISA")
		return nil
	}
	head, err := s.Payload.Slice(ic.Offset, min(MaxHeader, ic.Length))
	if err != nil {
		return err
	}
	h, _, _, _ := s.reader.anyISA(head) // Split has already rejected a malformed ISA
	at := func(e int) edi.Location {
		return edi.Location{Offset: ic.Offset + int64(h.at[e]), Segment: 1, Tag: "ISA", Element: e}
	}
	if !h.fixed {
		for e := 1; e < 16; e++ {
			if len(h.element[e]) != isaWidths[e] {
				s.Forgive(-1, edi.SeverityWarning, s.reader.RefuseUnpadded, "isa-width", "022", at(e),
					"ISA%02d has %d characters instead of %d (X12.5); ISA was parsed by its element separators instead of by position", e, len(h.element[e]), isaWidths[e])
				break
			}
		}
	}
	if h.blank {
		s.Report(-1, edi.SeverityWarning, "terminator-blank", "004", at(16), "there are spaces between ISA16 and the segment terminator %q", ic.Delimiters.Terminator)
	}
	s.isaValues(&h, at)
	return nil
}

// isaValues checks the values of ISA that do not identify the interchange.
func (s *scan) isaValues(h *isa, at func(int) edi.Location) {
	ic := s.IC
	version := ic.SyntaxVersion
	switch {
	case !controlVersion(version):
		s.Report(-1, edi.SeverityError, "isa-version-unsupported", "017", at(12), "unsupported control version %q (ISA12): expected 00200 to 00801", edi.Clip([]byte(version)))
	case version >= "00402" && ic.Delimiters.Repetition == 0:
		s.Report(-1, edi.SeverityWarning, "repetition-separator-unusable", "026", at(11),
			"%q (ISA11) is not a usable repetition separator for control version %s; elements are not split into repetitions", h.value(11), version)
	}
	if v := h.value(13); !edi.Digits(v) || len(v) > 9 {
		s.Report(-1, edi.SeverityError, "isa-control-number-invalid", "018", at(13), "invalid control number %q (ISA13): expected nine digits", edi.Clip([]byte(v)))
	} else if len(v) < 9 {
		s.Report(-1, edi.SeverityWarning, "isa-control-number-short", "018", at(13), "control number %s (ISA13) has fewer than nine digits; it is read as %s", v, ic.ControlReference)
	}
	if ic.Date == "" {
		s.Add(-1, &edi.Error{Code: codeDate, Standard: "014", Severity: edi.SeverityWarning, Location: at(9), Value: h.value(9),
			Text: fmt.Sprintf("invalid date %q (ISA09): expected YYMMDD", edi.Clip(h.element[9]))})
	}
	if !clock(ic.Time) {
		s.Report(-1, edi.SeverityWarning, "isa-time-invalid", "015", at(10), "invalid time %q (ISA10): expected HHMM", edi.Clip(h.element[10]))
	}
	switch h.value(14) {
	case "0", "1":
	default:
		s.Report(-1, edi.SeverityWarning, "isa-acknowledgement-request-invalid", "019", at(14), "invalid acknowledgement request %q (ISA14): expected 0 or 1; it is read as 0", h.value(14))
	}
	switch h.value(15) {
	case "P", "T":
	case "I":
		s.Report(-1, edi.SeverityError, "isa-usage-unsupported", "020", at(15), "information-only interchanges (ISA15 = I) are not processed; use P or T")
	default:
		s.Report(-1, edi.SeverityError, "isa-usage-invalid", "020", at(15), "invalid usage indicator %q (ISA15): expected P (production) or T (test)", h.value(15))
	}
	for _, q := range [...]struct {
		element  int
		standard string
	}{{5, "005"}, {7, "007"}} {
		if len(h.value(q.element)) != 2 {
			s.Report(-1, edi.SeverityWarning, "isa-qualifier-invalid", q.standard, at(q.element), "invalid qualifier %q (ISA%02d): expected two characters", h.value(q.element), q.element)
		}
	}
}

// controlVersion reports whether v is an existing or plausible future control version (ISA12).
func controlVersion(v string) bool {
	return len(v) == 5 && edi.Digits(v) && v >= "00200" && v <= "00899"
}

// clock reports whether v is HHMM, HHMMSS or HHMMSSD(D).
func clock(v string) bool {
	if !edi.Digits(v) || len(v) != 4 && len(v) != 6 && len(v) != 7 && len(v) != 8 {
		return false
	}
	return v[:2] < "24" && v[2:4] < "60" && (len(v) < 6 || v[4:6] < "61")
}

// codeDate is the code of the warning about an invalid ISA09. The finding's Value holds ISA09.
const codeDate = "isa-date-invalid"

// codeTA1 is the code of the note that the interchange contains a TA1.
const codeTA1 = "ta1-received"

// services handles the segments allowed between ISA and the first GS: interchange acknowledgements (TA1), network
// service requests (ISB and ISE, before 00402) and the syntax extension (ISX, from 00704 on).
func (s *scan) services(seg *edi.Segment, tag string) {
	switch tag {
	case "TA1":
		s.answers++
		s.Report(-1, edi.SeverityNote, codeTA1, "", seg.Location(0, 0), "TA1 for outbound interchange %s: acknowledgement code %s, note code %s",
			edi.Clip(seg.RawElement(1)), edi.Clip(seg.RawElement(4)), edi.Clip(seg.RawElement(5)))
	case "ISX":
		if seg.Get(1, 1) != "" {
			s.Report(-1, edi.SeverityError, "isx-unsupported", "022", seg.Location(1, 1), "a release character in ISX is not supported; send the interchange without one")
		}
	default:
		s.Report(-1, edi.SeverityNote, "network-request", "", seg.Location(0, 0), "%s is a network service request and is ignored", tag)
	}
}

func (s *scan) iea(seg *edi.Segment) {
	s.endMessage(seg)
	at := seg.Location(0, 0)
	s.endGroup(at)
	if s.IC.Complete {
		s.Report(-1, edi.SeverityError, "iea-repeated", "022", at, "the interchange contains a second IEA")
		return
	}
	s.IC.Complete = true
	n := len(s.IC.Groups)
	report := func(severity edi.Severity, code, standard string, e int, text string, args ...any) {
		s.Report(-1, severity, code, standard, seg.Location(e, 1), text, args...)
	}
	if n == 0 && s.answers == 0 {
		report(edi.SeverityError, "interchange-empty", "024", 0, "the interchange contains neither a group nor a TA1")
	}
	// QUIRK: in an interchange that contains only a TA1, some senders count it as a group.
	if n == 0 && s.answers > 0 && trim(seg.Get(1, 1)) == "1" {
		report(edi.SeverityNote, "iea-count-mismatch", "", 1, "the group count (IEA01) includes the TA1, which is not a group")
	} else {
		s.count(seg, 1, n, "iea-count-mismatch", "021", "IEA01", "groups", "the interchange", report)
	}
	controlNumbers(seg, 2, s.IC.ControlReference, "iea-reference-mismatch", "001", "IEA02", "ISA13", report)
}
