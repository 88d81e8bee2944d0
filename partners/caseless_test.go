package partners_test

import (
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/checks"
)

func TestOnlyPeppolIdentifiersIgnoreCase(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	apply(t, s, `
kind: Organisation
id: buyer
identifiers: [{qualifier: "9930", id: DE111111111}, {qualifier: ZZ, id: BUYER}]
---
kind: Partner
id: acme
organisation: buyer
identifiers: [{qualifier: "9930", id: DE999999999}, {qualifier: ZZ, id: ACME}]
`)
	d := load(t, s)
	if d.BySender(edi.Party{Qualifier: "9930", ID: "de999999999"}) == nil || !d.IsOurs("buyer", edi.Party{Qualifier: "9930", ID: "De111111111"}) {
		t.Error("a Peppol identifier in another case is unknown")
	}
	if d.BySender(edi.Party{Qualifier: "ZZ", ID: "acme"}) != nil || d.IsOurs("buyer", edi.Party{Qualifier: "ZZ", ID: "buyer"}) {
		t.Error("an EDI address in another case is known")
	}
}

func TestGatewayFindingsAreRejectedOnlyByName(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	apply(t, s, north+partner("acme")+"checks: {default: refuse, recipient-unknown: refuse, new-bank-account: hold}\n"+
		partner("beta")+"checks: refuse\n")
	d := load(t, s)
	for id, want := range map[string][3]string{"acme": {"refuse", "hold", "note"}, "beta": {"note", "note", "note"}} {
		for i, code := range []string{checks.RecipientUnknown, checks.NewBankAccount, checks.PossibleDuplicate} {
			if got := checks.Of(d.Partner(id).Policy.Checks, code); got != want[i] {
				t.Errorf("%s of %s: %s, want %s", code, id, got, want[i])
			}
		}
	}
}
