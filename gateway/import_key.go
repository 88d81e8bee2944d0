package gateway

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/partners"
)

// interchangeKey parses an interchange key in edigw's notation. It rejects a key that the partner's settings never
// produce, because no delivery would match it.
func (k *importEntry) interchangeKey(id string, p *partners.Partner, check envelopeCheck) error {
	s := keyShape(p.Policy)
	k.key = dedup.Ref{Partner: p.ID, ID: id}
	if digest, ok := strings.CutPrefix(id, "sha256:"); ok {
		b, err := hex.DecodeString(digest)
		switch {
		case err != nil || len(b) != 32 || digest != strings.ToLower(digest):
			return rowFault("message_id", "\"sha256:\" must be followed by 64 lower-case hex digits")
		case s.ControlReference != "unreliable": // the digest of an overlong key
			return nil
		case k.digest != nil && *k.digest != [32]byte(b):
			return rowFault("payload_sha256", "differs from the digest in message_id; the two must match when control_reference is \"unreliable\"")
		}
		k.digest = (*[32]byte)(b)
		return nil
	}
	if s.ControlReference == "unreliable" {
		return rowFault("message_id", "keys of partner %s must be \"sha256:\" followed by the payload digest, because its "+
			"control_reference setting is \"unreliable\"", p.ID)
	}
	if len(id) > dedup.MaxKey {
		return rowFault("message_id", "has %d bytes; a key longer than %d bytes must be written as \"sha256:\" followed by its digest", len(id), dedup.MaxKey)
	}
	parts, ok := splitKey(id)
	if !ok {
		return rowFault("message_id", `ends with an incomplete escape: within a value, write \: for a colon and \\ for a backslash`)
	}
	want := 6
	if s.ControlReference == "unique_per_day" {
		want++
	}
	ic := edi.Interchange{Syntax: "edifact"}
	switch parts[0] {
	case "unb":
		if s.IncludeApplication {
			want++
		}
	case "isa":
		ic.Syntax = "x12"
	default:
		return rowFault("message_id", "an interchange key must begin with \"unb:\", \"isa:\" or \"sha256:\", not %q", parts[0])
	}
	if len(parts) == want+1 && parts[1] == "test" {
		ic.Test, parts = true, slices.Delete(parts, 1, 2)
	}
	if len(parts) != want {
		return rowFault("message_id", "has %d parts, but keys of partner %s have %d: %s", len(parts), p.ID, want, keyPattern(parts[0], s))
	}
	ic.Sender, ic.Recipient = edi.Party{ID: parts[1], Qualifier: parts[2]}, edi.Party{ID: parts[3], Qualifier: parts[4]}
	if ic.Syntax == "x12" {
		ic.Sender, ic.Recipient = edi.Party{ID: parts[2], Qualifier: parts[1]}, edi.Party{ID: parts[4], Qualifier: parts[3]}
	}
	ic.ControlReference = parts[5]
	if s.IncludeApplication && ic.Syntax != "x12" {
		ic.ApplicationReference = parts[6]
	}
	if s.ControlReference == "unique_per_day" {
		ic.Date = parts[want-1]
		if day, err := dayOf(ic.Date); err != nil || day != ic.Date {
			return rowFault("message_id", "ends in %q, but keys of partner %s end in the interchange date as CCYYMMDD", ic.Date, p.ID)
		}
	}
	if ic.Syntax == "x12" && (len(ic.ControlReference) != 9 || !digits(ic.ControlReference)) {
		return rowFault("message_id", "ISA13 must have nine digits in a key, not %q", ic.ControlReference)
	}
	if err := check(p, &ic, "message_id", "message_id"); err != nil {
		return err
	}
	if again := dedup.InterchangeKey(&ic, s); again != id {
		return rowFault("message_id", "is not in canonical form: write %s", again)
	}
	return nil
}

func keyPattern(syntax string, s dedup.Shape) string {
	words := "unb:[test:]sender:qualifier:recipient:qualifier:reference"
	if syntax == "isa" {
		words = "isa:[test:]qualifier:sender:qualifier:recipient:reference"
	} else if s.IncludeApplication {
		words += ":application reference"
	}
	if s.ControlReference == "unique_per_day" {
		words += ":date as CCYYMMDD"
	}
	return words
}

// transportKey parses a transport key in edigw's notation.
func (k *importEntry) transportKey(id string, p *partners.Partner) error {
	k.key = dedup.Ref{Partner: p.ID, ID: id}
	if digest, ok := strings.CutPrefix(id, "sha256:"); ok {
		if b, err := hex.DecodeString(digest); err != nil || len(b) != 32 || digest != strings.ToLower(digest) {
			return rowFault("message_id", "\"sha256:\" must be followed by 64 lower-case hex digits")
		}
		return nil
	}
	if len(id) > dedup.MaxKey {
		return rowFault("message_id", "has %d bytes; a key longer than %d bytes must be written as \"sha256:\" followed by its digest", len(id), dedup.MaxKey)
	}
	parts, ok := splitKey(id)
	if !ok || len(parts) != 3 || !slices.Contains(importTransports, parts[0]) || parts[1] == "" || parts[2] == "" {
		return rowFault("message_id", `a transport key must be as2:TO:ID, as4:TO:ID or http:ORGANISATION:ID; within a value, escape : and \ with \`)
	}
	if again := dedup.TransportKey(parts[0], parts[1], parts[2]); again != id {
		return rowFault("message_id", "is not in canonical form: write %s", again)
	}
	return nil
}

// splitKey splits a key at its colons and resolves escapes.
func splitKey(id string) (parts []string, ok bool) {
	var part strings.Builder
	for i := 0; i < len(id); i++ {
		switch c := id[i]; c {
		case ':':
			parts = append(parts, part.String())
			part.Reset()
		case '\\':
			if i++; i == len(id) {
				return nil, false
			}
			if id[i] == 'x' { // a control character
				if i+2 >= len(id) {
					return nil, false
				}
				b, err := hex.DecodeString(id[i+1 : i+3])
				if err != nil {
					return nil, false
				}
				part.Write(b)
				i += 2
				continue
			}
			part.WriteByte(id[i])
		default:
			part.WriteByte(c)
		}
	}
	return append(parts, part.String()), true
}
