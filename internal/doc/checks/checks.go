// Package checks lists the findings that a document can have, and determines the action that a partner's policy
// assigns to each.
//
// The list [All] covers both mapping faults, such as an invalid value or a missing segment, and failed consistency
// checks. The reference documentation is generated from that list, and policies are validated against it. Package
// documents runs the checks.
package checks

import "slices"

// The actions that a policy can assign to a finding.
const (
	Off    = "off"    // not reported, stored or counted
	Note   = "note"   // reported and stored with the severity listed in All
	Refuse = "refuse" // the message is rejected
)

// Consequences lists the actions from the mildest to the strictest.
var Consequences = []string{Off, Note, Refuse}

// Default is the policy key for all codes that the policy does not name.
const Default = "default"

// Check describes one finding code.
type Check struct {
	Code     string
	Severity string // error, warning or note; several are listed if the severity varies
	EDIFACT  string // the code of element 0085 that CONTRL reports on rejection
	Advice   string // the code of X12 element 647 that an 824 reports
	Meaning  string
}

// Settable reports whether a policy may name the check. A check that is always an error rejects the message regardless
// of the policy.
func (c Check) Settable() bool { return c.Severity != "error" && c.Code != More }

// More is the code of the note that states how many further findings were omitted.
const More = "more-findings"

// Find returns the check with the given code.
func Find(code string) (Check, bool) {
	i := slices.IndexFunc(All, func(c Check) bool { return c.Code == code })
	if i < 0 {
		return Check{}, false
	}
	return All[i], true
}

// Settable returns the codes that a policy may name, in the order of All.
func Settable() []string {
	var codes []string
	for _, c := range All {
		if c.Settable() {
			codes = append(codes, c.Code)
		}
	}
	return codes
}

// Of returns the action that policy assigns to code.
func Of(policy map[string]string, code string) string {
	if code == More {
		return Note
	}
	if consequence, ok := policy[code]; ok {
		return consequence
	}
	if consequence, ok := policy[Default]; ok {
		return Inherited(code, consequence)
	}
	return Note
}
