//go:build integration

package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"
)

// The ledger gives posting.Decide every earlier document in full. The gateway must reach the same decision with its
// lookups, summaries and fast path.
func TestGatewayAgreesWithTheRulesOnEveryPairOfInvoices(t *testing.T) {
	t.Parallel()
	const original = "UNH+1+INVOIC:D:96A:UN:EAN008'BGM+380+RE-#+9'DTM+137:20261105:102'NAD+SU+9520410000014::9'" +
		"CUX+2:EUR:4'LIN+1++9520410000021:EN'QTY+47:1'MOA+203:100'UNS+S'MOA+77:100'"
	variants := []struct {
		name, partner string
		edits         []string
	}{
		{"original", "acme", nil},
		{"changed", "acme", []string{":100", ":90"}},
		{"copy", "acme", []string{"#+9", "#+7"}},
		{"replacement", "acme", []string{"#+9", "#+5", ":100", ":90"}},
		{"cancellation", "acme", []string{"#+9", "#+1"}},
		{"renumbered replacement", "acme", []string{"RE-#+9", "KO-#+5", "NAD", "RFF+IV:RE-#'NAD"}},
		{"renumbered cancellation", "acme", []string{"RE-#+9", "ST-#+1", "NAD", "RFF+IV:RE-#'NAD"}},
		{"respelled", "acme", []string{"RE-#", "re 0#"}},
		{"credit note", "acme", []string{"+380", "+381"}},
		{"last year", "acme", []string{"20261105", "20251105"}},
		{"last year's goods", "acme", []string{"20261105", "20251105", ":100", ":55"}},
		{"other supplier", "acme", []string{"9520410000014", "9520420000011"}},
		{"other partner", "bolt", nil},
		{"other partner and supplier", "bolt", []string{"9520410000014", "9520420000011"}},
	}
	r := newShipmentRig(t)
	reference := 10_000
	for i := range variants {
		for j := range variants {
			rules := newLedger(t)
			r.exec(`delete from document`) // the ledger has no history either
			number := fmt.Sprint(reference)
			for minute, n := range []int{i, j} {
				v := variants[n]
				reference++
				body := strings.ReplaceAll(strings.NewReplacer(v.edits...).Replace(original), "#", number)
				text := fmt.Sprintf("UNB+UNOC:3+%s:ZZ+BUYER:ZZ+261128:080%d+R%d'%sUNT+%d+1'UNZ+1+R%[3]d'",
					v.partner, minute, reference, body, strings.Count(body, "'")+1)
				if _, err := r.deliver(v.partner, "", text); err != nil {
					t.Fatal(err)
				}
				want := rules.receive(v.partner, text)
				got := r.recorded(v.partner, fmt.Sprint("R", reference))
				agrees := len(got) == 0 && want.Plain()
				if len(got) == 1 {
					agrees = got[0].Rule == want.Rule && (got[0].Original == nil) == (want.Original.ID == uuid.Nil)
				}
				if !agrees {
					t.Errorf("%s, then %s: recorded %+v, want rule %s", variants[i].name, variants[j].name, got, want.Rule)
				}
			}
		}
	}
}
