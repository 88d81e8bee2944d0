//go:build integration

package as4_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/partners"
)

func TestASupplierSendsToTwoOrganisations(t *testing.T) {
	t.Parallel()
	r := newRig(t, "")
	r.gateway.Partner = r.directory.Partner // the duplicate check needs the organisation of the other invoice
	toSouth := strings.NewReplacer("nordhafen", "suedhafen", "9520002000019", "9520002000033", "id: talquist\n", "id: talquist-sued\n")
	r.apply(fmt.Sprintf(toSouth.Replace(setUp), partners.EncodeCertificate(talquist().cert), partners.EncodeCertificate(talquistEd().cert)) +
		"  profile: edelivery-1.15\n  from: {id: talquist-ap, type: \"" + partyType + "\"}\n" +
		"  services: [{service: \"urn:example:edi\", action: SubmitInterchange}]\n")
	south := func(u *as4.UserMessage) { u.To.ID = "suedhafen-ap" }
	text := interchange("REF1", "R-1", "100.00")

	if a := r.send(r.compose(message("m0"), gzipped(toSouth.Replace(text)))); a.err == nil || r.posted() != 0 {
		t.Errorf("an invoice on the other organisation's connection: %v, %d documents", a.err, r.posted())
	}
	for range 2 {
		r.received(r.compose(message("m1"), gzipped(text)))
		r.received(r.compose(message("m1", south), gzipped(toSouth.Replace(text))))
	}
	for _, partner := range []string{"talquist", "talquist-sued"} {
		if n := r.count(`select count(*) from document where partner_id = $1`, partner); n != 1 {
			t.Errorf("%s has %d documents, want 1", partner, n)
		}
	}
}
