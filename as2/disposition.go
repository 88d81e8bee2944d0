package as2

import (
	"fmt"
	"strings"
)

// Disposition is the result that an MDN reports (RFC 8098 §3.2.6, RFC 4130 §7.4.3).
type Disposition struct {
	Kind     string // processed, failed, deleted or denied
	Modifier string // "error: decryption-failed", "warning: …", "failure: …" or empty
}

// processed is the disposition of a message that was received intact.
var processed = Disposition{Kind: "processed"}

// String returns the value of the Disposition field. The spacing is fixed because some products compare the whole
// string.
func (d Disposition) String() string {
	s := "automatic-action/MDN-sent-automatically; " + d.Kind
	if d.Modifier != "" {
		s += "/" + d.Modifier
	}
	return s
}

// Positive reports whether the message was processed, with or without a warning.
func (d Disposition) Positive() bool {
	return d.Kind == "processed" && (d.Modifier == "" || strings.HasPrefix(d.Modifier, "warning"))
}

// duplicate reports whether the partner had already processed the message (RFC 4130 §7.5.3).
func (d Disposition) duplicate() bool {
	return d.Positive() && strings.Contains(d.Modifier, "duplicate")
}

// ParseDisposition parses a Disposition value.
//
// QUIRK: ParseDisposition accepts any letter case and spacing, a missing action mode, and a modifier that is not
// preceded by a disposition type such as "processed".
func ParseDisposition(value string) (Disposition, error) {
	text := value
	if _, after, ok := strings.Cut(value, ";"); ok {
		text = after
	}
	kind, modifier, _ := strings.Cut(text, "/")
	d := Disposition{strings.ToLower(strings.TrimSpace(kind)), plainModifier(modifier)}
	switch {
	case d.Kind == "processed" || d.Kind == "failed":
	case d.Kind == "deleted" || d.Kind == "denied": // not evidence of processing (RFC 2298 §3.2.6.2)
	case d.Kind == "displayed", d.Kind == "dispatched": // RFC 2298; some mail software
		d.Kind = "processed"
	default:
		if m := plainModifier(text); strings.HasPrefix(m, "error") || strings.HasPrefix(m, "failure") || strings.HasPrefix(m, "warning") {
			return Disposition{"processed", m}, nil
		}
		return Disposition{}, fmt.Errorf("invalid disposition %.80q", value)
	}
	return d, nil
}

func plainModifier(s string) string {
	name, text, ok := strings.Cut(strings.ToLower(strings.Join(strings.Fields(s), " ")), ":")
	name = strings.TrimSpace(name)
	if !ok {
		return name
	}
	return name + ": " + strings.TrimSpace(text)
}
