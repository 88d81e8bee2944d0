package x12

import "github.com/edigw/edigw/edi"

// Reader parses interchanges. The zero value is ready to use, and applies the default partner settings.
type Reader struct {
	edi.Tolerance

	// UnreliableMessageReferences permits duplicate set control numbers, for senders that use the same ST02 in every
	// transaction set.
	UnreliableMessageReferences bool

	// Undigested disables the computation of digests. Computing them takes as long as parsing, so set this field if
	// you only need to validate the input.
	Undigested bool

	// Check, if not nil, validates the content of transaction set i; see structure.Tables.Checker. Its findings are
	// added to those of the set.
	Check func(ic *edi.Interchange, i int, b *edi.Body) []*edi.Error

	maxMessage int64 // bytes; 0 means MaxMessage
	chunk      int   // bytes read from a spool at a time; 0 selects the default
}

// Size limits. Each transaction set is held in memory as a whole.
const (
	MaxMessage  = 64 << 20  // bytes per transaction set
	MaxSegments = 1_000_000 // per set, including ST and SE; each segment needs 32 bytes of memory
	MaxMessages = 999_999   // per interchange: GE01 is n..6
	MaxGroups   = 99_999    // per interchange: IEA01 is n..5
	MaxTypes    = 1_000     // distinct combinations of ST01, ST03 and GS08 per interchange
	MaxHeader   = 4 << 10   // bytes of ISA, GS or ST
)

func (r Reader) messageLimit() int64 {
	if r.maxMessage > 0 {
		return r.maxMessage
	}
	return MaxMessage
}

// Leads reports whether head starts with an ISA segment, or with a GS or ST segment (which Split will reject). A byte
// order mark and white space may precede the segment.
func Leads(head []byte) bool {
	head = edi.SkipLead(head)
	switch {
	case leadsISA(head):
		return true
	case len(head) >= 3 && string(head[:2]) == "GS", len(head) >= 3 && string(head[:2]) == "ST":
		return delimits(head[2]) && head[2] != ' '
	}
	return false
}

// leadsISA reports whether b starts with ISA and a separator, possibly wrapped.
func leadsISA(b []byte) bool {
	b = edi.Flatten(b, 4)
	return len(b) == 4 && string(b[:3]) == "ISA" && delimits(b[3])
}

// delimits reports whether b may be an element separator.
func delimits(b byte) bool { return !edi.Alphanumeric(b) && !edi.Blank(b) && b < 0x80 || b == '\t' }
