package docwrite_test

import (
	"bytes"
	stdcmp "cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/docwrite"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
)

// The documents are read and compared here without the code that Write uses to check itself.
func TestRandomDocumentsComeBackEqual(t *testing.T) {
	for _, format := range docwrite.Formats() {
		for _, class := range classesOf(format) {
			t.Run(format+"/"+class, func(t *testing.T) {
				t.Parallel()
				for seed := range uint64(60) {
					d := newGenerator(format, seed).document(class)
					input := marshal(t, d)
					m, err := docwrite.Write(input, docwrite.Target{Format: format})
					if err != nil {
						t.Fatalf("seed %d was rejected:\n%v\n%s", seed, err, input)
					}
					x12 := m.Version != ""
					if diff := cmp.Diff(facts(d, x12), facts(receive(t, envelop(m))[0], x12)); diff != "" {
						t.Fatalf("seed %d (-sent +received):\n%s\n%s", seed, diff, m.Content)
					}
				}
			})
		}
	}
}

func marshal(t testing.TB, v any) []byte {
	t.Helper()
	b, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// envelop puts a bare message into an interchange.
func envelop(m *docwrite.Message) []byte {
	switch {
	case bytes.HasPrefix(m.Content, []byte("UNH")):
		return fmt.Appendf(nil, "UNA:+.? 'UNB+UNOY:3+SENDER:ZZZ+RECIPIENT:ZZZ+260101:1200+1'%sUNZ+1+1'", m.Content)
	case m.Version == "":
		return m.Content
	}
	standards := "U"
	if m.Version == "005010" {
		standards = string(m.Delimiters.Repetition)
	}
	group := map[string]string{"810": "IN", "850": "PO", "856": "SH"}[string(m.Content[3:6])]
	d := m.Delimiters
	delimit := strings.NewReplacer("*", string(d.Element), ">", string(d.Component), "~", string(d.Terminator)).Replace
	header := "ISA*00*          *00*          *ZZ*SENDER         *ZZ*RECIPIENT      *260101*1200*" + standards + "*" + m.Version[:5] +
		"*000000001*0*P*>~GS*" + group + "*SENDER*RECIPIENT*20260101*1200*1*X*" + m.Version + "~"
	return []byte(delimit(header) + string(m.Content) + delimit("GE*1*1~IEA*1*000000001~"))
}

// receive reads the documents of an interchange as the gateway does. None may have an error.
func receive(t testing.TB, content []byte) (list []*model.Document) {
	t.Helper()
	all := formats.All(nil)
	f, payload := all[slices.IndexFunc(all, func(f codec.Format) bool { return f.Leads(content) })], edi.Bytes(content)
	ic, err := f.Split(payload, 0, codec.Reading{})
	if err != nil {
		t.Fatal(err)
	}
	err = f.Scan(payload, ic, codec.Reading{}, func(i int, b *edi.Body) error {
		d, findings := readers.Map(ic, i, b, nil)
		if d == nil || edi.Worst(ic.MessageErrors[i]) >= edi.SeverityError {
			return fmt.Errorf("rejected: %v %v", ic.MessageErrors[i], findings)
		}
		list = append(list, d)
		return nil
	})
	if err != nil || len(list) == 0 || edi.Worst(ic.Errors) >= edi.SeverityError {
		t.Fatalf("%v %v\n%s", err, ic.Errors, content)
	}
	return list
}

// facts lists every value that the generator sets, in a form that does not depend on the order of lists. An X12 invoice
// states neither line amounts nor subtotals.
func facts(d *model.Document, x12 bool) (list []string) {
	add := func(name string, values ...any) {
		for i, v := range values {
			if n, ok := v.(model.Number); ok && n.Valid() {
				values[i] = n.Decimal().String()
			}
		}
		list = append(list, fmt.Sprintf("%s %q", name, values))
	}
	adjustments := func(owner string, all []model.AllowanceCharge) {
		for _, a := range all {
			add(owner+" adjustment", fmt.Sprint(a.Charge), a.Code, a.Reason, a.Amount, a.TaxCategory, a.TaxRate)
		}
	}
	t := d.Totals
	add("header", d.Class, d.TypeCode, d.Number, d.IssueDate, d.DueDate, d.OrderReference, d.Currency, t.TaxInclusive, t.Payable)
	if !x12 {
		add("subtotals", t.Lines, t.Allowances, t.Charges, t.TaxExclusive, t.Tax)
	}
	for _, p := range d.Detail.Parties {
		add("party", p.Role, p.ID.Value, p.ID.Scheme, p.Name, p.Street, p.City, p.Postcode, p.Country, p.TaxID)
		for _, c := range p.Contacts {
			add("contact", p.Role, c.Name, c.Phone, c.Email)
		}
	}
	for _, r := range d.Detail.References {
		if r.Role != "order" && r.Qualifier != "L1" {
			add("reference", r.Role, r.Number)
		}
	}
	for _, text := range d.Detail.Texts {
		if text.Role != "specification" {
			add("text", stdcmp.Or(text.Role, "note"), text.Text)
		}
	}
	if v := d.Detail.Invoice; v != nil {
		adjustments("document", v.AllowanceCharges)
		for _, tax := range v.Taxes {
			add("tax", tax.Type, tax.Category, tax.Rate, tax.Basis, tax.Amount)
		}
	}
	if o := d.Detail.Order; o != nil {
		adjustments("document", o.AllowanceCharges)
		add("order", o.RequestedDelivery)
	}
	if v := d.Detail.Despatch; v != nil {
		add("despatch", v.DespatchDate, v.EstimatedDelivery)
	}
	label := func(position int) string { // EANCOM's shipment level has no label, like no package at all
		if position == 0 {
			return ""
		}
		return d.Packages[position-1].SSCC
	}
	for _, p := range d.Packages {
		if p.SSCC != "" {
			add("package", p.SSCC, label(p.Parent), p.Type, p.Quantity, p.GrossWeight, p.WeightUnit)
		}
	}
	for _, l := range d.Lines {
		name, rest := "line "+l.No, stdcmp.Or(l.Detail, &model.LineDetail{})
		add(name, l.GTIN, l.SupplierItem, l.BuyerItem, l.Description, l.Quantity, l.Unit, l.Price, l.PriceBasis, l.TaxCategory,
			l.TaxRate, stdcmp.Or(l.OrderReference, d.OrderReference), l.OrderLine, label(l.Package), rest.Serials)
		if !x12 {
			add(name+" amount", l.NetAmount)
		}
		adjustments(name, rest.AllowanceCharges)
		if len(rest.Batches) == 0 {
			add(name+" lot", l.Batch, rest.Expiry)
		}
		for _, b := range rest.Batches {
			add(name+" lot", b.Number, b.Quantity, stdcmp.Or(b.Unit, l.Unit), b.BestBefore, b.Expiry)
		}
		for _, s := range rest.Schedules {
			add(name+" schedule", s.Quantity, s.Unit, s.Location.Value, s.Location.Scheme)
			for _, date := range s.Dates {
				add(name+" schedule date", s.Quantity, date.Role, date.Value)
			}
		}
	}
	slices.Sort(list)
	return list
}
