package model

import "github.com/edigw/edigw/edi/msgtype"

// Format is the standard in which a document was received.
type Format string

// The formats that package documents names. [msgtype.Formats] lists all of them.
const (
	FormatEDIFACT Format = msgtype.EDIFACT
	FormatX12     Format = msgtype.X12
	FormatUBL     Format = msgtype.UBL
	FormatCII     Format = msgtype.CII

	// FormatZUGFeRD1 is the older CII syntax D13B. An invoice cannot have the same content in both.
	FormatZUGFeRD1 Format = msgtype.ZUGFeRD1
)

// IsXML reports whether f is an XML syntax.
func (f Format) IsXML() bool { return msgtype.IsXML(string(f)) }

// FormatOf returns the format of a Document.MessageType. Deriving it from that column covers documents that any
// release has stored.
func FormatOf(messageType string) Format { return Format(msgtype.FormatOf(messageType)) }

// IsCreditNote reports whether a type code (UNTDID 1001) is that of a credit note.
func IsCreditNote(typeCode string) bool { return msgtype.EffectOf(typeCode) == msgtype.Credit }
