package msgtype

import "strings"

// XML describes a message type in an XML syntax.
type XML struct {
	Namespace, Root string // of the root element
	Line            string // the element of one line; empty if the type has no lines
	LineNumber      Path   // from the line
	*Vocabulary
}

// Vocabulary holds the properties that the message types of one XML syntax share. Paths start at the root element, and
// every field is optional except Namespaces and Number.
type Vocabulary struct {
	// Namespaces are those whose elements are known by their local names. "" stands for unqualified elements.
	Namespaces []string

	// Rename returns the name under which an element is presented, given the presented name of its parent. All other
	// fields use the presented names, except XML.Root.
	Rename func(parent, name string) string

	// Body is a child of the root that occurs once for each message. Each message is presented as a document of its
	// own, which has one Body and all other children of the root.
	Body string

	// Detached lists the children of the root that are part of no message, such as [Signature].
	Detached []string

	// Files lists the elements that embed a file in base64.
	Files []string

	Number, Order Path // the document number, and the number of the order that the document refers to
	Date, Time    Path // of issue. A despatch advice without an envelope is ordered by them, as xsd:date and xsd:time.
	Test          Path // an xsd:boolean that marks a test document

	// Identifying lists the elements that an issuer changes to reissue the same content: the number and dates. Ignored
	// lists those that may differ between copies of one document. Both determine stored digests, and so does the order
	// of Identifying. They must not change once released.
	Identifying, Ignored []Path

	LineParent Path // empty if the lines are children of the root

	// These elements become entries of a mapped document, at any depth. They count towards its size limits.
	SubLines, Packages, Charges []string

	Comparison Comparison
}

// Signature is the name of the element of an enveloped XML signature.
const Signature = "{http://www.w3.org/2000/09/xmldsig#}Signature"

// Comparison tells package compare the meaning of elements. It matches text against an element's path, which is written
// with slashes and starts below the line, else below the LineParent, else below the root.
type Comparison struct {
	// Facets classifies a difference by the first rule with a word that occurs anywhere in the path.
	Facets []FacetRule

	Items      []string // endings of the paths that identify the item of a line, best first
	Currencies []string // endings of the path of the document's currency, in whole names
	PayeeNames []string // endings of the paths of a payee's name
}

// FacetRule assigns a facet to the paths that contain one of its words.
type FacetRule struct {
	Facet string // a value of compare.Facet; "control" makes the difference one of the envelope
	Words []string
}

// Path locates an element by the names that lead to it. An empty Path locates nothing.
type Path []string

func path(text string) Path { return strings.Split(text, "/") }

func paths(texts ...string) []Path {
	list := make([]Path, len(texts))
	for i, text := range texts {
		list[i] = path(text)
	}
	return list
}

// Find returns the first element at p below e, or the zero element. E is edi.Element.
func Find[E interface{ Child(...string) E }](e E, p Path) (found E) {
	if len(p) == 0 {
		return found
	}
	return e.Child(p...)
}

// PresentedRoot returns the name of the root element in a parsed document.
func (x *XML) PresentedRoot() string {
	if x.Rename != nil {
		return x.Rename("", x.Root)
	}
	return x.Root
}

// Recognise returns the type whose root element has the given namespace and local name, or nil.
func Recognise(namespace, local string) *Type {
	for i := range Types {
		if x := Types[i].XML; x != nil && x.Root == local && x.Namespace == namespace {
			return &Types[i]
		}
	}
	return nil
}

// OfRoot returns the first type whose parsed documents have a root element with the given name, or nil. Entries that
// share that name have the same layout.
func OfRoot(name string) *Type {
	for i := range Types {
		if x := Types[i].XML; x != nil && x.PresentedRoot() == name {
			return &Types[i]
		}
	}
	return nil
}
