package report

import (
	"encoding/json"
	"io"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/scan"
)

// These types fix the field names, on which scripts depend.
type (
	jsonReport struct {
		Complete bool           `json:"complete"` // something was compared, and nothing was skipped
		Counts   map[string]int `json:"counts"`
		AtRisk   []jsonTotal    `json:"at_risk"`
		Groups   []jsonGroup    `json:"groups"`
		Ledgers  []jsonLedger   `json:"ledgers"`
		Skipped  []jsonSkipped  `json:"skipped"`
	}
	jsonTotal struct {
		Currency string       `json:"currency"`
		Certain  model.Number `json:"certain"`
		Possible model.Number `json:"possible"`
	}
	jsonGroup struct {
		Kind     scan.Kind    `json:"kind"`
		Status   string       `json:"status"`
		Reason   jsonReason   `json:"reason"`
		AtRisk   model.Number `json:"at_risk"`
		Currency string       `json:"currency"`
		Members  []jsonMember `json:"members"`
	}
	jsonReason struct {
		Code string `json:"code"`
		Text string `json:"text"`
	}
	jsonMember struct {
		Status     string       `json:"status"`
		Source     jsonSource   `json:"source"`
		Format     string       `json:"format"`
		Supplier   string       `json:"supplier,omitempty"`
		SupplierID string       `json:"supplier_id,omitempty"`
		Number     string       `json:"number,omitempty"`
		Date       string       `json:"date,omitempty"`
		Currency   string       `json:"currency,omitempty"`
		Total      model.Number `json:"total,omitzero"`
		Order      string       `json:"order,omitempty"`
		Delivery   string       `json:"delivery,omitempty"`
		Entry      string       `json:"entry,omitempty"`
		Rows       []int        `json:"rows,omitempty"`
		BookedAs   *jsonSource  `json:"booked_as,omitempty"`
		Repeats    *int         `json:"repeats,omitempty"`
		Reason     jsonReason   `json:"reason,omitzero"`
		Rule       string       `json:"rule,omitempty"`
		AtRisk     model.Number `json:"at_risk,omitzero"`
		CreditedBy []jsonSource `json:"credited_by,omitempty"`
	}
	jsonSource struct {
		Path    string `json:"path"`
		Inside  string `json:"inside,omitempty"`
		Message int    `json:"message,omitempty"`
		Row     int    `json:"row,omitempty"`
	}
	jsonLedger struct {
		Source   jsonSource        `json:"source"`
		Columns  map[string]string `json:"columns"`
		Entries  int               `json:"entries"`
		Samples  map[string]string `json:"samples"`
		Joined   int               `json:"joined_rows"`
		Totals   []jsonLedgerTotal `json:"totals"`
		Warnings []string          `json:"warnings,omitempty"`
	}
	jsonLedgerTotal struct {
		Class    ledgerfile.Class `json:"class"`
		Currency string           `json:"currency"`
		Count    int              `json:"count"`
		Sum      model.Number     `json:"sum,omitzero"`
	}
	jsonSkipped struct {
		Source jsonSource `json:"source"`
		Cause  string     `json:"cause"`
		Detail string     `json:"detail"`
	}
)

// JSON writes the result with its text unchanged. Amounts are strings, as in the API.
func JSON(w io.Writer, r *scan.Result) error {
	repeats := countRepeats(r)
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	return out.Encode(jsonReport{
		Complete: Compared(r) > 0 && len(r.Unreadable) == 0,
		Counts: map[string]int{
			"files": r.Files, "invoices": r.Invoices, "despatch_advices": r.Advices, "ledger_entries": r.Entries,
			"order_documents": r.Orders,
			"others":          r.Others, "booked": r.Booked,
			certain: repeats[certain], possible: repeats[possible], credited: repeats[credited],
		},
		AtRisk: convert(r.AtRisk, func(t scan.Total) jsonTotal { return jsonTotal(t) }),
		Groups: convert(r.Groups, groupAsJSON),
		Ledgers: convert(r.Ledgers, func(l scan.Ledger) jsonLedger {
			totals := convert(l.Summary.Totals, func(t ledgerfile.Total) jsonLedgerTotal { return jsonLedgerTotal(t) })
			return jsonLedger{jsonSource(l.Source), l.Columns, l.Entries, l.Summary.Samples, l.Summary.Joined, totals, l.Summary.Warnings}
		}),
		Skipped: convert(r.Unreadable, func(u scan.Unreadable) jsonSkipped {
			return jsonSkipped{jsonSource(u.Source), causeCode(u.Cause), u.Detail}
		}),
	})
}

func groupAsJSON(g scan.Group) jsonGroup {
	members := convert(g.Members, func(m scan.Member) jsonMember {
		return jsonMember{
			Status: repeatStatus(m), Source: jsonSource(m.Source), Format: m.Format, Supplier: m.Supplier,
			SupplierID: m.SupplierID, Number: m.Number, Date: m.Date, Currency: m.Currency, Total: m.Total,
			Order: m.Order, Delivery: m.Delivery, Entry: m.Entry, Rows: m.Rows, BookedAs: (*jsonSource)(m.BookedAs),
			Repeats: new(m.Repeats), Reason: jsonReason(m.Reason), Rule: m.Rule, AtRisk: m.AtRisk,
			CreditedBy: convert(m.CreditedBy, func(s scan.Source) jsonSource { return jsonSource(s) }),
		}
	})
	members[0].Status, members[0].Repeats = "original", nil
	return jsonGroup{g.Kind, groupStatus(g), jsonReason(g.Reason), g.AtRisk, g.Currency, members}
}
