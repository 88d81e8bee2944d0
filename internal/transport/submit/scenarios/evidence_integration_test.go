//go:build integration

package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/outbound"
)

func TestStatusFollowsFromAllAnswersInAnyOrder(t *testing.T) {
	const (
		accept    = "AK1*PO*1~AK9*A*1*1*1~"
		reject    = "AK1*PO*1~AK9*R*1*1*0~"
		syntax    = "AK1*PO*1~AK2*850*0001~AK3*BEG*2**8~AK5*R*5~AK9*R*1*1*0~"
		duplicate = "TA1*000000001*261128*0914*R*025~"
		advice    = "OTI*TR*PO*PO-1*******850~TED*848*Unknown store~"
	)
	t.Parallel()
	for name, c := range map[string]struct {
		repeated bool // the response to the first attempt is lost
		answers  []string
		want     outbound.Status
	}{
		"TA1 rejects the repeat":           {true, []string{accept, duplicate}, outbound.Accepted},
		"997 rejects the repeat":           {true, []string{accept, "AK1*PO*1~AK9*R*1*1*0*19~"}, outbound.Accepted},
		"CONTRL rejects the repeat":        {true, []string{"7'", "4+26'"}, outbound.Accepted},
		"only a duplicate is reported":     {false, []string{duplicate}, outbound.Unknown},
		"one of two copies is rejected":    {true, []string{reject, reject}, outbound.Unknown},
		"syntax errors are in every copy":  {true, []string{syntax, duplicate}, outbound.Rejected},
		"contradiction":                    {false, []string{accept, reject}, outbound.Unknown},
		"824 rejects":                      {false, []string{accept, advice}, outbound.Rejected},
		"824 rejects one of two copies":    {true, []string{accept, advice}, outbound.Unknown},
		"824 reports a duplicate":          {false, []string{accept, "OTI*TR*PO*PO-1~TED*ZZZ*Duplicate number~"}, outbound.Unknown},
		"824 has the code for a duplicate": {false, []string{accept, "OTI*TR*PO*PO-1~TED*006~"}, outbound.Unknown},
		"824 has the code DUP":             {false, []string{accept, "OTI*TR*PO*PO-1~TED*DUP~"}, outbound.Unknown},
		"824 reports a value out of range": {false, []string{accept, "OTI*TR*PO*PO-1~TED*008~"}, outbound.Rejected},
		"one copy was cut off":             {true, []string{"TA1*000000001*261128*0914*R*023~"}, outbound.Unknown},
		"one copy lacks its end":           {true, []string{"AK1*PO*1~AK2*850*0001~AK3*CTT*5**3~AK5*R*2*5~AK9*R*1*1*0*3~"}, outbound.Unknown},
		"one copy lacks UNZ":               {true, []string{"4+13+UNZ'"}, outbound.Unknown},
		"the other copy was complete":      {true, []string{accept, "TA1*000000001*261128*0914*R*023~"}, outbound.Accepted},
		"the only copy was cut off":        {false, []string{"TA1*000000001*261128*0914*R*023~"}, outbound.Rejected},
		"APERAK of edigw knows the number": {false, []string{"BGM+313+A1+27'RFF+IV:RE-1'ERC+KNOWN'"}, outbound.Unknown},
		"APERAK rejects":                   {false, []string{"7'", "BGM+294+A1+9+RE'RFF+IV:RE-1'"}, outbound.Rejected},
	} {
		for _, reversed := range []bool{false, true}[:len(c.answers)] {
			t.Run(fmt.Sprintf("%s, reversed %t", name, reversed), func(t *testing.T) {
				r, text := newRig(t, ""), x850("0001", "PO-1")
				if strings.HasSuffix(c.answers[0], "'") {
					text = invoic("1", "RE-1")
				}
				m := r.submit("a", text, outbound.Queued)
				if c.repeated {
					r.channel.script = []error{errTimeout}
				}
				r.drain()
				for i := range c.answers {
					if reversed {
						i = len(c.answers) - 1 - i
					}
					r.answer(c.answers[i])
					r.check(r.Store.Update(t.Context()))
				}
				if m = r.is(m, c.want); m.NeedsAttention != (c.want != outbound.Accepted) {
					t.Errorf("needs attention: %t", m.NeedsAttention)
				}
				if c.want == outbound.Rejected {
					r.submit("b", text, outbound.Queued)
				} else {
					r.submit("b", text, outbound.Held)
				}
			})
		}
	}
}
