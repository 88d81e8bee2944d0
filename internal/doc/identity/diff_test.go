package identity_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
)

func number(s string) model.Number { return model.NumberOf(decimal.RequireFromString(s)) }

func TestDiffNamesTheFieldsThatDiffer(t *testing.T) {
	t.Parallel()
	type doc = model.Document
	invoice := func() *doc {
		return &doc{Class: model.ClassInvoice, Number: "1", Totals: model.Totals{TaxInclusive: number("30")},
			Detail: model.Detail{Parties: []model.Party{
				{Role: "supplier", Accounts: []model.Account{{Account: "A1"}}}, {Role: "buyer", Accounts: []model.Account{{Account: "B1"}}}}},
			Lines: []model.Line{{Description: "Salt", NetAmount: number("10")}, {Description: "Pepper", NetAmount: number("20")}}}
	}
	despatch := func() *doc {
		return &doc{Class: model.ClassDespatch, Number: "1", Packages: []model.Package{{SSCC: "1"}, {SSCC: "2"}},
			Lines: []model.Line{{GTIN: "11", Quantity: number("5"), Unit: "PCE"}, {GTIN: "22", Quantity: number("7"), Unit: "PCE"}}}
	}
	for _, c := range []struct {
		name   string
		base   func() *doc
		change func(*doc)
		want   string
	}{
		{"amount due instead of a total", invoice, func(d *doc) { d.Totals = model.Totals{Payable: number("30.0")} }, ""},
		{"prepayment", invoice, func(d *doc) { d.Totals.Prepaid = number("5") }, "totals.payable"},
		{"no total in common", invoice, func(d *doc) { d.Totals = model.Totals{TaxExclusive: number("30")} },
			"totals.payable totals.tax_inclusive totals.tax_exclusive"},
		{"amounts swapped between items", invoice, func(d *doc) { d.Lines[0].NetAmount, d.Lines[1].NetAmount = number("20"), number("10") },
			"lines.net_amount lines.net_amount"},
		{"lines reordered", invoice, func(d *doc) { slices.Reverse(d.Lines) }, ""},
		{"text line", invoice, func(d *doc) { d.Lines = append(d.Lines, model.Line{Description: "Thanks"}) }, ""},
		{"line removed", invoice, func(d *doc) { d.Lines = d.Lines[1:] }, "lines.net_amount"},
		{"amount from price per 100", invoice, func(d *doc) {
			d.Lines[0] = model.Line{Quantity: number("300"), Price: number("3.333"), PriceBasis: number("100")}
		}, ""},
		{"second account", invoice, func(d *doc) { d.Detail.Parties[0].Accounts = []model.Account{{Account: "A1"}, {Account: "A2"}} },
			"parties.accounts"},
		{"account under the payee", invoice, func(d *doc) { d.Detail.Parties[0].Role = "payee" }, ""},
		{"debited account", invoice, func(d *doc) { d.Detail.Parties[1].Accounts[0].Account = "B2" }, "parties.debited_accounts"},

		{"another code for pieces", despatch, func(d *doc) { d.Lines[0].Unit, d.Lines[0].GTIN = "C62", "011" }, ""},
		{"no packages", despatch, func(d *doc) { d.Packages = nil }, ""},
		{"unit", despatch, func(d *doc) { d.Lines[0].Unit = "CT" }, "lines.quantity"},
		{"quantity", despatch, func(d *doc) { d.Lines[1].Quantity = number("8") }, "lines.quantity"},
		{"item", despatch, func(d *doc) { d.Lines[1].GTIN = "33" }, "lines.gtin"},
		{"no lines", despatch, func(d *doc) { d.Lines = nil }, "lines.quantity lines.quantity"},
		{"SSCC", despatch, func(d *doc) { d.Packages[0].SSCC = "3" }, "packages.sscc"},
	} {
		changed := c.base()
		changed.MessageType = "UBL-INVOICE"
		c.change(changed)
		a, b := identity.Of(c.base()), identity.Of(changed)
		for _, pair := range [][2]*identity.Facts{{a, b}, {b, a}} {
			var got []string
			for _, change := range identity.Diff(pair[0], pair[1]) {
				got = append(got, change.Field)
			}
			if !slices.Equal(got, strings.Fields(c.want)) {
				t.Errorf("%s: %v, want %s", c.name, got, c.want)
			}
		}
	}
}

