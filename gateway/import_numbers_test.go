package gateway_test

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

func TestImportedNumberAbsorbsOnlyTheDocumentOfItsDateAndIssuer(t *testing.T) {
	t.Parallel()
	const february, november, vendor, otherVendor = "2026-02-03", "2026-11-27", "9520003000018", "9520004000017"
	for _, s := range specimens {
		t.Run(s.messageType, func(t *testing.T) {
			t.Parallel()
			r, sent := newRig(t), 0
			r.acceptSpecimens()
			send := func(p paper) string { sent++; return r.sendSpecimen(s, p, sent) }
			for i, c := range []struct {
				name               string
				rowDate, rowIssuer string
				date, party        string
				cancels            bool
				want               string
			}{
				{"the partner's document", february, "", february, acmeGLN, false, "absorbed"},
				{"a date in a spreadsheet's format", "03/02/2026", "", february, acmeGLN, false, "absorbed"},
				{"another date", february, "", november, acmeGLN, false, "held"},
				{"only a year", "2026", "", november, acmeGLN, false, "held"},
				{"a supplier behind the partner", february, "", february, vendor, false, "held"},
				{"the named issuer's document", february, vendor, february, vendor, false, "absorbed"},
				{"the named issuer and another date", february, vendor, november, vendor, false, "held"},
				{"another issuer", february, vendor, february, otherVendor, false, "posted"},
				{"a cancellation", february, "", february, acmeGLN, true, "held"},
			} {
				if c.cancels && !s.canCancel() {
					continue
				}
				p := paper{number: fmt.Sprint(1001 + i), date: c.date, party: c.party, cancels: c.cancels, quantity: 10 + i}
				row := gateway.ImportRow{Kind: "document", Class: s.class, Type: s.typeCode, Number: p.number, Date: c.rowDate}
				if c.rowIssuer != "" {
					row.Issuer, row.IssuerScheme = c.rowIssuer, "GLN"
				}
				if s.class == "generic" { // its issuer is not read
					c.want = "held"
				}
				r.importRows(row)
				if got := send(p); got != c.want {
					t.Errorf("%s: %s, want %s", c.name, got, c.want)
				}
			}
		})
	}
}

func TestDocumentThatIsPostedBesideAnImportedNumberHasItsOwnVersions(t *testing.T) {
	t.Parallel()
	for _, s := range specimens {
		t.Run(s.messageType, func(t *testing.T) {
			t.Parallel()
			r, sent := newRig(t), 0
			r.acceptSpecimens()
			r.policy(func(p *partners.Policy) { p.FourEyes = "off" })
			p := paper{number: "1001", date: "2026-11-27", party: acmeGLN, quantity: 5}
			expect := func(p paper, state string, live int) {
				t.Helper()
				sent++
				if got := r.sendSpecimen(s, p, sent); got != state || r.liveVersions(p.number) != live {
					t.Fatalf("%+v: %s with %d live, want %s with %d", p, got, r.liveVersions(p.number), state, live)
				}
			}
			r.importRows(gateway.ImportRow{Kind: "document", Class: s.class, Type: s.typeCode, Number: p.number, Date: "2026-02-03"})
			expect(p, "held", 0)
			r.decide(gateway.ProcessAsNew)
			if !s.isXML() { // its resend is a retry
				expect(p, "absorbed", 1)
			}
			changed := p
			changed.quantity++
			expect(changed, "held", 1)
			if p.cancels = true; s.canCancel() {
				expect(p, "posted", 0)
			}
		})
	}
}

func TestImportedNumberWithoutIssuerAbsorbsNothingFromAPartnerWithSeveralAddresses(t *testing.T) {
	t.Parallel()
	r, invoice := newRig(t), specimens[0]
	r.set("acme", noAddress, func(p *partners.Partner) {
		p.Identifiers = append(p.Identifiers, partners.Identifier{Qualifier: "14", ID: "9520003000018"})
	})
	p := paper{number: "1001", date: "2026-11-27", party: acmeGLN, quantity: 5}
	r.importRows(gateway.ImportRow{Kind: "document", Class: invoice.class, Type: invoice.typeCode, Number: p.number, Date: p.date})
	if got := r.sendSpecimen(invoice, p, 1); got != "held" {
		t.Errorf("got %s, want held", got)
	}
}
