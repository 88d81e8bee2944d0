package compare

import (
	"strings"

	"github.com/edigw/edigw/internal/doc/msgtype"
	"github.com/edigw/edigw/internal/doc/notation"
)

// This file defines which differences leave a message unchanged. Every value that it does not list is compared as
// text, so 0815 and 815 are different identifiers. Event IDs ignore the same differences; see notation.Digest.

// isNumber reports whether v is compared by its numeric value.
func (d *dialect) isNumber(tag string, v *Value) bool {
	if d.xml {
		return v.Element == 1 && v.Component == 1 && notation.IsXMLNumber(tag[strings.LastIndexByte(tag, '/')+1:], v.Text)
	}
	numbers := notation.NumbersOf(tag, d.x12)
	return numbers.Has(int(v.Element), int(v.Component), v.Text)
}

// canonical returns a text that is the same for equal values of a segment.
func (d *dialect) canonical(tag string, v *Value) string {
	if d.isNumber(tag, v) {
		return canonicalNumber(v.Text)
	}
	return v.Text
}

// describesTransmission reports whether a changed value says only when the message was generated, or that it is a copy.
// Such a value belongs to the envelope. v is the value in segment a, and w the one in b.
func (d *differ) describesTransmission(a, b *Segment, v, w *Value, at place) bool {
	if at != (place{}) { // in a group or a line
		return false
	}
	datedByDay := d.invoice || notation.DatedByDay(d.m.Type)
	switch tag, element := b.Tag, v.Element; {
	case d.d.xml:
		return datedByDay && tag == "IssueTime"
	case tag == "BGM" && element == 3:
		return notation.IsOriginalOrCopy(v.Text) && notation.IsOriginalOrCopy(w.Text)
	case tag == "BIG" && element == 8, tag == "BSN" && element == 1:
		return notation.IsOriginalOrCopy(msgtype.FunctionOfX12(v.Text)) && notation.IsOriginalOrCopy(msgtype.FunctionOfX12(w.Text))
	case tag == "BSN": // the date and time at which the transaction set was created; the year is part of its identity
		return element == 4 || element == 3 && samePrefix(v.Text, w.Text, len("CCYY"))
	case tag == "DTM" && isMessageDate(a) && isMessageDate(b):
		return d.hasInvoiceDate || datedByDay && samePrefix(a.value(1, 2), b.value(1, 2), len("CCYYMMDD"))
	}
	return false
}

// isMessageDate reports whether s is a DTM+137 in a format that begins with CCYYMMDD.
func isMessageDate(s *Segment) bool {
	return s.value(1, 1) == "137" && notation.BeginsWithDay(s.value(1, 3))
}

// isInvoiceDate reports whether n is a DTM+3, beside which DTM+137 dates only the message.
func isInvoiceDate(n node) bool { return n.key == "DTM+3" && n.seg.value(1, 2) != "" }

func samePrefix(a, b string, n int) bool { return len(a) >= n && len(b) >= n && a[:n] == b[:n] }

// sameAccount reports whether two texts name the same account, ignoring spaces and the words around it.
func sameAccount(a, b string) bool {
	account := func(text string) string {
		const digits, countryCode = "0123456789", 2
		text = strings.ReplaceAll(text, " ", "")
		return text[max(strings.IndexAny(text, digits)-countryCode, 0) : strings.LastIndexAny(text, digits)+1]
	}
	return iban(account(a)) && account(a) == account(b)
}
