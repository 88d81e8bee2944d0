package gateway_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/advice"
)

// lorry returns an advice for one of several equal loads on one delivery note.
func lorry(number, load int) advice.Advice {
	a := renumbered(advice.EANCOM, number)
	a.Pallets = advice.Example(advice.EANCOM, load).Pallets
	return a
}

// Each review shows only the first lorry, because the other advice was held too.
func TestSecondOfTwoHeldAdvicesIsReleased(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name          string
		load          int
		first, second gateway.Choice
		refusal, live string
	}{
		{"copy as new", 2, gateway.ProcessAsNew, gateway.ProcessAsNew, "release-repeats-unseen-advice", "LS-1 LS-2"},
		{"copy replaces first", 2, gateway.ProcessAsNew, gateway.Replace, "release-repeats-unseen-advice", "LS-1 LS-2"},
		{"copy replaces replacement", 2, gateway.Replace, gateway.Replace, "", "LS-3"},
		{"third lorry as new", 3, gateway.ProcessAsNew, gateway.ProcessAsNew, "", "LS-1 LS-2 LS-3"},
		{"third lorry replaces first", 3, gateway.ProcessAsNew, gateway.Replace, "", "LS-2 LS-3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newShipmentRig(t)
			r.announce("acme", 1, lorry(1, 1))
			r.announce("acme", 2, lorry(2, 2))
			r.announce("acme", 3, lorry(3, c.load))
			decide := func(number string, choice gateway.Choice) error {
				d := gateway.Decision{Choice: choice, Reason: "corrected", By: anna}
				err := r.Pool.QueryRow(t.Context(), `select alert_id from drift_alert where $1 = any (documents)`, number).Scan(&d.Alert)
				if err == nil {
					_, err = r.Decide(t.Context(), d)
				}
				return err
			}
			if err := decide("LS-2", c.first); err != nil {
				t.Fatal(err)
			}
			err := decide("LS-3", c.second)
			if (err != nil) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("got %v, want the refusal %q", err, c.refusal)
			}
			r.wantLiveAdvices(c.live)
		})
	}
}
