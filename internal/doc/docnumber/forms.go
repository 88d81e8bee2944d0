package docnumber

import (
	"slices"
	"strings"
	"unicode"
)

// The results of Joined, Split and IndexForms are stored, or go into stored digests, so they must not change.

// Joined returns the letters and digits of a number in upper case, without the zeros that then lead a run of digits:
// RE20260815 for re-2026/0815.
func Joined(number string) string { return form(number, false) }

// Split is like Joined, but also drops the zeros that follow a separator: RE2026815 for re-2026/0815.
func Split(number string) string { return form(number, true) }

func form(number string, separatorEndsRun bool) string {
	if isDigits(number) { // such as a GTIN
		return strings.TrimLeft(number, "0")
	}
	inDigits := false
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsLetter(r):
			inDigits = false
			return unicode.ToUpper(r)
		case unicode.IsDigit(r) && (r != '0' || inDigits):
			inDigits = true
			return r
		case separatorEndsRun:
			inDigits = false
		}
		return -1
	}, number)
}

func isDigits(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return true
}

// HasTwoForms reports whether the Joined and Split forms of a number differ. It allocates no memory.
func HasTwoForms(number string) bool {
	return continuesWith(number, func(r rune) bool { return r == '0' })
}

// HasRespellings reports whether Respellings has a result for the number. It allocates no memory.
func HasRespellings(number string) bool { return continuesWith(number, unicode.IsDigit) }

// continuesWith reports whether a separator divides the digits of a number, and is followed by a matching digit.
func continuesWith(number string, matches func(rune) bool) bool {
	inDigits, separated := false, false
	for _, r := range number {
		switch {
		case unicode.IsLetter(r):
			inDigits = false
		case !unicode.IsDigit(r):
			separated = true
		case inDigits && separated && matches(r):
			return true
		default:
			inDigits = inDigits || r != '0'
			separated = false
		}
	}
	return false
}

// IndexForms returns the Joined form of the ASCII characters of a number, followed by their Split form if that differs.
// An empty form is "0". The indexes of the table document compute the same in SQL.
//
// Two numbers may be spellings of one if they have a form in common. Most numbers have one form. One like 2026-0815 has
// two, 20260815 and 2026815, because a respelling may drop either the separator or the zero.
func IndexForms(number string) []string {
	if !isASCII(number) {
		number = blankNonASCII(number)
	}
	switch n := Parse(number); {
	case n.Joined == "":
		return []string{"0"}
	case n.Joined == n.Split:
		return []string{n.Joined}
	default:
		return []string{n.Joined, n.Split}
	}
}

// The limits of Respellings.
const (
	maxCounterWidth = 8 // of the last run of digits
	maxInnerWidth   = 4 // of the others
	maxPaddedRuns   = 3 // counted from the end
)

// Respellings returns the other Joined forms that a number has with more or fewer leading zeros in its runs of digits:
// LS20260410, LS202600410 and so on for LS-2026-410. They find a number in an index that has only Joined forms.
//
// Starting from the number as written, without zeros, and with two digits in each run as in a date, it pads one run at a
// time to each usual width. Most numbers have one run of digits, and so no respellings.
func Respellings(number string) []string {
	if !HasRespellings(number) {
		return nil
	}
	written := runs(number)
	var padded []int // the runs whose zeros Joined keeps, last first
	for i := len(written) - 1; i > 0 && len(padded) < maxPaddedRuns; i-- {
		if isDigits(written[i]) && isDigits(written[i-1]) {
			padded = append(padded, i)
		}
	}
	forms := []string{Split(number)}
	var bases [][]string
	for _, base := range [][]string{written, pad(written, 1, padded...), pad(written, 2, padded...)} {
		if !slices.ContainsFunc(bases, func(other []string) bool { return slices.Equal(base, other) }) {
			bases = append(bases, base)
		}
	}
	for _, base := range bases {
		widest := maxCounterWidth
		for _, i := range padded {
			for width := len(strings.TrimLeft(base[i], "0")); width <= widest; width++ {
				forms = append(forms, Joined(strings.Join(pad(base, width, i), "")))
			}
			widest = maxInnerWidth
		}
	}
	slices.Sort(forms)
	own := Joined(number)
	return slices.DeleteFunc(slices.Compact(forms), func(form string) bool { return form == own })
}

// pad returns a copy of the runs in which those at the indexes have just enough leading zeros to fill the width.
func pad(runs []string, width int, indexes ...int) []string {
	runs = slices.Clone(runs)
	for _, i := range indexes {
		value := strings.TrimLeft(runs[i], "0")
		runs[i] = strings.Repeat("0", max(0, width-len(value))) + value
	}
	return runs
}
