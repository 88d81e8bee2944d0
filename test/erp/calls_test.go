//go:build integration && long && linux

package erp_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/odoo"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// testCalls counts every call that Odoo gets between the receipt of twenty invoices and their delivery. They come from five
// vendors with a country, and each bills a received order for which Odoo has a draft of its own.
func (s *site) testCalls(t *testing.T) {
	const invoices, limit = 20, 100
	senders := []vendor{vendors[0], vendors[2], vendors[3], vendors[5], vendors[7]}
	do := s.System.(*odoo.Server).Script(t.Context())
	for _, v := range senders {
		do.Write("res.partner", do.Vendor(v.Code), values{"country_id": do.Find("res.country", json2.Where("code", "=", "DE"))})
	}
	must(t, do.Err)
	var bills []bill
	var sent []entry
	for n := range invoices {
		b := plainBill(fmt.Sprint("TOGETHER-", 100+n), 10+n, cents(1300+37*n))
		b.vendor = senders[n%len(senders)]
		b.account = b.Accounts[0]
		b = s.ordered(t, b)
		must(t, s.Receive(t.Context(), b.order, b.items[0].quantity))
		bills = append(bills, b)
		sent = append(sent, b.entry())
	}
	// The earlier tests' advices and cancelled bills would add their periodic lookups.
	_, err := pgtest.Pool(t, s.database).Exec(t.Context(), `update erp_handover set poll_at = null; update erp_advice set poll_at = null`)
	must(t, err)
	stop := s.link.Record()
	for n, b := range bills {
		s.send(t, b.partner(), []byte(b.edifact(500000+n)))
	}
	handovers := s.settle(t, sent...)
	calls, counts := stop(), map[string]int{}
	for _, call := range calls {
		counts[strings.TrimPrefix(call.Method, "/json/2/")]++
	}
	if t.Logf("%d calls: %v", len(calls), counts); len(calls) > limit {
		t.Errorf("%d invoices take %d calls, want at most %d", invoices, len(calls), limit)
	}
	for _, h := range handovers {
		if strings.HasPrefix(h.Number, "TOGETHER-") && (h.State != "delivered" || h.Problem != "") {
			t.Errorf("%s is %s: %s %s", h.Number, h.State, h.Problem, h.Detail)
		}
	}
	for _, b := range bills {
		if rows := s.payables(t, b.order); len(rows) != 1 || rows[0].Reference != b.number || !b.entry().matches(rows[0]) || rows[0].Attachments != 3 {
			t.Errorf("order %s has the payables %+v", b.order, rows)
		}
	}
}

// imitate makes Odoo report another version, and hides the fields for which hidden is true.
func (c *contract) imitate(t *testing.T, version string, hidden func(field string) bool) {
	t.Cleanup(func() { c.link.Intercept(nil) })
	c.link.Intercept(func(call *erptest.Call) bool {
		switch model, method := modelAndMethod(call); method {
		case "version_info":
			call.Rewrite(func(text []byte) []byte { return bytes.ReplaceAll(text, []byte(`"19.0"`), []byte(`"`+version+`"`)) })
		case "fields_get":
			call.Rewrite(func(text []byte) []byte {
				var fields map[string]any
				if json.Unmarshal(text, &fields) == nil {
					maps.DeleteFunc(fields, func(name string, _ any) bool { return hidden(model + "." + name) })
					text, _ = json.Marshal(fields) // it was just decoded
				}
				return text
			})
		case "create":
			return !hidden("ir.attachment.datas") || !bytes.Contains(call.Body(), []byte(`"datas"`))
		}
		return true
	})
}

func modelAndMethod(call *erptest.Call) (model, method string) {
	return path.Base(path.Dir(call.Method)), path.Base(call.Method)
}

// usedFields returns the fields that calls have read or written, without those of related records.
func usedFields(t *testing.T, calls []*erptest.Call) map[string]bool {
	used := map[string]bool{}
	for _, call := range calls {
		var args struct {
			Specification map[string]any
			Fields        []string
			Values        []map[string]any `json:"vals_list"`
		}
		must(t, json.Unmarshal(call.Body(), &args))
		model, _ := modelAndMethod(call)
		names := slices.AppendSeq(args.Fields, maps.Keys(args.Specification))
		for _, v := range args.Values {
			names = slices.AppendSeq(names, maps.Keys(v))
		}
		for _, name := range names {
			name, rest, _ := strings.Cut(name, "/")
			used[model+"."+name] = true
			if lines := map[string]string{"invoice_line_ids": "account.move.line", "move_ids": "stock.move"}[name]; lines != "" {
				name, _, _ = strings.Cut(rest, "/")
				used[lines+"."+name] = true
			}
		}
	}
	return used
}

func (c *contract) testOdooSupport(t *testing.T) {
	ctx := t.Context()
	b := c.ordered(t, plainBill("FIELDS", 10, 905))
	stop := c.link.Record()
	fresh := c.open(t, nil)
	if text, err := fresh.Test(ctx); err != nil || strings.Contains(text, "tested") {
		t.Errorf("the connection test gives %q, %v", text, err)
	}
	_, err := fresh.Suppliers(ctx)
	must(t, err)
	_, err = fresh.Deliver(ctx, b.discounted(2, 7))
	must(t, err)
	for _, kind := range ledger.Kinds {
		_, err := fresh.ReadBooks(ctx, adapter.BooksQuery{Kind: kind})
		must(t, err)
	}
	used := usedFields(t, stop())
	maps.DeleteFunc(used, func(field string, _ bool) bool { // the adapter does without these
		return slices.Contains([]string{"id", "datas", "purchase_line_id", "global_location_number", "peppol_endpoint",
			"property_purchase_currency_id", "ubl_cii_tax_category_code"}, path.Ext(field)[1:])
	})

	c.imitate(t, "19.0", func(field string) bool { return used[field] })
	_, err = fresh.Test(ctx)
	named := strings.FieldsFunc(fmt.Sprint(err), func(r rune) bool { return r == ' ' || r == ',' })
	for field := range used {
		if !slices.Contains(named, field) {
			t.Errorf("the connection test does not check %s; add it to installation.needs", field)
		}
	}

	c.imitate(t, "18.0", func(string) bool { return false })
	if _, err := c.open(t, nil).Test(ctx); err == nil || !strings.Contains(err.Error(), "Odoo 18.0") {
		t.Errorf("version 18 gives %v", err)
	}

	c.imitate(t, "20.0", func(field string) bool { return field == "res.partner.bank.allow_out_payment" })
	if _, err := c.open(t, nil).Suppliers(ctx); err == nil || !strings.Contains(err.Error(), "res.partner.bank.allow_out_payment") {
		t.Errorf("a version without a field of a related record gives %v", err)
	}

	c.imitate(t, "saas~19.3", func(field string) bool { return field == "ir.attachment.datas" })
	later := c.open(t, nil)
	if text, err := later.Test(ctx); err != nil || !strings.Contains(text, "19.3") || !strings.Contains(text, "19.0") {
		t.Errorf("version 19.3 gives %q, %v", text, err)
	}
	in := plainBill("WITHOUT DATAS", 1, 906).handover()
	if _, err := later.Deliver(ctx, in); err != nil || c.only(t, in.Number).Attachments != 3 {
		t.Errorf("without the field datas, the delivery gives %v", err)
	}
}
