package c14n

import (
	"fmt"
	"strings"
)

// Identifiers of the canonicalization methods (Canonical XML 1.0 §1.1, Exclusive XML Canonicalization 1.0 §4).
const (
	Exclusive             = "http://www.w3.org/2001/10/xml-exc-c14n#"
	ExclusiveWithComments = "http://www.w3.org/2001/10/xml-exc-c14n#WithComments"
	Inclusive             = "http://www.w3.org/TR/2001/REC-xml-c14n-20010315"
	InclusiveWithComments = "http://www.w3.org/TR/2001/REC-xml-c14n-20010315#WithComments"
)

// Method is a canonicalization method. The zero value is invalid; use New.
type Method struct {
	exclusive, comments bool
	prefixes            []string // InclusiveNamespaces; "" is #default
}

// maxPrefixes bounds a PrefixList, because the whole list is processed for every element before the sender is
// authenticated. Real lists have about a dozen entries.
const maxPrefixes = 32

// New returns the method with the given identifier. prefixList is the space-separated PrefixList of
// ec:InclusiveNamespaces, in which #default stands for the default namespace (Exclusive XML Canonicalization §4). The
// list must be empty unless the method is exclusive.
func New(identifier, prefixList string) (Method, error) {
	m := Method{
		exclusive: identifier == Exclusive || identifier == ExclusiveWithComments,
		comments:  identifier == ExclusiveWithComments || identifier == InclusiveWithComments,
	}
	if !m.exclusive && identifier != Inclusive && identifier != InclusiveWithComments {
		return Method{}, fmt.Errorf("unknown canonicalization method %q", identifier)
	}
	for _, prefix := range strings.Fields(prefixList) {
		if !m.exclusive {
			return Method{}, fmt.Errorf("the canonicalization method %q does not accept a PrefixList", identifier)
		}
		if len(m.prefixes) == maxPrefixes {
			return Method{}, fmt.Errorf("the PrefixList has more than %d prefixes", maxPrefixes)
		}
		if prefix == "#default" {
			prefix = ""
		}
		m.prefixes = append(m.prefixes, prefix)
	}
	return m, nil
}
