package gateway_test

import (
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

func TestTransportDriftIsDecidedDuringAPause(t *testing.T) {
	t.Parallel()
	held := func() *rig {
		r := advised(t, false)
		r.MaySpeakFor = (&partners.Directory{}).MaySpeakFor
		r.policy(func(p *partners.Policy) { p.OnDrift = "hold" })
		r.must("T", interchange("REF1", message{number: "R-1"}), gateway.First, gateway.ToldAccepted, "T1 I1b")
		r.must("T", interchange("REF2", message{number: "R-2"}), gateway.Drift, gateway.ToldDriftHeld, "T6")
		r.set("acme", noAddress, func(p *partners.Partner) { p.Active = false })
		return r
	}
	if got := held().decide(gateway.ProcessPayload); got.Posted != 1 {
		t.Errorf("ruling %+v", got)
	}
	r := held()
	r.decide(gateway.RejectPayload)
	r.isAdvised("APERAK rejected DRIFT")
}
