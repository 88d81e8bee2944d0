package gateway_test

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/partners"
)

func TestInvoiceIsStillRecognisedAfterItsCodeGetsAMeaning(t *testing.T) {
	t.Parallel()
	for name, sent := range map[string]bill{"type": {kind: "Z9"}, "function": {function: "55"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newIdentityRig(t)
			r.keyOutcome("acme", billed("R1", "A", sent))
			if e := r.lastDocumentEvent(); e.Effect != "unknown" {
				t.Errorf("without the setting, the effect is %s", e.Effect)
			}
			r.set("acme", noAddress, func(p *partners.Partner) {
				p.Policy.Roles, _ = roles.New(roles.Automatic, roles.Settings{roles.Types: {"Z9": "invoice"}, roles.Functions: {"55": "original"}})
			})
			if got := r.keyOutcome("acme", billed("R2", "A", sent)); got != "absorbed" {
				t.Errorf("the resend is %s", got)
			}
			sent.total = "77"
			r.keyOutcome("acme", billed("R3", "B", sent))
			if e := r.lastDocumentEvent(); e.Effect != "debit" {
				t.Errorf("with the setting, the effect is %s", e.Effect)
			}
		})
	}
}
