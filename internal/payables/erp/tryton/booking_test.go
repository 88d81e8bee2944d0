//go:build integration && long

package tryton_test

import (
	"errors"
	"strings"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/erptest"
	trytontest "github.com/edigw/edigw/internal/testkit/tryton"
)

func (r *rig) testAmounts(t *testing.T) {
	for name, c := range map[string]struct {
		sample
		total, tax string
		products   int
	}{
		"credit note with the supplier's rounding": {total: "-119.01", tax: "-19.01",
			sample: sample{credit: true, payable: "119.01", body: taxTotal("100.00", "19.01", "S 19") + line("10", "C62", "100.00", "S 19", "")}},
		"freight, discount and the supplier's rounding": {total: "124.96", tax: "19.96",
			sample: sample{payable: "124.96", body: adjustment(true, "15.00", "S 19") + adjustment(false, "10.00", "S 19") +
				taxTotal("105.00", "19.96", "S 19") + line("10", "C62", "100.00", "S 19", "")}},
		"two rates, one without codes in Tryton": {total: "224.50", tax: "24.50",
			sample: sample{payable: "224.50", body: plainBody + taxTotal("100.00", "5.50", "S 5.50") + line("1", "C62", "100.00", "S 5.5", "")}},
		"untaxed product with a default tax": {total: "100.00", tax: "0.00",
			sample: sample{payable: "100.00", body: taxTotal("100.00", "0", "O") + line("10", "XCT", "100.00", "O", beansGTIN)}},
		"products only in their own units": {total: "476.00", tax: "76.00", products: 1,
			sample: sample{payable: "476.00", body: taxTotal("400.00", "76.00", "S 19") + line("10", "H87", "100.00", "S 19", "0"+beansGTIN) +
				line("2", "XCT", "100.00", "S 19", beansGTIN) + line("2.5", "KGM", "100.00", "S 19", beansGTIN) + line("0.5", "C62", "100.00", "S 19", beansGTIN)}},
		"prices that Tryton cannot store": {total: "152.86", tax: "24.41",
			sample: sample{payable: "152.86", body: taxTotal("128.45", "24.41", "S 19") + line("100000", "C62", "123.45", "S 19", "") +
				line("0", "C62", "5.00", "S 19", "")}},
		"rounded total": {total: "119.05", tax: "19.00", sample: sample{payable: "119.05"}},
	} {
		t.Run(name, func(t *testing.T) {
			entry := r.deliver(t, c.invoice(name))
			if entry.Status != documents.Taken || entry.Total.Decimal().StringFixed(2) != c.total || entry.Currency != "EUR" || entry.Note != "" ||
				entry.Tax.Decimal().StringFixed(2) != c.tax || entry.DueDate != dueDate || entry.VendorNumber != "70012" {
				t.Errorf("the entry is %+v, want a draft of %s", entry, c.total)
			}
			got := r.posted(t, name)
			if got.Total.StringFixed(2) != c.total || got.Tax.StringFixed(2) != c.tax || got.Due != dueDate || got.Supplier != "70012" ||
				got.Products != c.products || got.Description != "" || got.Attachments != 3 {
				t.Errorf("Tryton has %+v, want %+v", got, c)
			}
		})
	}
	t.Run("large original", func(t *testing.T) {
		in := sample{}.invoice(t.Name())
		in.Original.Content = make([]byte, 8<<20)
		r.deliver(t, in)
		if got := r.only(t, in.Number).Attachments; got != 2 {
			t.Errorf("the invoice has %d attachments", got)
		}
	})
	for name, change := range map[string]func(*adapter.Invoice){
		"reverse charge without a tax": func(in *adapter.Invoice) {
			in.UBL = sample{body: line("1", "C62", "119.00", "AE 0", "")}.invoice("").UBL
		},
		"refused by the import": func(*adapter.Invoice) { r.setExpenseAccount(t, nil) },
	} {
		in := sample{}.invoice(name)
		var restore int
		must(t, r.tables.QueryRow(t.Context(), "select max(account) from account_invoice_line").Scan(&restore))
		change(in)
		if _, err := r.Deliver(t.Context(), in); !errors.Is(err, adapter.ErrFinal) || len(r.rows(t, name)) != 0 {
			t.Errorf("%s gives %v", name, err)
		}
		r.setExpenseAccount(t, restore)
	}
	if n := r.count(t, "document_incoming where state <> 'done'"); n != 0 {
		t.Errorf("%d incoming documents are left over", n)
	}
}

