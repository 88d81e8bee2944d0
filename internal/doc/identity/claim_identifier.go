package identity

import "slices"

// HasIdentifier reports whether the party states the given identifier; see SameIdentifier.
func (c Claim) HasIdentifier(id string) bool {
	return slices.ContainsFunc(c.Identifiers, func(own string) bool { return SameIdentifier(own, id) })
}
