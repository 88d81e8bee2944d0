package gateway

import (
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// maxCellBytes exceeds the longest value of any column.
const maxCellBytes = 1000

var (
	// A spreadsheet that takes an identifier for a number rounds it, or adds decimals or digit grouping.
	reformattedNumber = regexp.MustCompile(`^(\d([.,]\d+)?[eE]\+\d+|\d+[.,]0|[1-9]\d{0,2}(,\d{3})+)$`)
	spreadsheetError  = regexp.MustCompile(`^(#N/A|#[A-Z/0]+[!?]|#{3,})$`)
	// ="007" and '007 are the two ways to make a spreadsheet keep digits as text.
	textCell = regexp.MustCompile(`^(?:="([^"]*)"|'(\d.*))$`)

	identifierColumns = []string{"sender", "recipient", "reference", "application", "to", "id", "number", "issuer"}
	keywordColumns    = []string{"partner", "kind", "syntax", "transport", "class"}
)

// normaliseCells trims and case-folds the values of row, and rejects values that no key can contain.
func normaliseCells(row *ImportRow) error {
	for _, c := range ImportColumns {
		cell := c.Value(row)
		v := norm.NFC.String(strings.TrimSpace(*cell)) // some exports separate accents from their letters
		if v == "" {
			*cell = v
			continue
		}
		if m := textCell.FindStringSubmatch(v); m != nil {
			v = strings.TrimSpace(m[1] + m[2])
		}
		switch {
		case len(v) > maxCellBytes:
			return rowFault(c.Name, "has %d bytes; the limit is %d", len(v), maxCellBytes)
		case !utf8.ValidString(v):
			return rowFault(c.Name, "is not valid UTF-8: save the file as UTF-8")
		case strings.ContainsFunc(v, unicode.IsControl):
			return rowFault(c.Name, "contains a control character")
		case strings.ContainsFunc(v, func(r rune) bool { return r == utf8.RuneError || unicode.Is(unicode.Cf, r) }):
			return rowFault(c.Name, "%+q contains an invisible or undecodable character: remove it", v)
		case spreadsheetError.MatchString(v):
			return rowFault(c.Name, "%s is a spreadsheet error, not a value: export the file again", v)
		case slices.Contains(identifierColumns, c.Name) && reformattedNumber.MatchString(v) && v == strings.TrimSpace(*cell):
			return rowFault(c.Name, `%s looks like a number reformatted by a spreadsheet: format the column as text `+
				`and export it again, or, if the value is correct, prefix it with an apostrophe: '%[1]s`, v)
		case slices.Contains(keywordColumns, c.Name):
			v = strings.ToLower(v)
		}
		*cell = v
	}
	return nil
}

var (
	dateLayouts = []string{
		"2006-1-2", "20060102", "060102", "2006/1/2", "2006.1.2", "2.1.2006",
		"2 Jan 2006", "2-Jan-2006", "2 January 2006", "Jan 2, 2006", "January 2, 2006",
		"2/1/2006", "1/2/2006", "2-1-2006", "1-2-2006",
	}
	timeLayouts = []string{"", "T15:04:05Z07:00", " 15:04:05Z07:00", "T15:04:05Z0700", " 15:04:05Z07", "T15:04:05", " 15:04:05",
		"T15:04", " 15:04", " 3:04:05 PM", " 3:04 PM"}
)

// readings returns the distinct times that s can mean: none if it is not a date, and two if day and month can be
// swapped. A time without a zone is UTC.
func readings(s string) (times []time.Time) {
	for _, clock := range timeLayouts {
		for _, date := range dateLayouts {
			t, err := time.Parse(date+clock, s)
			if err != nil {
				continue
			}
			if !strings.HasSuffix(date, "2006") { // the year comes first, so the order is known
				return []time.Time{t}
			}
			if !slices.ContainsFunc(times, t.Equal) {
				times = append(times, t)
			}
		}
		if len(times) > 0 {
			break
		}
	}
	return times
}

// parseTimeCell parses a date with an optional time of day.
func parseTimeCell(column, s string) (time.Time, error) {
	switch times := readings(s); len(times) {
	case 0:
		return time.Time{}, rowFault(column, "must be a date such as 2026-01-31 or 2026-01-31T14:05:06Z, not %q", s)
	case 1:
		return times[0], nil
	default:
		return time.Time{}, rowFault(column, "%q is ambiguous: write %s or %s", s,
			times[0].Format(time.DateOnly), times[1].Format(time.DateOnly))
	}
}

// dayOf returns the date in s as CCYYMMDD.
func dayOf(s string) (string, error) {
	t, err := parseTimeCell("date", s)
	return t.Format("20060102"), err
}

// yearOf returns the year of a date, or s itself if it is a year. The order of day and month does not matter.
func yearOf(s string) (string, error) {
	if len(s) == 4 && digits(s) {
		return s, nil
	}
	times := readings(s)
	if len(times) == 0 {
		return "", rowFault("date", "must be the document's date, such as 2026-01-31, or its year, not %q: "+
			"document numbers are unique per year", s)
	}
	return times[0].Format("2006"), nil
}

func isTest(s string) (bool, error) {
	switch strings.ToLower(s) {
	case "", "0", "false", "no", "n", "p":
		return false, nil
	case "1", "true", "yes", "y", "t":
		return true, nil
	}
	return false, rowFault("test", "must be \"true\" or \"false\", not %q", s)
}

var (
	documentTypeCode = regexp.MustCompile(`^([0-9A-Z]{3}|[0-9][0-9A-Z]?|[A-Z][0-9]|x12:\w+)$`) // UNCL 1001 is an..3
	genericTypeCode  = regexp.MustCompile(`^[0-9A-Z]{1,6}( \S+)?$`)                            // message type, then BGM 1001

	// mappedTypes are the message types that are never stored as generic documents. They are not document type codes.
	mappedTypes = msgtype.MappedTypes()
)

// typeCodeOf returns the type code that a document of the class carries in its key.
func typeCodeOf(class, s string) (string, error) {
	code := strings.ToUpper(s)
	if own, ok := strings.CutPrefix(code, "X12:"); ok {
		code = "x12:" + own
	}
	messageType, _, _ := strings.Cut(code, " ")
	valid, expected := documentTypeCode.MatchString(code), ""
	switch class {
	case model.ClassInvoice:
		valid = valid && code != "351"
		expected = "a UNCL 1001 code, such as 380 for an invoice (also in X12) or 381 for a credit note"
	case model.ClassDespatch:
		valid = valid && code != "380" && code != "381"
		expected = "a UNCL 1001 code, such as 351 for a despatch advice (also in X12)"
	case model.ClassGeneric:
		valid = genericTypeCode.MatchString(code)
		expected = "the message type, followed in EDIFACT by the BGM code, such as ORDERS 220"
	default:
		valid = valid && msgtype.ClassOfType(code) == nil
		expected = "a UNCL 1001 code, such as 220 for an order or 231 for an order response (also in X12)"
	}
	switch {
	case code == "":
		return "", rowFault("type", "is missing: expected %s", expected)
	case !valid || slices.Contains(mappedTypes, messageType):
		return "", rowFault("type", "%q is not a valid type for class %s: expected %s", s, class, expected)
	}
	return code, nil
}

// padded restores the leading zeros that a spreadsheet removes from a numeric code.
func padded(s string, width int) string {
	if s == "" || !digits(s) || len(s) >= width {
		return s
	}
	return strings.Repeat("0", width-len(s)) + s
}

func digits(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r < '0' || r > '9' })
}
