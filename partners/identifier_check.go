package partners

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

var (
	// qualifierSyntax covers EDIFACT 0007 (up to three digits, Z01 or ZZZ), X12 I05 (two digits or capital letters) and
	// the ISO 6523 schemes of XML documents (four digits).
	qualifierSyntax = regexp.MustCompile(`^([0-9]{1,4}|[A-Z0-9]{2}|Z01|ZZZ)$`)

	secondIdentifier = regexp.MustCompile(`[,; ]\s*(ZZZ?|[0-9]{1,4}):`)

	// These match a common qualifier that is joined to its ID by something other than a colon.
	qualifierFirst = regexp.MustCompile(`^(?i)(ZZZ?|[0-9]{1,2}|0[0-9]{3})[\s*+/,;:|-]+(\S.*)$`)
	qualifierLast  = regexp.MustCompile(`^(?i)(.*[^\s*+/,;:|-])[\s*+/,;:|-]+(ZZZ?|[0-9]{1,2})$`)
)

// Warning explains why the identifier is probably mistyped, or returns "". Such an identifier is still valid
// configuration, because partners do send addresses that depart from the standards.
func (id Identifier) Warning() string {
	switch {
	case secondIdentifier.MatchString(id.ID):
		return "this looks like several identifiers; enter each one separately"
	case id.Qualifier == "":
		return unqualifiedWarning(id.ID)
	case !qualifierSyntax.MatchString(id.Qualifier):
		if upper := strings.ToUpper(id.Qualifier); qualifierSyntax.MatchString(upper) {
			return fmt.Sprintf("qualifiers are upper case; did you mean %s:%s?", upper, id.ID)
		}
		return fmt.Sprintf("%q is not a qualifier; use a code such as 14 (GLN), 01 (D-U-N-S) or ZZ (mutually defined)", id.Qualifier)
	case strings.HasPrefix(id.ID, id.Qualifier+":"):
		return fmt.Sprintf("the qualifier is repeated; did you mean %s?", id.ID)
	}
	switch id.Qualifier {
	case "07", "0088":
		return glnWarning(id.ID)
	case "14":
		if warning := glnWarning(id.ID); warning != "" {
			return warning + " (ignore this for X12, where 14 is a D-U-N-S number with a suffix)"
		}
	case "1", "01", "0060":
		if len(id.ID) != 9 || !allDigits(id.ID) {
			return "a D-U-N-S number has 9 digits, without hyphens"
		}
	}
	return ""
}

func unqualifiedWarning(id string) string {
	const cause = "there is no qualifier, so only interchanges without one will match; "
	meant := ""
	if m := qualifierFirst.FindStringSubmatch(id); m != nil {
		meant = strings.ToUpper(m[1]) + ":" + m[2]
	} else if m := qualifierLast.FindStringSubmatch(id); m != nil {
		meant = strings.ToUpper(m[2]) + ":" + m[1]
	} else if glnWarning(id) == "" {
		meant = "14:" + id
	} else {
		return cause + "X12 always has a qualifier, as in ZZ:" + id
	}
	return cause + "did you mean " + meant + "?"
}

// glnWarning checks the length and the check digit (GS1 General Specifications §7.9.1) of a Global Location Number.
func glnWarning(id string) string {
	if len(id) != 13 || !allDigits(id) {
		return "a GLN has 13 digits"
	}
	sum := 0
	for i := range len(id) {
		sum += int(id[i]-'0') * (1 + 2*(i%2))
	}
	if sum%10 != 0 {
		return "the GLN's check digit does not match, so one of its digits is probably mistyped"
	}
	return ""
}

func allDigits(s string) bool { return strings.Trim(s, "0123456789") == "" }

// Warnings returns one sentence for each added identifier that is probably mistyped, and for each new retention limit.
func (cs Changes) Warnings() (warnings []string) {
	for _, c := range cs {
		for _, f := range c.Fields {
			if warning := f.limitWarning(); warning != "" && !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
			var before, after []Identifier
			if f.Key != "identifiers" || json.Unmarshal([]byte(f.After), &after) != nil {
				continue
			}
			_ = json.Unmarshal([]byte(f.Before), &before) // fails only if there were none
			for _, id := range after {
				if warning := id.Warning(); warning != "" && !slices.Contains(before, id) {
					warnings = append(warnings, fmt.Sprintf("%s %s: identifier %q: %s", strings.ToLower(c.Kind), c.ID, id, warning))
				}
			}
		}
	}
	return warnings
}
