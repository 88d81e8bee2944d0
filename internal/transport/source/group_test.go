package source_test

import (
	"bytes"
	"testing"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/transport/source"
)

func TestTheRecipientSelectsThePartnerOfASharedSupplier(t *testing.T) {
	t.Parallel()
	const east, west, unknown = "9520007000014", "9520007000021", "9520007000090"
	r := newRig(t)
	for id, gln := range map[string]string{"east": east, "west": west} {
		r.applyPartners(`{kind: Organisation, id: ` + id + `, identifiers: [{qualifier: "14", id: "` + gln + `"}]}
---
{kind: Partner, id: acme-` + id + `, organisation: ` + id + `, identifiers: [{qualifier: "14", id: "9520008000013"}]}`)
	}
	shared := func(record *source.Record, recipient string) *source.Record {
		return edited(edited(record, invoic.Sender, "9520008000013"), invoic.Recipient, recipient)
	}
	xml := func(n int64, receiver, buyer string) *source.Record {
		return shared(&source.Record{Body: bytes.Replace(invoic.UBL(n, 1, nil), []byte(invoic.Recipient), []byte(receiver), 1)}, buyer)
	}
	p := r.consume(r.env(source.Spec{Partners: []string{"acme-east", "acme-west"}}),
		shared(invoice(1), east), shared(invoice(1), west), xml(2, unknown, west), xml(3, unknown, unknown), shared(invoice(4), unknown))
	equal(t, "dead letters", []string{"3 unknown-partner", "4 unknown-partner"}, p.dead)
	equal(t, "documents", []string{"acme-east " + number(1), "acme-west " + number(1), "acme-west " + number(2)},
		r.column(`select partner_id || ' ' || number from document order by 1`))
}
