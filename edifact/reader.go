package edifact

import "github.com/edigw/edigw/edi"

// Reader parses interchanges. The zero value is ready to use, and applies the default partner settings.
type Reader struct {
	edi.Tolerance

	// UnreliableMessageReferences permits duplicate message references, for senders that use the same reference (0062)
	// in every message.
	UnreliableMessageReferences bool

	// Undigested disables digest computation. Computing the digests takes as long as parsing the input. Set Undigested
	// if you only need to validate the input.
	Undigested bool

	// Check, if not nil, validates the content of message i; see structure.Tables.Checker. Its findings are added to
	// those of the message.
	Check func(ic *edi.Interchange, i int, b *edi.Body) []*edi.Error

	maxMessage int64 // bytes; 0 means MaxMessage
	chunk      int   // bytes read from a spool at a time; 0 selects the default
}

// Size limits. Each message is held in memory as a whole.
const (
	MaxMessage  = 64 << 20  // bytes per message; ISO 9735 sets no limit
	MaxSegments = 1_000_000 // per message, including UNH and UNT
	MaxMessages = 999_999   // per interchange: 0036 is n..6
	MaxGroups   = 99_999    // per interchange
	MaxTypes    = 1_000     // distinct values of S009 per interchange
	MaxHeader   = 4 << 10   // bytes per UNB, UNG or UNH segment
)

func (r Reader) messageLimit() int64 {
	if r.maxMessage > 0 {
		return r.maxMessage
	}
	return MaxMessage
}

// Leads reports whether head starts with UNA or UNB, or with a UIB, UNG or UNH that Split will reject. A byte order
// mark and white space may precede the tag.
func Leads(head []byte) bool {
	head = edi.SkipLead(head)
	if len(head) > 1 && head[0] == 'U' && !leads(head) {
		head = edi.Flatten(head, 5)
	}
	return leads(head)
}

// leadsUNA reports whether b starts with UNA, and not with a word such as UNABLE.
func leadsUNA(b []byte) bool {
	return len(b) >= 3 && string(b[:3]) == "UNA" && (len(b) < 5 || !edi.Alphanumeric(b[3]) || !edi.Alphanumeric(b[4]))
}

func leads(head []byte) bool {
	if len(head) < 4 {
		return false
	}
	switch string(head[:3]) {
	case "UNA":
		return leadsUNA(head)
	case "UNB", "UIB", "UNG", "UNH":
		return !edi.Alphanumeric(head[3])
	}
	return false
}
