// Package iban validates international bank account numbers (ISO 13616), and finds them in text.
package iban

import (
	"regexp"
	"strings"
)

var shape = regexp.MustCompile(`^[A-Z]{2}\d\d[A-Z0-9]{11,30}$`)

// Is reports whether an account in upper case and without separators has valid check digits (MOD 97-10).
func Is(account string) bool {
	if !shape.MatchString(account) {
		return false
	}
	rest := 0
	for _, c := range account[4:] + account[:4] {
		if c >= 'A' {
			rest = (rest*100 + int(c-'A') + 10) % 97
		} else {
			rest = (rest*10 + int(c-'0')) % 97
		}
	}
	return rest == 1
}

// inText matches an IBAN, with or without spaces, and perhaps some of the text after it.
var inText = regexp.MustCompile(`(?i)[A-Z]{2} ?\d\d(?:[ -]?[A-Z0-9]){11,30}`)

var withoutSeparators = strings.NewReplacer(" ", "", "-", "")

// In returns the IBANs in a text, in upper case and without separators. Each has the length that its country prescribes and
// valid check digits, so an order or tracking number of a similar form is none.
func In(text string) (found []string) {
	for {
		at := inText.FindStringIndex(text)
		if at == nil {
			return found
		}
		candidate := strings.ToUpper(withoutSeparators.Replace(text[at[0]:at[1]]))
		if n := lengths[candidate[:2]]; n > 0 && n <= len(candidate) && Is(candidate[:n]) {
			found = append(found, candidate[:n])
		}
		text = text[at[0]+2:] // the match may include the start of the next IBAN
	}
}

// lengths gives the length of each country's IBAN, which tells an IBAN from the words that follow it. Some countries
// use the format without being in the registry.
var lengths = func() map[string]int {
	lengths := map[string]int{}
	for n, countries := range map[int]string{
		15: "NO", 16: "BE", 18: "DK FI FK FO GL NL SD", 19: "MK SI", 20: "AT BA EE KZ LT LU MN XK", 21: "CH HR LI LV",
		22: "BG BH CR DE GB GE IE ME RS VA", 23: "AE GI IL IQ OM SO TL", 24: "AD CZ ES MD PK RO SA SE SK TN VG",
		25: "AO CV GW LY MZ PT ST", 26: "DZ IR IS TR", 27: "BI CF CG CM DJ FR GA GQ GR IT KM MC MG MR SM TD",
		28: "AL AZ BF BJ BY CI CY DO GT HN HU LB MA ML NE NI PL SN SV TG",
		29: "BR EG PS QA UA", 30: "JO KW MU YE", 31: "MT SC", 32: "LC", 33: "RU",
	} {
		for country := range strings.FieldsSeq(countries) {
			lengths[country] = n
		}
	}
	return lengths
}()
