package partners

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// Percent is a percentage from 0% to 100%, in hundredths of a per cent.
type Percent int

const onePercent Percent = 100

var percentPattern = regexp.MustCompile(`^(\d{1,3})(?:\.(\d{1,2}))? ?%$`)

// String returns text such as "2%" or "0.5%".
func (p Percent) String() string { return strconv.FormatFloat(float64(p)/100, 'f', -1, 64) + "%" }

// MarshalText returns the output of String.
func (p Percent) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText parses a percentage with at most two decimal places. The per cent sign is required, because 0.02 could
// mean either 2% or 0.02%.
func (p *Percent) UnmarshalText(text []byte) error {
	if m := percentPattern.FindStringSubmatch(string(text)); m != nil {
		n, err := strconv.Atoi(m[1] + m[2] + strings.Repeat("0", 2-len(m[2])))
		if err == nil && Percent(n) <= 100*onePercent {
			*p = Percent(n)
			return nil
		}
	}
	return fmt.Errorf("must be a percentage from 0%% to 100%% with at most two decimal places, like 2%% or 0.5%%, not %q", text)
}

func (d *document) percent(into *Percent) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if s, ok := d.scalar(n, path); ok {
			if err := into.UnmarshalText([]byte(s)); err != nil {
				d.fault(n.GetToken(), path, "%v", err)
			}
		}
	}
}
