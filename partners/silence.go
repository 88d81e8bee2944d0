package partners

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
)

// Silence is the time without a delivery after which a partner is reported as silent: auto (learned from its traffic),
// off, or a number of hours.
type Silence int

// The special values of Silence.
const (
	SilenceAuto Silence = 0
	SilenceOff  Silence = -1
)

const mostSilence = 9600 // hours, 400 days

// Every returns the configured duration, or 0 for auto and off.
func (s Silence) Every() time.Duration { return max(0, time.Duration(s)) * time.Hour }

// String returns "auto", "off" or text such as "72h".
func (s Silence) String() string {
	switch s {
	case SilenceAuto:
		return "auto"
	case SilenceOff:
		return "off"
	}
	return strconv.Itoa(int(s)) + "h"
}

// MarshalText returns the output of String.
func (s Silence) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText parses the output of MarshalText. Durations range from 1h to 9600h.
func (s *Silence) UnmarshalText(text []byte) error {
	switch word := string(text); word {
	case "auto":
		*s = SilenceAuto
	case "off":
		*s = SilenceOff
	default:
		digits, found := strings.CutSuffix(word, "h")
		n, err := strconv.Atoi(digits)
		if !found || err != nil || n < 1 || n > mostSilence || strconv.Itoa(n) != digits {
			return fmt.Errorf("invalid value %q: expected \"auto\", \"off\" or a number of hours, such as 72h", word)
		}
		*s = Silence(n)
	}
	return nil
}

func (d *document) silence(into *Silence) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && into.UnmarshalText([]byte(s)) != nil {
			d.fault(n.GetToken(), path, "must be \"auto\", \"off\" or a number of hours from 1h to %dh, like 72h, not %q", mostSilence, s)
		}
	}
}
