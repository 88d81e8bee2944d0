package edifact

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
)

// maxValue is the maximum length of a value in UNB, in characters. ISO 9735-1 allows an..35. Longer values are
// tolerated up to this limit, which keeps the UNB of a reply that repeats them parseable.
const maxValue = 256

// readUNB fills ic from its UNB (ISO 9735-1 annex C). An error means that neither an interchange key nor a CONTRL can
// be derived from the header. Scan reports less serious faults.
func readUNB(ic *edi.Interchange, unb edi.Segment) *edi.Error {
	ic.SyntaxID = unb.Get(1, 1)
	ic.SyntaxVersion = unb.Get(1, 2)
	ic.Encoding = unb.Get(1, 4)
	ic.Sender = party(unb, 2)
	ic.Recipient = party(unb, 3)
	ic.SenderRouting = [2]string{trim(unb.Get(2, 3)), trim(unb.Get(2, 4))}
	ic.RecipientRouting = [2]string{trim(unb.Get(3, 3)), trim(unb.Get(3, 4))}
	ic.Date, ic.Time = moment(unb, 4)
	ic.ControlReference = trim(unb.Get(5, 1))
	ic.ApplicationReference = trim(unb.Get(7, 1))
	ic.AckRequested = unb.Get(9, 1) == "1"
	ic.ReceiptRequested = unb.Get(9, 1) == "2"
	ic.Agreement = trim(unb.Get(10, 1))
	ic.Test = testIndicator(unb.Get(11, 1))
	for _, m := range [...]struct {
		value   string
		element int
		what    string
	}{
		{ic.Sender.ID, 2, "the sender (0004)"},
		{ic.Recipient.ID, 3, "the recipient (0010)"},
		{ic.ControlReference, 5, "the interchange control reference (0020)"},
	} {
		if m.value == "" {
			return &edi.Error{Severity: edi.SeverityError, Code: "unb-incomplete", Standard: "13", Location: unb.Location(m.element, 1),
				Text: "UNB lacks " + m.what + ", so the interchange cannot be identified or acknowledged"}
		}
	}
	tooLong := func(e, c int) *edi.Error {
		return &edi.Error{Severity: edi.SeverityError, Code: "unb-malformed", Standard: "39", Location: unb.Location(e, c),
			Text: fmt.Sprintf("a value in %s has more than %d characters; the standard allows 35", inUNB(e), maxValue)}
	}
	for _, e := range [...]int{5, 7, 10} { // simple elements, which may span several values
		if utf8.RuneCountInString(unb.Get(e, 1)) > maxValue {
			return tooLong(e, 1)
		}
	}
	for v := range unb.Values() { // these values are copied into keys, acknowledgements and the database
		if strings.ContainsFunc(v.Text, unicode.IsControl) {
			return &edi.Error{Severity: edi.SeverityError, Code: "unb-malformed", Standard: "21", Location: unb.Location(v.Element, v.Component),
				Text: inUNB(v.Element) + " contains a line break or another control character"}
		}
		if utf8.RuneCountInString(v.Text) > maxValue {
			return tooLong(v.Element, v.Component)
		}
	}
	return nil
}

// inUNB describes element e of UNB for an error message.
func inUNB(e int) string {
	switch e {
	case 2:
		return "the sender (S002)"
	case 3:
		return "the recipient (S003)"
	case 5:
		return "the interchange control reference (0020)"
	}
	return "UNB"
}

// testIndicator reports whether 0035 marks a test. Besides 1, version 4 defines 2 (syntax only), 3 and 4 (echo) and 5
// (service provider test), none of which is production data.
func testIndicator(v string) bool {
	return len(v) == 1 && v[0] >= '1' && v[0] <= '5'
}

func party(s edi.Segment, e int) edi.Party {
	return edi.Party{ID: trim(s.Get(e, 1)), Qualifier: trim(s.Get(e, 2))}
}

// moment parses S004: the date (0017) as YYMMDD or, in version 4, CCYYMMDD, and the time (0019). It returns the date as
// CCYYMMDD, or "" if it is invalid.
// QUIRK: senders use both date lengths in every syntax version.
func moment(s edi.Segment, e int) (date, clock string) {
	date, clock = trim(s.Get(e, 1)), trim(s.Get(e, 2))
	if len(date) == 6 {
		century := "20"
		if date >= "70" { // EDIFACT began in 1987
			century = "19"
		}
		date = century + date
	}
	if !edi.Digits(date) || len(date) != 8 {
		return "", clock
	}
	if _, err := time.Parse("20060102", date); err != nil {
		return "", clock
	}
	return date, clock
}

// versionCompatible is the profile of syntax version 4 that is compatible with version 3 (ISO 9735-11). It is read without a
// repetition separator, and answered in version 3.
const versionCompatible = "X"

// digitsOf0017 returns the length of the date in S004: six digits before syntax version 4, and eight in version 4.
func digitsOf0017(version string) int {
	if version == "4" || version == versionCompatible {
		return 8
	}
	return 6
}

// trim removes trailing spaces, which are not significant (ISO 9735-1 §9).
func trim(s string) string { return strings.TrimRight(s, " ") }
