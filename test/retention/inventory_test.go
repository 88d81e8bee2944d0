//go:build integration

package retention_test

import (
	"encoding/json"
	"slices"
)

// distinct returns the number of different values that a column has in a partner's rows.
func (d dump) distinct(table, column, partner string) int {
	values := map[any]bool{}
	for _, row := range d[table] {
		if row["partner_id"] == partner && row[column] != nil {
			values[row[column]] = true
		}
	}
	return len(values)
}

// appliedFiles returns the number of audit entries that name no partner, but list a change of this one.
func (d dump) appliedFiles(partner string) (n int) {
	for _, row := range d["audit_entry"] {
		detail, _ := row["detail"].(object)
		changes, _ := detail["changes"].([]any)
		if row["partner_id"] == nil && slices.ContainsFunc(changes, func(change any) bool {
			fields, _ := change.(object)
			return fields["kind"] == "Partner" && fields["id"] == partner
		}) {
			n++
		}
	}
	return n
}

// inventory returns the counts that the inventory must give for the kinds of data that correspond to rows.
func (d dump) inventory(partner string) map[string]int {
	originals := 0
	for _, pack := range d["archive_pack"] {
		if items, ok := pack["items"].([]any); ok && pack["partner_id"] == partner {
			originals += len(items)
		}
	}
	rows := func(tables ...string) (n int) {
		for _, table := range tables {
			n += d.rowsOf(table, partner)
		}
		return n
	}
	return map[string]int{
		"payloads":          d.distinct("payload", "payload_id", partner),
		"originals":         originals,
		"documents":         rows("document"),
		"deliveries":        d.distinct("delivery", "delivery_id", partner) + rows("sequence_gap", "refusal"),
		"keys":              rows("inbox"),
		"document_keys":     rows("document_key"),
		"drift_copies":      rows("drift_copy"),
		"acknowledgements":  rows("acknowledgement", "functional_acknowledgement"),
		"events":            rows("outbox", "subscription_attempt", "expiry_told"),
		"outbound_content":  d.distinct("outbound_message", "content_id", partner),
		"outbound_messages": rows("outbound_message"),
		"source_records":    rows("source_record"),
		"supplier_digests":  rows("supplier_account", "payment_trust"),
		"audit_entries":     rows("audit_entry") + d.appliedFiles(partner),
		"legal_holds":       rows("legal_hold"),
		"hub_copies":        rows("hub_copy"),
		"leftovers":         0,
	}
}

// checkInventory compares `edigw retention inventory` with a dump.
func (in *installation) checkInventory(when string, p *partner, d dump) {
	in.t.Helper()
	var inventory struct {
		Items []struct {
			Kind  string
			Count int
		}
		NotCovered string `json:"not_covered"`
	}
	check(in.t, json.Unmarshal([]byte(in.run("", "retention", "inventory", p.id, "-o", "json")), &inventory))
	if inventory.NotCovered == "" {
		in.t.Errorf("%s, the inventory of %s does not say what it omits", when, p.id)
	}
	got := map[string]int{}
	for _, x := range inventory.Items {
		got[x.Kind] += x.Count
	}
	for kind, want := range d.inventory(p.id) {
		if got[kind] != want {
			in.t.Errorf("%s, the inventory of %s has %d %s, and the dump has %d", when, p.id, got[kind], kind, want)
		}
	}
	// These kinds count only some rows of their tables.
	for kind, tables := range map[string][]string{
		"payment_records": {"payment_purged", "match_purged"},
		"statistics":      {"report_count", "report_invoice", "habit_series"},
	} {
		stored := slices.ContainsFunc(tables, func(table string) bool { return d.rowsOf(table, p.id) > 0 })
		if stored != (got[kind] > 0) {
			in.t.Errorf("%s, the inventory of %s has %d %s, but rows in %q: %t", when, p.id, got[kind], kind, tables, stored)
		}
	}
}