func (r *rig) setExpenseAccount(t *testing.T, id any) {
	must(t, r.server.Client.Do(t.Context(), "account.configuration", "write", 1, rpc.Values{"default_category_account_expense": id}))
}

func (r *rig) testSuppliers(t *testing.T) {
	const masterData = "(select id from party_party union all select id from party_identifier union all select id from bank_account) m"
	before := r.count(t, masterData)
	payee := func(id string) string {
		return "<PayeeParty><PartyIdentification><ID>" + id + "</ID></PartyIdentification><PartyName><Name>Factor</Name></PartyName></PayeeParty>"
	}
	account := func(id string) string {
		return "<PaymentMeans><PayeeFinancialAccount><ID>" + id + "</ID></PayeeFinancialAccount></PaymentMeans>"
	}
	for name, c := range map[string]struct {
		seller, vendor, body string
		want, description    string // want is empty if the invoice is refused
		means                int
	}{
		"identifier with spaces":          {seller: "DE 123 456 789", want: "70012"},
		"vendor number and name":          {seller: "1", vendor: "70012", want: "70012"},
		"vendor number of another system": {vendor: "4711", want: "70012"},
		"vendor number of another party":  {vendor: "70013"},
		"identifier of another party":     {seller: "9520003000018", vendor: "70012"},
		"shared identifier":               {seller: "DE999999999"},
		"shared identifier and number":    {seller: "DE999999999", vendor: "70014", want: "70014"},
		"unknown identifier":              {seller: "9520009000012"},
		"short identifier":                {seller: "K-1"},
		"known account":                   {body: account("DE89 3704 0044 0532 0130 00"), want: "70012", means: 1},
		"unknown account":                 {body: account("NL91ABNA0417164300"), want: "70012", description: "NL91ABNA0417164300"},
		"known payee":                     {body: payee("9520004000017") + account("DE02120300000000202051"), want: "70012", means: 1},
		"unknown payee":                   {body: payee("9520009000012"), want: "70012", description: "Factor"},
	} {
		t.Run(name, func(t *testing.T) {
			in := sample{seller: c.seller, body: c.body + plainBody}.invoice(name)
			in.VendorNumber = c.vendor
			entry, err := r.Deliver(t.Context(), in)
			if c.want == "" {
				if !errors.Is(err, adapter.ErrFinal) || len(r.rows(t, name)) != 0 {
					t.Errorf("got %v, want a refusal", err)
				}
				return
			}
			must(t, err)
			got, means := r.only(t, name), r.count(t, "account_invoice_payment_mean where invoice = "+entry.ID)
			if got.Supplier != c.want || means != c.means || !strings.Contains(got.Description, c.description) || c.description == "" && got.Description != "" {
				t.Errorf("Tryton has %+v with %d accounts, want %+v", got, means, c)
			}
		})
	}
	if after := r.count(t, masterData); after != before {
		t.Errorf("the imports have created %d parties, identifiers or accounts", after-before)
	}
}

func (r *rig) testRegister(t *testing.T) {
	want := []suppliers.Supplier{
		{VendorNumber: "70012", Name: "Muster Kaffee GmbH", Identifiers: []string{coffeeGLN, "DE123456789"}, Accounts: []string{coffeeIBAN}, Currency: "EUR", PaymentDays: new(30)},
		{VendorNumber: "70013", Name: "Nord Tee", Identifiers: []string{"9520003000018", "DE999999999"}},
		{VendorNumber: "70014", Name: "Nord Tee Hamburg", Identifiers: []string{"DE999999999"}},
		{VendorNumber: "70015", Name: "Factor AG", Identifiers: []string{"9520004000017"}, Accounts: []string{"DE02120300000000202051"}},
	}
	for i := range want {
		want[i].ERPID = r.value(t, "select id::text from party_party where code = $1", want[i].VendorNumber)
	}
	got, err := r.Suppliers(t.Context())
	if diff := gocmp.Diff(want, got); diff != "" || err != nil {
		t.Error(diff, err)
	}

	var ids []int64
	must(t, r.server.Client.Call(t.Context(), &ids, "model.party.party.search", rpc.Domain{rpc.Where("code", "=", "70015")}))
	_, err = r.server.Client.Create(t.Context(), "party.category", rpc.Values{"name": "Suppliers"})
	must(t, err)
	must(t, r.server.Client.Do(t.Context(), "party.party", "write", ids[0], rpc.Values{"categories": []any{[]any{"add", []int{1}}}}))
	must(t, r.server.Client.Do(t.Context(), "bank.account.number", "write", 2, rpc.Values{"active": false}))
	want[3].Accounts = nil
	got, err = r.open(t, adapter.Settings{"supplier_category": "Suppliers"}).Suppliers(t.Context())
	if diff := gocmp.Diff(want[3:], got); diff != "" || err != nil {
		t.Error("with a category and a closed account:", diff, err)
	}
}

