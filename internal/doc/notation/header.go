package notation

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
)

// Header says which values of one message describe only its transmission. In the zero Header, every value is content
// except the references and the mark as a copy.
type Header struct {
	length int // of the segments before the first line

	datedByDay     bool // the time of issue is no content; in a stock report, it may be all that tells two documents apart
	hasInvoiceDate bool // beside a DTM+3, DTM+137 dates only the message
	signed         bool // its security segments sign it; in a KEYMAN or AUTACK, they are the content
	shipment       shipmentEvidence
	omitted        []msgtype.Path // XML elements

	// forEventID selects the rules under which event IDs were released. They count signatures, the mark of an X12 order as a
	// copy, and the issue date of every advice except an 856.
	forEventID bool
}

// HeaderOf returns the Header of a message of type t, which may be nil.
func HeaderOf(t *edi.MessageType, b *edi.Body) Header {
	messageType := ""
	if t != nil {
		messageType = t.Type
	}
	h := eventHeaderOf(messageType, b)
	h.forEventID = false
	h.signed = messageType != "KEYMAN" && messageType != "AUTACK"
	if class := msgtype.ClassOfType(messageType); class != nil && class.Name == msgtype.Despatch {
		h.shipment = shipmentEvidenceOf(b)
	}
	return h
}

func eventHeaderOf(messageType string, b *edi.Body) Header {
	class := msgtype.ClassOfType(messageType)
	h := Header{forEventID: true, datedByDay: class != nil && (class.Payable || class.Name == msgtype.Despatch)}
	if b.XML != nil {
		if t := msgtype.OfRoot(b.XML.Root.Name()); t != nil {
			h.omitted = t.XML.Ignored
		}
		if h.datedByDay {
			h.omitted = append(slices.Clip(h.omitted), msgtype.Path{"IssueTime"})
		}
		return h
	}
	for ; h.length < len(b.Segments); h.length++ {
		switch s := &b.Segments[h.length]; string(s.RawTag()) {
		case "LIN", "CPS", "UNS", "IT1", "HL", "TDS", "CTT":
			return h
		case "DTM":
			isInvoiceDate := string(s.RawValue(1, 1, 1)) == "3" && len(s.RawValue(1, 1, 2)) > 0
			h.hasInvoiceDate = h.hasInvoiceDate || isInvoiceDate
		}
	}
	return h
}

// IdentifiesShipment reports whether a despatch advice has a despatch date or a package label. Without either, its issue
// date is all that tells this week's delivery of a standing order from last week's.
func (h *Header) IdentifiesShipment() bool { return h.shipment != noEvidence }

// Omits reports whether a whole segment is no content. In XML, tag is the path of an element from the root.
func (h *Header) Omits(tag string) bool {
	if h.isSignature(tag) || strings.Contains(tag, msgtype.Signature) {
		return true
	}
	return slices.ContainsFunc(h.omitted, func(p msgtype.Path) bool {
		return strings.HasPrefix(tag+"/", strings.Join(p, "/")+"/")
	})
}

// isSignature reports whether a segment signs the message (ISO 9735-5, X12.58), and so holds no business data.
func (h *Header) isSignature(tag string) bool {
	switch tag {
	case "USH", "USA", "USC", "USR", "UST", "S2S", "S2A", "S2E", "S4S", "S4A", "S4E", "SVA":
		return h.signed
	}
	return false
}

// Place is the position of a value in the header. In XML, Tag is the path of its element from the root.
type Place struct {
	Tag                string
	Element, Component int
	Qualifier, Format  string // of a DTM
}

// Content returns a value of the header without the part that describes only the transmission.
func Content[T string | []byte](h *Header, at *Place, value T) T {
	switch tag, element := at.Tag, at.Element; {
	case tag == "UNH" && element == 1, tag == "ST" && element == 2, tag == "BSN" && element == 4,
		tag == "BGM" && element == 3 && IsOriginalOrCopy(string(value)):
		return value[:0]
	case tag == "BIG" && element == 8, tag == "BSN" && element == 1,
		(tag == "BEG" || tag == "BAK" || tag == "BCH") && element == 1 && !h.forEventID:
		if IsOriginalOrCopy(msgtype.FunctionOfX12(string(value))) {
			return value[:0]
		}
	case tag == "BSN" && element == 3 && h.forEventID:
		return value[:0]
	case tag == "BSN" && element == 3, tag == "IssueDate" && element == 1:
		return value[:min(len(value), h.issueDateLength(len(value)))]
	case tag == "DTM" && at.Component > 1 && at.Qualifier == "137":
		byDay := h.datedByDay && beginsWithDay(at.Format)
		if h.hasInvoiceDate || byDay && at.Component == 3 {
			return value[:0]
		}
		if byDay {
			return value[:min(len(value), h.issueDateLength(len("CCYYMMDD")))]
		}
	}
	return value
}

// issueDateLength returns how much of an issue date is content, given the length of its day. A sender that generates an
// advice again writes the current date into it.
func (h *Header) issueDateLength(day int) int {
	switch h.shipment {
	case despatchDate:
		return 0
	case packageLabel: // it may be used again after a year
		return len("CCYY")
	}
	return day
}

// IsOriginalOrCopy reports whether a message function (UNTDID 1225) is absent, original, duplicate or copy.
func IsOriginalOrCopy(function string) bool {
	return function == "" || function == "9" || function == "7" || function == "31"
}

// beginsWithDay reports whether a date format (UNTDID 2379) is CCYYMMDD, with or without a time.
func beginsWithDay(format string) bool { return format == "102" || format == "203" || format == "204" }