// Each case changes one of the fields that Diff compares. TestDiffNamesTheFieldsThatDiffer has the cases that are no change.
func TestDiffReportsEveryComparedField(t *testing.T) {
	t.Parallel()
	type doc = model.Document
	gln := func(id string) model.Identifier { return model.Identifier{Value: id, Scheme: "0088"} }
	document := func(class string) *doc {
		one := number("1")
		d := &doc{Class: class, MessageType: "INVOIC", TypeCode: "380", Number: "1", IssueDate: "2026-11-27", DueDate: "2026-12-27",
			Currency: "EUR", OrderReference: "PO-7", Packages: []model.Package{{SSCC: "1"}},
			Totals: model.Totals{Payable: one, TaxInclusive: one, TaxExclusive: one, Tax: one, Lines: one, Allowances: one,
				Charges: one, Prepaid: one, Rounding: one},
			Lines: []model.Line{{GTIN: "11", Quantity: one, Price: one, NetAmount: one, Batch: "L1"}},
			Detail: model.Detail{Invoice: &model.Invoice{PaymentMeans: []string{"58"}},
				Parties: []model.Party{
					{Role: "supplier", TaxID: "DE111111111", Accounts: []model.Account{{Account: "A1"}}},
					{Role: "buyer", ID: gln("9520002000019"), Accounts: []model.Account{{Account: "B1"}}},
					{Role: "delivery", ID: gln("9520002000026")}},
				References: []model.Reference{{Role: "payment", Number: "P1"}, {Role: "delivery_note", Number: "DN-1"}},
				Dates:      []model.Date{{Role: "period", Value: "2026-10-01", End: "2026-10-31"}}}}
		if class == model.ClassOrderResponse {
			d.Detail.Order = &model.Order{Status: model.StatusAccepted, ConfirmedDelivery: "2026-12-01"}
		}
		return d
	}
	two := number("2")
	covered := map[string]bool{}
	for class, changes := range map[string]map[string]func(*doc){
		model.ClassInvoice: {
			"totals.payable":           func(d *doc) { d.Totals.Payable = two },
			"totals.tax_inclusive":     func(d *doc) { d.Totals.TaxInclusive = two },
			"totals.tax_exclusive":     func(d *doc) { d.Totals.TaxExclusive = two },
			"totals.tax":               func(d *doc) { d.Totals.Tax = two },
			"totals.lines":             func(d *doc) { d.Totals.Lines = two },
			"totals.allowances":        func(d *doc) { d.Totals.Allowances = two },
			"totals.charges":           func(d *doc) { d.Totals.Charges = two },
			"totals.prepaid":           func(d *doc) { d.Totals.Prepaid = two },
			"totals.rounding":          func(d *doc) { d.Totals.Rounding = two },
			"parties.accounts":         func(d *doc) { d.Detail.Parties[0].Accounts[0].Account = "A2" },
			"parties.debited_accounts": func(d *doc) { d.Detail.Parties[1].Accounts[0].Account = "B2" },
			"parties.payee":            func(d *doc) { d.Detail.Parties[2] = model.Party{Role: "payee", ID: gln("9520003000018")} },
			"payment_means":            func(d *doc) { d.Detail.Invoice.PaymentMeans[0] = "59" },
			"payment_details":          func(d *doc) { d.Detail.Parties[0].Accounts[0].Holder = "Factor" },
			"currency":                 func(d *doc) { d.Currency = "CHF" },
			"type_code":                func(d *doc) { d.TypeCode = "388" },
			"function_code":            func(d *doc) { d.Function = "53" },
			"number":                   func(d *doc) { d.Number = "2" },
			"issue_date":               func(d *doc) { d.IssueDate = "2026-11-28" },
			"supplier":                 func(d *doc) { d.Detail.Parties[0].TaxID = "DE222222222" },
			"buyer":                    func(d *doc) { d.Detail.Parties[1].ID = gln("9520003000018") },
			"due_date":                 func(d *doc) { d.DueDate = "2026-12-28" },
			"order_reference":          func(d *doc) { d.OrderReference = "PO-8" },
			"payment_reference":        func(d *doc) { d.Detail.References[0].Number = "P2" },
			"despatch_advice":          func(d *doc) { d.Detail.References[1].Number = "DN-2" },
			"period":                   func(d *doc) { d.Detail.Dates[0].End = "2026-11-30" },
			"lines.net_amount":         func(d *doc) { d.Lines[0].NetAmount = two },
			"lines.quantity":           func(d *doc) { d.Lines[0].Quantity = two },
			"lines.gtin":               func(d *doc) { d.Lines[0].GTIN = "22" },
		},
		model.ClassDespatch: {
			"packages.sscc": func(d *doc) { d.Packages[0].SSCC = "2" },
			"lines.batch":   func(d *doc) { d.Lines[0].Batch = "L2" },
		},
		model.ClassOrderResponse: {
			"currency":         func(d *doc) { d.Currency = "CHF" },
			"order.status":     func(d *doc) { d.Detail.Order.Status = model.StatusRejected },
			"dates.delivery":   func(d *doc) { d.Detail.Order.ConfirmedDelivery = "2026-12-02" },
			"parties.delivery": func(d *doc) { d.Detail.Parties[2].ID = gln("9520003000018") },
			"lines.price":      func(d *doc) { d.Lines[0].Price = two },
		},
	} {
		for field, change := range changes {
			covered[field] = true
			changed := document(class)
			change(changed)
			if got := identity.Diff(identity.Of(document(class)), identity.Of(changed)); len(got) != 1 || got[0].Field != field {
				t.Errorf("%s of %s: got %+v", field, class, got)
			}
		}
	}
	for _, file := range []string{"diff.go", "lines.go"} {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(`\{"([a-z_.]+)", "[^"]+", "[^"]+", compare\.`).FindAllStringSubmatch(string(source), -1) {
			if !covered[m[1]] {
				t.Errorf("%s compares %s, which has no case here", file, m[1])
			}
		}
	}
}

