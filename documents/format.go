package documents

import "strings"

// Format is the standard in which a document was received.
type Format string

// The formats.
const (
	FormatEDIFACT Format = "EDIFACT"
	FormatX12     Format = "X12"
	FormatUBL     Format = "UBL"
	FormatCII     Format = "CII"
)

// FormatOf returns the format of a Document.MessageType. Deriving it from that column covers documents that any
// release has stored.
func FormatOf(messageType string) Format {
	switch {
	case strings.HasPrefix(messageType, "UBL-"):
		return FormatUBL
	case strings.HasPrefix(messageType, "CII-"):
		return FormatCII
	case messageType != "" && messageType[0] >= '0' && messageType[0] <= '9':
		return FormatX12
	}
	return FormatEDIFACT
}

// IsCreditNote reports whether a type code (UNTDID 1001) is that of a credit note.
func IsCreditNote(typeCode string) bool { return credits(typeCode) }

// InOtherFormat reports whether p and o are invoices or despatch advices that were received in different formats.
func (p *Profile) InOtherFormat(o *Profile) bool {
	return p.Format != o.Format && p.Class != ClassGeneric
}

// SameYear reports whether both documents were issued in the same year, or are both undated.
func (p *Profile) SameYear(o *Profile) bool { return yearOf(p.IssueDate) == yearOf(o.IssueDate) }

// SameName reports whether two party names agree, ignoring case, punctuation and trailing words such as a legal form.
// known is false if either name is empty.
func SameName(a, b string) (same, known bool) {
	r := compareNames(a, b)
	return r == namesEqual, r != namesUnknown
}
