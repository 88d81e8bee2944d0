package as2

import "strings"

// longestID is the maximum length of a Message-ID (RFC 4130 §5.3.3).
const longestID = 998

// MessageID is the ID that the sender assigned to a message (RFC 4130 §5.3.3).
type MessageID struct {
	Plain string // without angle brackets; used in the transport key
	Raw   string // as received; echoed in Original-Message-ID
}

// ParseMessageID parses a Message-ID value. ok is false if the value is empty, too long or contains control characters.
//
// QUIRK: some senders omit the angle brackets or the @, or include spaces. RFC 5322 §3.6.4 forbids such IDs, but they
// are harmless because the gateway only compares IDs and never interprets them.
func ParseMessageID(raw string) (id MessageID, ok bool) {
	id.Raw = strings.Trim(raw, " \t")
	id.Plain = id.Raw
	if strings.HasPrefix(id.Plain, "<") && strings.HasSuffix(id.Plain, ">") {
		id.Plain = strings.Trim(id.Plain[1:len(id.Plain)-1], " \t")
	}
	if id.Plain == "" || len(id.Raw) > longestID {
		return MessageID{}, false
	}
	for i := range len(id.Raw) {
		if c := id.Raw[i]; c < 0x20 && c != '\t' || c == 0x7f {
			return MessageID{}, false
		}
	}
	return id, true
}