func TestVATIdentifierMayBeWrittenInSeveralWays(t *testing.T) {
	t.Parallel()
	from := func(vat string) *identity.Facts {
		return identity.Of(&model.Document{Class: model.ClassInvoice, Number: "1",
			Detail: model.Detail{Parties: []model.Party{{Role: "supplier", TaxID: vat}}}})
	}
	for pair, want := range map[[2]string]bool{
		{"NO999999999MVA", "999999999"}:             true,
		{"NO999999999MVA", "NO 999 999 999"}:        true,
		{"CHE-999.999.999 MWST", "CHE999999999TVA"}: true,
		{"CHE999999999", "999999999"}:               true,
		{"ATU99999999", "99999999"}:                 true,
		{"NO999999999MVA", "NO999999998MVA"}:        false,
		{"NO999999999MVA", "DE999999999"}:           false,
		{"12999999999", "999999999"}:                false,
	} {
		a, b := from(pair[0]), from(pair[1])
		for _, r := range []identity.Result{identity.Compare(a, b, identity.OtherPartner), identity.Compare(b, a, identity.OtherPartner)} {
			if r.SameSupplier != want {
				t.Errorf("%q: want same supplier = %t", pair, want)
			}
		}
	}
}

func TestChangedPaymentTermsAreDifferences(t *testing.T) {
	t.Parallel()
	type doc = model.Document
	gln := func(id string) model.Identifier { return model.Identifier{Value: id, Scheme: "0088"} }
	invoice := func(format string) *doc {
		return &doc{Class: model.ClassInvoice, MessageType: format, Number: "1", DueDate: "2027-01-19", OrderReference: "PO-7",
			Totals: model.Totals{Payable: number("40")},
			Detail: model.Detail{Invoice: &model.Invoice{PaymentMeans: []string{"58"}}, Parties: []model.Party{
				{Role: "supplier", Name: "Acme", ID: gln("9520001000010")},
				{Role: "buyer", Name: "North", ID: gln("9520002000019"), TaxID: "DE987654321"}}},
			Lines: []model.Line{
				{GTIN: "11", Quantity: number("10"), Unit: "PCE", Price: number("2"), NetAmount: number("20")},
				{GTIN: "22", Quantity: number("4"), Price: number("5"), NetAmount: number("20")}}}
	}
	payee := func(p model.Party) func(*doc) {
		p.Role = "payee"
		return func(d *doc) { d.Detail.Parties = append(d.Detail.Parties, p) }
	}
	means := func(codes ...string) func(*doc) { return func(d *doc) { d.Detail.Invoice.PaymentMeans = codes } }
	factor := payee(model.Party{Name: "Factor Bank"})
	for name, c := range map[string]struct {
		first, second func(*doc)
		want          string
	}{
		"new payee":             {nil, factor, "parties.payee"},
		"new payee by GLN":      {nil, payee(model.Party{ID: gln("9520009000014")}), "parties.payee"},
		"another payee":         {factor, payee(model.Party{Name: "Other Bank"}), "parties.payee"},
		"same payee":            {factor, factor, ""},
		"payee omitted":         {factor, nil, ""},
		"supplier as payee":     {nil, payee(model.Party{Name: "ACME GmbH"}), ""},
		"another buyer":         {nil, func(d *doc) { d.Detail.Parties[1] = model.Party{Role: "buyer", TaxID: "DE111111111"} }, "buyer"},
		"buyer's trading name":  {nil, func(d *doc) { d.Detail.Parties[1].Name = "Shop" }, ""},
		"another due date":      {nil, func(d *doc) { d.DueDate = "2026-12-28" }, "due_date"},
		"no due date":           {nil, func(d *doc) { d.DueDate = "" }, ""},
		"another order":         {nil, func(d *doc) { d.OrderReference = "PO-8" }, "order_reference"},
		"another transfer code": {nil, means("30"), ""},
		"direct debit":          {nil, means("59"), "payment_means"},
		"direct debit added":    {means(), means("49"), "payment_means"},
		"transfer added":        {means(), nil, ""},
		"another item":          {nil, func(d *doc) { d.Lines[0].GTIN = "33" }, "lines.gtin"},
		"half at twice the price": {nil, func(d *doc) {
			d.Lines[0].Quantity, d.Lines[0].Unit, d.Lines[0].Price = number("5"), "H87", number("4")
		}, "lines.quantity"},
		"cartons":                   {nil, func(d *doc) { d.Lines[0].Quantity, d.Lines[0].Unit, d.Lines[0].Price = number("1"), "CT", number("20") }, ""},
		"price before an allowance": {nil, func(d *doc) { d.Lines[0].Price = number("2.50") }, ""},
		"reordered without items":   {nil, func(d *doc) { d.Lines[0].GTIN, d.Lines[1].GTIN = "", ""; slices.Reverse(d.Lines) }, ""},
	} {
		var sides [2]*identity.Facts
		for i, change := range []func(*doc){c.first, c.second} {
			d := invoice([]string{"INVOIC", "UBL-INVOICE"}[i])
			if change != nil {
				change(d)
			}
			sides[i] = identity.Of(d)
		}
		r := identity.Compare(sides[0], sides[1], identity.OwnPartner)
		var got []string
		for _, change := range r.Changes {
			got = append(got, change.Field)
		}
		if !slices.Equal(got, strings.Fields(c.want)) || (r.Verdict == identity.Same) != (c.want == "") {
			t.Errorf("%s: %s with changes %v, want %q", name, r.Verdict, got, c.want)
		}
	}
}

func TestAccountInFreeTextIsAPaymentChangeWithinOneFormat(t *testing.T) {
	t.Parallel()
	noting := func(text string) *identity.Facts {
		return identity.Of(&model.Document{Class: model.ClassInvoice, Number: "1",
			Detail: model.Detail{Texts: []model.Text{{Text: text}}}})
	}
	for text, want := range map[string]bool{"Thank you": false, "Pay to DE89 3704 0044 0532 0130 00": true} {
		if got := identity.MovesPayment(identity.Diff(noting("Thanks"), noting(text))); got != want {
			t.Errorf("%q: moves payment = %t", text, got)
		}
	}
}
