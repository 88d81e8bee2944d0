//go:build integration && long

package tryton_test

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/testkit/erptest"
	trytontest "github.com/edigw/edigw/internal/testkit/tryton"
)

// value returns the result of a query on Tryton's tables as text.
func (r *rig) value(t *testing.T, query string, args ...any) (text string) {
	t.Helper()
	must(t, r.tables.QueryRow(t.Context(), "select ("+query+")::text", args...).Scan(&text))
	return text
}

func (r *rig) id(t *testing.T, query string, args ...any) (id int64) {
	t.Helper()
	must(t, r.tables.QueryRow(t.Context(), query, args...).Scan(&id))
	return id
}

func (r *rig) testPrepayments(t *testing.T) {
	for name, s := range map[string]sample{
		"partly prepaid":       {payable: "19.00", prepaid: "100.00"},
		"fully prepaid":        {payable: "0.00", prepaid: "119.00"},
		"overpaid":             {payable: "-81.00", prepaid: "200.00"},
		"with arrears":         {payable: "219.00", prepaid: "-100.00"},
		"partly repaid credit": {payable: "19.00", prepaid: "100.00", credit: true},
	} {
		_, err := r.Deliver(t.Context(), s.invoice(name))
		if rows := r.rows(t, name); !errors.Is(err, adapter.ErrFinal) || !strings.Contains(err.Error(), "EUR "+s.payable) || len(rows) != 0 {
			t.Errorf("%s gives %v, and Tryton has %+v; want a refusal that names the amount due", name, err, rows)
		}
	}
}

// testTaxPeriods uses a rate that has one tax until June 2026 and another from September.
func (r *rig) testTaxPeriods(t *testing.T) {
	account := r.id(t, "select min(invoice_account) from account_tax")
	for name, month := range map[string]time.Month{"end_date": time.June, "start_date": time.September} {
		_, err := r.server.Client.Create(t.Context(), "account.tax", rpc.Values{"name": name, "description": name, "type": "percentage",
			"rate": rpc.Values{"__class__": "Decimal", "decimal": "0.21"}, "unece_code": "VAT", "unece_category_code": "S", "sequence": int(month),
			"invoice_account": account, "credit_note_account": account, name: rpc.Date(time.Date(2026, month, 30, 0, 0, 0, 0, time.UTC))})
		must(t, err)
	}
	dated := func(day string) *adapter.Invoice {
		in := sample{payable: "240.01", body: plainBody + taxTotal("100.00", "21.01", "S 21") + line("1", "C62", "100.00", "S 21", "")}.invoice("of " + day)
		in.IssueDate = day
		return in
	}
	check := func(in *adapter.Invoice, entry adapter.Entry, want string) {
		t.Helper()
		if entry.Total.String() != "240.01" || entry.Note != "" {
			t.Errorf("the entry of %s is %+v", in.IssueDate, entry)
			return
		}
		got := r.posted(t, in.Number)
		taxes := r.value(t, `select string_agg(t.name || ' ' || i.amount::numeric(9, 2), ', ' order by i.amount)
			from account_invoice_tax i join account_tax t on t.id = i.tax where i.invoice = $1`, got.ID)
		if taxes != "VAT S 19% 19.00, "+want+" 21.01" {
			t.Errorf("the invoice of %s has the taxes %s, want %s", in.IssueDate, taxes, want)
		}
	}
	in := dated("2026-06-30")
	check(in, r.deliver(t, in), "end_date")

	in = dated("2026-07-01")
	if _, err := r.Deliver(t.Context(), in); !errors.Is(err, adapter.ErrFinal) || len(r.rows(t, in.Number)) != 0 {
		t.Errorf("an invoice between the periods gives %v", err)
	}

	// A lookup finishes an interrupted attempt from the uploaded file alone.
	in = dated("2026-09-30")
	late := r.cutAt(t, "model.account.invoice.write", in)
	entry := r.lookup(t, in, adapter.Found)
	late.Forward()
	check(in, entry, "start_date")
}

