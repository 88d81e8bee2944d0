package segments

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
)

// real reads a number of type R: an explicit decimal point, an optional minus, and
// from later releases on an exponent. There is no decimal comma in X12: one is no
// number, since it could mark thousands as well.
func (m *reader) real(s *segment, e int) model.Number {
	raw := model.TrimBlanks(s.get(e, 1))
	if raw == "" {
		return model.Number{}
	}
	mantissa, power, scientific := strings.Cut(raw, "E")
	if strings.ContainsRune(mantissa, ',') && strings.Trim(mantissa, "0123456789,.-") == "" {
		return m.notNumber(s, e, raw, "X12 numbers use a decimal point, and no comma")
	}
	n, fault := model.ParseNumber(mantissa)
	exponent, err := 0, error(nil)
	if scientific {
		exponent, err = strconv.Atoi(power)
	}
	switch {
	case fault != nil && fault.Standard == "37" && !fault.Tolerated, err != nil, !n.Valid() && fault == nil:
		return m.notNumber(s, e, raw, expectedNumber)
	case fault != nil && (!fault.Tolerated || fault.Standard == "37"):
		return m.notNumber(s, e, raw, fault.Text)
	case exponent < -model.MaxDigits || exponent > model.MaxDigits:
		return m.notNumber(s, e, raw, fmt.Sprintf("the exponent expands the number to more than %d digits", model.MaxDigits))
	}
	if exponent != 0 && n.Valid() {
		if n = model.NumberOf(n.Decimal().Shift(int32(exponent))); model.CountDigits(n) > model.MaxDigits {
			return m.notNumber(s, e, raw, fmt.Sprintf("the exponent expands the number to more than %d digits", model.MaxDigits))
		}
	}
	return n
}

// implied reads a number of type N2: digits with two decimals implied, and an optional
// minus. "10050" is 100.50. A decimal point in it is refused: whether the sender means
// what the point says, or what the type says, is a hundredfold.
func (m *reader) implied(s *segment, e int) model.Number {
	raw := model.TrimBlanks(s.get(e, 1))
	if raw == "" {
		return model.Number{}
	}
	if strings.ContainsAny(raw, ".,") {
		return m.notNumber(s, e, raw, "the element has two implied decimals (type N2) and must not contain a decimal mark")
	}
	n, fault := model.ParseNumber(raw)
	if fault != nil && fault.Standard == "37" && !fault.Tolerated {
		return m.notNumber(s, e, raw, expectedNumber)
	} else if fault != nil {
		return m.notNumber(s, e, raw, fault.Text)
	}
	return model.WithScale(n, 2)
}

// expectedNumber names the usual cause of text in a numeric element.
const expectedNumber = "expected a number; send only the number here, and check that no element separator before it is " +
	"missing or extra"

func (m *reader) notNumber(s *segment, e int, raw, why string) model.Number {
	m.Report(edi.SeverityError, "invalid-number", "37", s.Location(e, 1), fmt.Sprintf("%s%02d is %q: %s", s.tag, e, model.Shorten(raw), why))
	return model.Number{}
}

// dateX12 reads CCYYMMDD, or YYMMDD as it was before 004010, with a time HHMM… where
// there is one; false where there is no date. An impossible one refuses the message.
func (m *reader) dateX12(s *segment, date, clock int) (value string, ok bool) {
	raw := model.TrimBlanks(s.get(date, 1))
	if strings.Trim(raw, "0") == "" { // QUIRK: zeros are sent for "no date"
		s.unread(date, 1)
		return "", false
	}
	if len(raw) != 8 && len(raw) != 6 {
		m.Report(edi.SeverityError, "invalid-date", "12", s.Location(date, 1), fmt.Sprintf("%q is not a valid date (CCYYMMDD)", model.Shorten(raw)))
		return "", false
	}
	value, ok = model.ParseInstant(raw)
	if !ok {
		m.Report(edi.SeverityError, "invalid-date", "12", s.Location(date, 1), fmt.Sprintf("%q is not a valid date (CCYYMMDD)", model.Shorten(raw)))
		return "", false
	}
	if len(raw) == 6 && m.centuries() {
		m.Warn("date-format", s.Location(date, 1), "date %s has a two-digit year and was read as %s; version 004010 and later require a four-digit year", raw, value)
	}
	if clock == 0 {
		return value, true
	}
	hours := model.TrimBlanks(s.get(clock, 1))
	if hours == "" {
		return value, true
	}
	full := strings.ReplaceAll(value, "-", "") + hours[:min(6, len(hours)&^1)]
	if instant, fine := model.ParseInstant(full); fine && len(hours) >= 4 {
		return instant, true
	}
	m.Warn("invalid-time", s.Location(clock, 1), "%q is not a valid time (HHMM)", model.Shorten(hours))
	return value, true
}

// centuries reports whether dates have eight digits in the message's version.
func (m *reader) centuries() bool { return m.Release >= "004010" }

// day is the part of a value that is a date.
func day(value string) string { return value[:min(10, len(value))] }

// dtmX12 reads DTM: qualifier, date, time, and a period in DTM05 and DTM06.
func (m *reader) dtmX12(s *segment) (model.Date, bool) {
	d := model.Date{Qualifier: s.get(1, 1), Raw: s.get(2, 1)}
	d.Role = m.Role(roles.Dates, d.Qualifier)
	if clock := s.get(3, 1); clock != "" {
		d.Raw += " " + clock
	}
	d.Zone = s.get(4, 1)
	if s.get(6, 1) != "" {
		s.unreadElements(2, 3)
		d.Format, d.Raw = s.get(5, 1), s.get(6, 1)
		format := formatX12(d.Format)
		read, fault := model.ReadDate(d.Raw, format)
		switch {
		case format == "":
			m.Note("date-format", s.Location(5, 1), "date format %s is not supported; the value is stored as sent", model.Shorten(d.Format))
		case fault == model.DateUnlike && d.Format != "RD8": // which always had to be one
			m.Note("date-format", s.Location(6, 1), "%q does not match date format %s and is stored as sent", model.Shorten(d.Raw), d.Format)
		case fault == model.DateEmpty:
			m.Warn("date-empty", s.Location(6, 1), "DTM %s has no date", model.Shorten(d.Qualifier))
		case fault == model.DateUnlike, fault == model.DateImpossible:
			m.Report(edi.SeverityError, "invalid-date", "12", s.Location(6, 1), fmt.Sprintf("%q is not a valid date in format %s", model.Shorten(d.Raw), d.Format))
			return d, false
		default:
			if fault == model.DateMismatch {
				m.Warn("date-format", s.Location(6, 1), "%s does not match date format %s, so its format was inferred from its length", model.Shorten(d.Raw), d.Format)
			}
			d.Value, d.End = read.Value, read.End
		}
		return d, true
	}
	var ok bool
	if d.Value, ok = m.dateX12(s, 2, 3); !ok && d.Raw == "" {
		m.Warn("date-empty", s.Location(2, 1), "DTM %s has no date", model.Shorten(d.Qualifier))
	}
	if !ok {
		s.unreadAll()
	}
	return d, ok
}

// formatX12 gives the code of 2379 for one of X12's 1250, "" where there is none.
func formatX12(code string) string {
	switch code {
	case "D6":
		return "101"
	case "D8":
		return "102"
	case "DT":
		return "203"
	case "TM":
		return "401"
	case "TS":
		return "402"
	case "CM":
		return "610"
	case "CY":
		return "602"
	case "RD6":
		return "717"
	case "RD8":
		return "718"
	case "RDT":
		return "719"
	}
	return ""
}
