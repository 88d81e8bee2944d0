package documents

import (
	"strings"

	"github.com/edigw/edigw/internal/docclass"
)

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
func IsCreditNote(typeCode string) bool { return docclass.EffectOf(typeCode) == docclass.Credit }