// testEarlierLines books another supplier's line to a special account. No later line may inherit its account, product or unit.
func (r *rig) testEarlierLines(t *testing.T) {
	named := func(name, unit, gtin string) string {
		return strings.Replace(line("10", unit, "100.00", "S 19", gtin), "Goods &amp; more "+gtin, name, 1)
	}
	earlier := sample{seller: "9520003000018", body: taxTotal("100.00", "19.00", "S 19") + named("Roasted beans", "C62", beansGTIN)}.invoice("earlier")
	expense := r.id(t, "select default_category_account_expense from account_configuration_default_account")
	special := r.id(t, `select max(a.id) from account_account a join account_account_type t on t.id = a.type where t.expense and not a.closed and a.id <> $1`, expense)
	id := r.id(t, "select id from account_invoice_line where invoice = "+r.deliver(t, earlier).ID)
	must(t, r.server.Client.Do(t.Context(), "account.invoice.line", "write", id, rpc.Values{"account": special}))
	r.posted(t, earlier.Number)

	for _, names := range [][]string{{"roasted beans", "%", "Roasted_beans", "Other"}, {`Roasted\`, "A", "B", "C"}} {
		body, want := taxTotal("400.00", "76.00", "S 19"), []string{}
		for _, name := range names {
			body, want = body+named(name, "", ""), append(want, fmt.Sprint(name, " ", expense))
		}
		entry := r.deliver(t, sample{payable: "476.00", body: body}.invoice("later "+names[0]))
		got := r.value(t, "select string_agg(concat_ws(' ', description, account, product, unit), ', ' order by id) from account_invoice_line where invoice = "+entry.ID)
		if got != strings.Join(want, ", ") {
			t.Errorf("the lines have the descriptions, accounts, products and units %q, want %q", got, want)
		}
	}
}

func mark(name, value string) string {
	return fmt.Sprintf("<AdditionalDocumentReference><ID>%s</ID><DocumentDescription>%s</DocumentDescription></AdditionalDocumentReference>", value, name)
}

func (r *rig) create(t *testing.T, model string, values rpc.Values) int64 {
	t.Helper()
	id, err := r.server.Client.Create(t.Context(), model, values)
	must(t, err)
	return id
}

func (r *rig) testTaxRules(t *testing.T) {
	const dutch, teaGTIN = "9520005000016", "9520000001025"
	ctx, admin := t.Context(), r.server.Client
	account := r.id(t, "select min(invoice_account) from account_tax")
	standard := r.id(t, "select id from account_tax where name = 'VAT S 19%'")
	tax := func(name, rate string, values rpc.Values) int64 {
		maps.Copy(values, rpc.Values{"name": name, "description": name, "type": "percentage", "invoice_account": account,
			"credit_note_account": account, "rate": rpc.Values{"__class__": "Decimal", "decimal": rate}})
		return r.create(t, "account.tax", values)
	}
	acquisition := r.create(t, "account.tax", rpc.Values{"name": "acquisition", "description": "acquisition", "type": "none"})
	tax("input", "0.19", rpc.Values{"parent": acquisition})
	tax("output", "-0.19", rpc.Values{"parent": acquisition})
	rule := r.create(t, "account.tax.rule", rpc.Values{"name": "EU", "kind": "purchase",
		"lines": []any{[]any{"create", []rpc.Values{{"origin_tax": standard, "tax": acquisition}}}}})
	must(t, r.server.AddSupplier(ctx, erptest.Supplier{Code: "70016", Name: "Koffie BV", Identifiers: []string{dutch}}))
	must(t, admin.Do(ctx, "party.party", "write", r.id(t, "select max(id) from party_party"), rpc.Values{"supplier_tax_rule": rule}))

	must(t, r.server.AddProduct(ctx, "Tea", teaGTIN))
	second := tax("second", "0.19", rpc.Values{"unece_code": "VAT", "unece_category_code": "S", "sequence": 99})
	must(t, admin.Do(ctx, "product.category", "write", r.id(t, "select max(id) from product_category"),
		rpc.Values{"supplier_taxes": []any{[]any{"remove", []int64{standard}}, []any{"add", []int64{second}}}}))
	r.create(t, "purchase.product_supplier", rpc.Values{"template": r.id(t, "select max(id) from product_template"), "code": "T-1",
		"party": r.id(t, "select id from party_party where code = '70012'"), "currency": 1})
	byItem := strings.Replace(plainBody, "<Item>", "<Item><SellersItemIdentification><ID>T-1</ID></SellersItemIdentification>", 1)

	must(t, r.server.AddTax(ctx, "VAT", "S", "5"))
	must(t, r.server.AddTax(ctx, "GST", "S", "5"))
	must(t, r.server.AddTax(ctx, "GST", "S", "10"))
	gst := func(rate string) string {
		return mark("tax_scheme", "GST") + taxTotal("100.00", rate, "S "+rate) + line("1", "C62", "100.00", "S "+rate, "")
	}
	untaxed := func(category string) sample {
		return sample{seller: dutch, payable: "110.00", body: adjustment(true, "10.00", category) + line("10", "C62", "100.00", category, beansGTIN)}
	}
	for name, c := range map[string]struct {
		sample
		want string
	}{
		"exempt":                  {untaxed("E 0"), "input 20.90, output -20.90"},
		"no tax stated":           {untaxed("O"), "input 20.90, output -20.90"},
		"intra-community":         {untaxed("K 0"), "input 20.90, output -20.90"},
		"rule without a product":  {sample{seller: dutch}, "VAT S 19% 19.00"},
		"the product's own":       {sample{payable: "119.01", body: taxTotal("100.00", "19.01", "S 19") + line("10", "C62", "100.00", "S 19", teaGTIN)}, "second 19.01"},
		"supplier's item":         {sample{body: byItem}, "second 19.00"},
		"another supplier's item": {sample{seller: "9520003000018", body: byItem}, "VAT S 19% 19.00"},
		"Australian":              {sample{payable: "110.00", body: gst("10")}, "GST S 10% 10.00"},
		"Canadian":                {sample{payable: "105.00", body: gst("5")}, "GST S 5% 5.00"},
	} {
		t.Run(name, func(t *testing.T) {
			r.deliver(t, c.invoice(name))
			got := r.value(t, `select string_agg(t.name || ' ' || i.amount::numeric(9, 2), ', ' order by t.name)
				from account_invoice_tax i join account_tax t on t.id = i.tax where i.invoice = $1`, r.posted(t, name).ID)
			if got != c.want {
				t.Errorf("the taxes are %s, want %s", got, c.want)
			}
		})
	}
}

// inInstalments returns an invoice that is paid by card in two parts.
func inInstalments(number string) *adapter.Invoice {
	in := sample{body: citing("P1") + mark("instalment", "2027-01-10 19.00") + mark("instalment", "2027-03-01 100.00") +
		taxTotal("100.00", "19.00", "S 19") + line("10", "C62", "100.00", "S 19", beansGTIN)}.invoice(number)
	in.DueDate = ""
	in.NoTransfer = "card"
	return in
}

func (r *rig) testTerms(t *testing.T) {
	for _, number := range []string{"instalments", "the same instalments"} {
		entry := r.deliver(t, inInstalments(number))
		got := r.value(t, `select string_agg(concat_ws(' ', maturity_date, credit::numeric(9, 2), l.payment_direct_debit), ', ' order by maturity_date)
			from account_invoice i join account_move_line l using (move, account) where i.id = $1`, r.posted(t, number).ID)
		if got != "2027-01-10 19.00 t, 2027-03-01 100.00 t" || entry.Unresolved != "" {
			t.Errorf("the lines to pay are %s, and the entry is %+v", got, entry)
		}
	}
	if n := r.count(t, "account_invoice_payment_term where not active"); n != 1 {
		t.Errorf("%d payment terms were created", n)
	}
}

func TestWithoutOptionalModules(t *testing.T) {
	r, ctx := newRig(t, trytontest.StartMinimal(t)), t.Context()
	_, err := r.Test(ctx)
	must(t, err)
	_, err = r.Suppliers(ctx)
	must(t, err)
	in := inInstalments("minimal")
	r.deliver(t, in)
	if e := r.lookup(t, in, adapter.Found); e.Total.String() != "119.00" || e.DueDate != "2027-01-10" ||
		!strings.Contains(e.Unresolved, "Do not transfer") || !strings.Contains(e.Unresolved, "instalments") {
		t.Errorf("the entry is %+v, want the transfer and the instalments to be left to a person", e)
	}
	must(t, r.Withdraw(ctx, &in.Ref))
	for kind, want := range map[ledger.Kind]error{ledger.Invoices: nil, ledger.Blocks: nil, ledger.Orders: adapter.ErrNotKept, ledger.Receipts: adapter.ErrNotKept} {
		if page, err := r.ReadBooks(ctx, adapter.BooksQuery{Kind: kind}); !errors.Is(err, want) || (len(page.Records) == 1) != (kind == ledger.Invoices) {
			t.Errorf("reading %s gives %+v, %v", kind, page, err)
		}
	}
	if _, err := r.open(t, adapter.Settings{"despatch_advices": "on"}).Test(ctx); err == nil || !strings.Contains(err.Error(), "module purchase") {
		t.Errorf("the test with despatch advices gives %v", err)
	}
}
