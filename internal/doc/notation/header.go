package notation

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/msgtype"
)

// IsOriginalOrCopy reports whether a message function (UNTDID 1225) is absent, original, duplicate or copy.
func IsOriginalOrCopy(function string) bool {
	return function == "" || function == "9" || function == "7" || function == "31"
}

// DatedByDay reports whether the time of day in a message's date is no content. In other types, such as stock reports, it
// may be all that tells two documents apart.
func DatedByDay(messageType string) bool {
	class := msgtype.ClassOfType(messageType)
	return class != nil && (class.Payable || class.Name == msgtype.Despatch)
}

// BeginsWithDay reports whether a date format (UNTDID 2379) is CCYYMMDD, with or without a time.
func BeginsWithDay(format string) bool { return format == "102" || format == "203" || format == "204" }

// header describes the segments before the first line of a message.
type header struct {
	length                     int
	datedByDay, hasInvoiceDate bool
}

func headerOf(messageType string, segments []edi.Segment) header {
	h := header{datedByDay: DatedByDay(messageType)}
	for ; h.length < len(segments); h.length++ {
		switch s := &segments[h.length]; string(s.RawTag()) {
		case "LIN", "CPS", "UNS", "IT1", "HL", "TDS", "CTT":
			return h
		case "DTM":
			h.hasInvoiceDate = h.hasInvoiceDate || string(s.RawValue(1, 1, 1)) == "3" && len(s.RawValue(1, 1, 2)) > 0
		}
	}
	return h
}

// content returns a value of the header without the part that describes only the transmission.
func (h *header) content(s *edi.Segment, tag string, element, component int, value []byte) []byte {
	switch {
	case tag == "UNH" && element == 1, tag == "ST" && element == 2,
		tag == "BSN" && (element == 3 || element == 4), // the document key has the year
		tag == "BGM" && element == 3 && IsOriginalOrCopy(string(value)):
		return nil
	case tag == "BIG" && element == 8, tag == "BSN" && element == 1:
		if IsOriginalOrCopy(msgtype.FunctionOfX12(string(value))) {
			return nil
		}
	case tag == "DTM" && component > 1 && string(s.RawValue(1, 1, 1)) == "137":
		byDay := h.datedByDay && BeginsWithDay(string(s.RawValue(1, 1, 3)))
		if h.hasInvoiceDate || byDay && component == 3 {
			return nil
		}
		if byDay {
			return value[:min(len(value), len("CCYYMMDD"))]
		}
	}
	return value
}
