package compare

// Class categorises drift: the way in which a resent interchange differs from the original.
type Class string

// The classes of drift. The zero Class means that there is no difference.
const (
	Formatting        Class = "formatting"         // only separators, line breaks, character set, padding or number notation differ
	Envelope          Class = "envelope"           // only envelope references, times or indicators differ
	Business          Class = "business"           // segments of a document differ
	DifferentDocument Class = "different_document" // a different number, message type, sender or receiver
	Unparseable       Class = "unparseable"        // one side cannot be parsed
	OriginalPurged    Class = "original_purged"    // only the digests of the original remain
)

// Severity indicates how urgently a case of drift needs to be reviewed.
type Severity string

// The severities, in increasing order. The lowest is informational; the highest means that the change could cause an
// incorrect payment.
const (
	Info     Severity = "info"
	Low      Severity = "low"
	Medium   Severity = "medium"
	High     Severity = "high"
	Critical Severity = "critical"
)

// classify fills Class and Severity once all differences are known.
func (r *Result) classify(differentDocument bool) {
	switch {
	case differentDocument:
		r.Class, r.Severity = DifferentDocument, High
	case r.critical:
		r.Class, r.Severity = Business, Critical
	case r.Counts.MessagesAdded+r.Counts.MessagesRemoved+r.Counts.MessagesChanged > 0:
		r.Class, r.Severity = Business, High
	case len(r.Envelope) > 0:
		r.Class, r.Severity = Envelope, Low
	case !r.Identical:
		r.Class, r.Severity = Formatting, Info
	default:
		r.Severity = Info
	}
}
