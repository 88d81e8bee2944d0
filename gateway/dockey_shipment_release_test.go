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

func TestTwoAdvicesHeldUnderOneAlert(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, second string // the pallet of the second held advice
		unlabelled   bool
		choice       gateway.Choice
		live         string // only LS-1 if the decision is refused
	}{
		{"copies as new", pallet, false, gateway.ProcessAsNew, "LS-1"},
		{"unlabelled copies as new", pallet, true, gateway.ProcessAsNew, "LS-1"},
		{"copies replace in turn", pallet, false, gateway.Replace, "LS-3"},
		{"two lorries as new", another, false, gateway.ProcessAsNew, "LS-1 LS-2 LS-3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newShipmentRig(t)
			for _, text := range []string{
				notices("D1", notice{number: "LS-1", units: []string{advice.SSCC(1)}}),
				notices("D2", notice{number: "LS-2", units: []string{pallet}}, notice{number: "LS-3", units: []string{c.second}}),
			} {
				text = strings.ReplaceAll(text, "NAD+SU+9520001000010::9'NAD+DP+9520002000774::9", "RFF+DQ:55'NAD+SU+9520001000010::9")
				if c.unlabelled {
					text = strings.ReplaceAll(text, "GIN+BJ+"+pallet, "PCI+17")
				}
				if _, err := r.deliver("acme", "", text); err != nil {
					t.Fatal(err)
				}
			}
			r.wantLiveAdvices("LS-1")
			_, err := r.Decide(t.Context(), gateway.Decision{Alert: r.alert(), Choice: c.choice, Reason: "corrected", By: anna})
			if (err != nil) != (c.live == "LS-1") || err != nil && !strings.Contains(err.Error(), "release-two-copies-of-advice") {
				t.Errorf("decision: %v", err)
			}
			r.wantLiveAdvices(c.live)
		})
	}
}
