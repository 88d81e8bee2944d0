package debt

import "slices"

// Rules returns the rules in the order of their findings.
func Rules() []Rule { return slices.Concat(repeatRules, furtherRules) }
