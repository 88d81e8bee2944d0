//go:build integration && long

package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/store/documents"
)

// receiveInvoice receives an INVOIC, given from the release in its UNH to the segment before UNT.
func (r *rig) receiveInvoice(body string) {
	r.T.Helper()
	r.reference++
	r.Receive("acme", "", fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261221:0930+%d'UNH+1+INVOIC:D:%sUNT+%d+1'UNZ+1+%[2]d'",
		gln, r.reference, body, strings.Count(body, "'")+1))
	r.Assess()
}

func TestAFactoredInvoiceIsNotTakenForAnInvoiceList(t *testing.T) {
	r := newRig(t)
	for i, header := range []string{
		"96A:UN:EAN008'BGM+393+LIST+9'DTM+137:20261221:102'",
		"96A:UN'BGM+393+PLAIN+9'DTM+137:20261221:102'",
		"96A:UN:EAN008'BGM+393+ORDERED+9'DTM+137:20261221:102'RFF+ON:7'",
	} {
		r.receiveInvoice(fmt.Sprintf("%sNAD+SU+%s::9'CUX+2:EUR:4'UNS+S'MOA+86:%d'MOA+79:%[3]d'MOA+125:%[3]d'MOA+124:0'", header, gln, 10+i))
	}
	r.expect("LIST blocked! unknown-effect", "PLAIN blocked! unknown-effect", "ORDERED blocked! unknown-effect")

	var reported string
	b := pgbulk.AsWritten()
	documents.QueueInvoiceTotals(b, uuid.Nil, uuid.Max, func(total documents.InvoiceTotal) { reported += total.Amount.String() })
	if err := r.Pool.SendBatch(t.Context(), b).Close(); err != nil || reported != "23" {
		t.Errorf("reports count %s as owed, want 23 without the list: %v", reported, err)
	}
}
