package partners

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
)

// Rate limits a partner's deliveries per process. The zero Rate means no limit.
type Rate struct {
	Deliveries int
	Within     time.Duration // a second, a minute or an hour
}

const (
	noRate   = "off"
	mostRate = 1_000_000 // deliveries
)

// rateUnits lists the time units of a rate, longest first.
var rateUnits = []struct {
	name   string
	within time.Duration
}{{"h", time.Hour}, {"min", time.Minute}, {"s", time.Second}}

// String returns text such as "600/min", or "off".
func (r Rate) String() string {
	for _, u := range rateUnits {
		if r.Deliveries > 0 && r.Within == u.within {
			return strconv.Itoa(r.Deliveries) + "/" + u.name
		}
	}
	return noRate
}

// ParseRate parses the output of Rate.String.
func ParseRate(word string) (Rate, error) {
	if word == noRate {
		return Rate{}, nil
	}
	digits, unit, _ := strings.Cut(word, "/")
	n, err := strconv.Atoi(digits)
	for _, u := range rateUnits {
		if unit == u.name && err == nil && n >= 1 && n <= mostRate && strconv.Itoa(n) == digits {
			return Rate{n, u.within}, nil
		}
	}
	return Rate{}, fmt.Errorf("invalid rate %q: expected \"off\" or a rate like 600/min", word)
}

func (d *document) rate(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if !ok {
			return
		}
		if _, err := ParseRate(s); err != nil {
			d.fault(n.GetToken(), path, "must be \"off\", or 1 to %d deliveries per second, minute or hour, like 10/s, 600/min or 5000/h, not %q", mostRate, s)
		}
		*into = s
	}
}
