package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
)

// namesake is a message of one supplier about an invoice with the number 3. It has one line, unless its item is 0.
type namesake struct {
	header      string // BGM from its number on, and the dates and references
	item, total int
}

func (n namesake) interchange(reference int) string {
	line := ""
	if n.item != 0 {
		line = fmt.Sprintf("LIN+1++%d:SA'QTY+47:1'MOA+203:%d'PRI+AAA:%[2]d'", n.item, n.total)
	}
	body := fmt.Sprintf("BGM+380+%sNAD+SU+9520001000010::9'CUX+2:EUR:4'%sUNS+S'MOA+77:%d'", n.header, line, n.total)
	return fmt.Sprintf("UNB+UNOC:3+%s+9520002000019:14+260110:12%02d+%[2]d'UNH+1+INVOIC:D:96A:UN'%sUNT+%d+1'UNZ+1+%[2]d'",
		hubA, reference, body, strings.Count(body, "'")+2)
}

func TestCorrectionAfterACounterRestartsEndsNoOtherInvoice(t *testing.T) {
	t.Parallel()
	const (
		replaces, cancels = "3+5'DTM+137:20260107:102'", "3+1'DTM+137:20260107:102'"
		citesDecember     = "RFF+IV:3'DTM+171:20251222:102'"
	)
	december := namesake{"3+9'DTM+137:20251222:102'RFF+ON:PO-71'", 1, 100}
	january := namesake{"3+9'DTM+137:20260105:102'", 2, 200}
	sameItem := namesake{january.header, 1, 200}
	cancellation := namesake{"3+1'DTM+137:20260106:102'", 0, 200}
	for name, c := range map[string]struct {
		held, posted, then []namesake // after December's invoice; an operator posts the second kind
		correction         namesake
		state, live        string
	}{
		"January's is held":                      {held: []namesake{january}, correction: namesake{replaces, 2, 210}, state: "held", live: "3=100"},
		"January's is held, with the same item":  {held: []namesake{sameItem}, correction: namesake{replaces, 1, 210}, state: "held", live: "3=100"},
		"January's is held, and then cancelled":  {held: []namesake{january}, correction: namesake{cancels, 0, 0}, state: "held", live: "3=100"},
		"the correction has a number of its own": {held: []namesake{january}, correction: namesake{"77+5'DTM+137:20260107:102'RFF+IV:3'", 2, 210}, state: "held", live: "3=100"},
		"the correction overtakes January's":     {correction: namesake{replaces, 2, 210}, state: "held", live: "3=100"},
		"January's is cancelled twice": {posted: []namesake{january}, then: []namesake{cancellation},
			correction: namesake{cancels, 0, 0}, state: "held", live: "3=100"},
		"January's is cancelled, and then replaced": {posted: []namesake{sameItem}, then: []namesake{cancellation},
			correction: namesake{replaces, 1, 210}, state: "held", live: "3=100"},

		"December's is replaced":  {correction: namesake{replaces, 1, 110}, state: "posted", live: "3=110"},
		"December's is cancelled": {correction: namesake{cancels, 0, 0}, state: "posted"},
		"December's date is cited": {held: []namesake{january},
			correction: namesake{replaces + citesDecember, 3, 110}, state: "posted", live: "3=110"},
		"December's order is cited": {held: []namesake{january},
			correction: namesake{replaces + "RFF+ON:PO-71'", 3, 110}, state: "posted", live: "3=110"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, reference := newIdentityRig(t), 0
			send := func(want string, messages ...namesake) {
				t.Helper()
				for _, m := range messages {
					reference++
					if got := r.keyOutcome("acme", m.interchange(reference)); !strings.HasPrefix(got, want) {
						t.Fatalf("%+v: %s, want %s", m, got, want)
					}
				}
			}
			send("posted", december)
			send("held", c.held...)
			for _, m := range c.posted {
				send("held", m)
				r.decide(gateway.ProcessAsNew)
			}
			send("posted", c.then...)
			send(c.state, c.correction)
			if got := r.liveDocuments(); got != c.live {
				t.Errorf("live: %q, want %q", got, c.live)
			}
		})
	}
}
