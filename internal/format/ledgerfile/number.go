package ledgerfile

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/shopspring/decimal"
)

func numberNotation(mark string) notation {
	return notation{parse: parseNumber, typed: parseNumericCell,
		fields: []string{"total", "quantity", "price", "line_amount", "paid_amount"},
		given:  slices.Index([]string{".", ","}, mark), what: "a number such as 1234.50",
		remedy: `set the decimal mark (--decimal) to "." or ","`}
}

// maxPlaces is the number of decimal places beyond which digits are the residue of floating-point arithmetic.
const maxPlaces = 10

// parseNumericCell drops that residue, so 1.1E-13 is 0.
func parseNumericCell(text string) string {
	n, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(n) || math.IsInf(n, 0) {
		return ""
	}
	return decimal.NewFromFloat(n).Round(maxPlaces).String()
}

var (
	currencyCode = regexp.MustCompile(`^[A-Z]{3}|[A-Z]{3}$`)

	// The whole and fractional parts, for each decimal mark. Groups of two are Indian; an apostrophe stands for a space too.
	numberForms = [2]*regexp.Regexp{
		regexp.MustCompile(`^(\d*|[1-9]\d{0,2}(?:(?:,\d{2,3})*,\d{3}|(?:'\d{3})+))(?:\.(\d+))?$`),
		regexp.MustCompile(`^(\d*|[1-9]\d{0,2}(?:(?:\.\d{3})+|(?:'\d{3})+))(?:,(\d+))?$`),
	}
)

// parseNumber reads a number with a decimal point and with a decimal comma. It allows a currency, digit groups, and a
// minus sign on either side or as parentheses. The result has no trailing zeros.
func parseNumber(text string) (readings [2]string) {
	// Most amounts have the form 1234.50, and need no regular expression.
	if whole, cents, _ := strings.Cut(text, "."); len(cents) == 2 && isDigits(whole) && isDigits(cents) {
		return [2]string{whole + strings.TrimRight(text[len(whole):], ".0"), ""}
	}
	text = strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r), r == '’', unicode.Is(unicode.Sc, r):
			return '\''
		case r == '−':
			return '-'
		}
		return r
	}, text)
	text = strings.Trim(currencyCode.ReplaceAllString(text, ""), "'")
	sign := "-"
	switch {
	case strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")"):
		text = text[1 : len(text)-1]
	case strings.HasPrefix(text, "-"):
		text = text[1:]
	case strings.HasSuffix(text, "-"):
		text = text[:len(text)-1]
	default:
		sign = ""
		text = strings.TrimPrefix(text, "+")
	}
	if text = strings.Trim(text, "'"); text == "" {
		return readings
	}
	for way, form := range numberForms {
		if m := form.FindStringSubmatch(text); m != nil {
			whole := strings.Join(strings.FieldsFunc(m[1], unicode.IsPunct), "")
			if whole == "" {
				whole = "0"
			}
			readings[way] = sign + whole + strings.TrimRight("."+m[2], ".0")
		}
	}
	return readings
}

// currencyMark returns the currency code or sign beside an amount, or "".
func currencyMark(amount string) string {
	mark := strings.TrimFunc(amount, func(r rune) bool { return !unicode.IsUpper(r) && !unicode.Is(unicode.Sc, r) })
	if mark == "" {
		return ""
	}
	if code := currencyCode.FindString(mark); code != "" {
		return strings.Clone(code)
	}
	return strings.TrimFunc(mark, func(r rune) bool { return !unicode.Is(unicode.Sc, r) })
}

const digits = "0123456789"

func isDigits(text string) bool { return text != "" && strings.Trim(text, digits) == "" }