func (r *rig) testStatus(t *testing.T) {
	in := sample{}.invoice("status")
	r.lookup(t, in, adapter.Absent)
	in.EntryID = r.deliver(t, in).ID
	id := r.posted(t, in.Number).ID
	if e := r.lookup(t, in, adapter.Found); e.Status != documents.Posted || !strings.HasPrefix(e.Number, "2026-") || e.Total.String() != "119.00" {
		t.Errorf("after posting: %+v", e)
	}
	must(t, r.server.Pay(t.Context(), id))
	var ids []int64
	must(t, r.server.Client.Call(t.Context(), &ids, "model.document.incoming.search", rpc.Domain{rpc.Where("name", "like", "%"+in.ID.String()+"%")}))
	must(t, r.server.Client.Do(t.Context(), "document.incoming", "delete", ids[0]))
	if e := r.lookup(t, in, adapter.Found); e.Status != documents.Paid {
		t.Errorf("after paying, and deleting the incoming document: %+v", e)
	}

	for _, action := range []string{"cancel", "delete"} {
		in := sample{}.invoice(action)
		r.deliver(t, in)
		must(t, r.server.Client.Do(t.Context(), "account.invoice", action, r.only(t, action).ID))
		if e := r.lookup(t, in, adapter.Found); e.Status != documents.Refused {
			t.Errorf("after %s: %+v", action, e)
		}
		must(t, r.Withdraw(t.Context(), &in.Ref))
	}
}

func (r *rig) testWithdrawal(t *testing.T) {
	in := sample{}.invoice("replaced")
	must(t, r.Withdraw(t.Context(), &in.Ref)) // never delivered
	r.deliver(t, in)
	id := r.only(t, in.Number).ID
	r.link.Intercept(func(c *erptest.Call) bool { // an accountant is quicker
		if c.Method == "model.account.invoice.cancel" {
			if err := r.server.Post(t.Context(), id); err != nil {
				t.Error(err)
			}
		}
		return true
	})
	defer r.link.Intercept(nil)
	if err := r.Withdraw(t.Context(), &in.Ref); err == nil {
		t.Error("an invoice was withdrawn while it was being posted")
	}
	if err := r.Withdraw(t.Context(), &in.Ref); !errors.Is(err, adapter.ErrFinal) || r.only(t, in.Number).State != "posted" {
		t.Errorf("withdrawing a posted invoice gives %v and leaves %+v", err, r.rows(t, "replaced"))
	}
}

func (r *rig) testConnection(t *testing.T) {
	if text, err := r.open(t, adapter.Settings{"company": "example retail"}).Test(t.Context()); err != nil || !strings.Contains(text, "Example Retail") {
		t.Errorf("got %q, %v", text, err)
	}
	for login, companies := range map[string][]int{"clerk": {1}, "guest": {}} {
		values := rpc.Values{"name": login, "login": login, "password": trytontest.Password, "companies": []any{[]any{"add", companies}}, "company": nil}
		if len(companies) > 0 {
			values["company"] = 1
		}
		_, err := r.server.Client.Create(t.Context(), "res.user", values)
		must(t, err)
	}
	fails := func(remedy string, changes adapter.Settings) {
		if text, err := r.open(t, changes).Test(t.Context()); err == nil || !strings.Contains(err.Error(), remedy) {
			t.Errorf("%v gives %q, %v; want a remedy with %q", changes, text, err, remedy)
		}
	}
	fails("database name", adapter.Settings{"database": "other"})
	fails("without the database", adapter.Settings{"url": r.link.URL + "/" + r.server.Database})
	fails("Example Retail", adapter.Settings{"company": "Other"})
	fails("supplier_category", adapter.Settings{"supplier_category": "Other"})
	fails("Accounting, Document Incoming", adapter.Settings{"user": "clerk"})
	fails("no company", adapter.Settings{"user": "guest"})
	r.setExpenseAccount(t, nil)
	fails("expense account", nil)
	fails("password", adapter.Settings{"password": "wrong"})
}
