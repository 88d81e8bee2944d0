package complete

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/partners"
)

type sample struct {
	name     string
	document *model.Document
	original *Original
}

// invoicesIn maps the invoices in a file that the gateway would accept.
func invoicesIn(t testing.TB, name string, text []byte) []sample {
	t.Helper()
	return documentsIn(t, model.ClassInvoice, name, text)
}

func documentsIn(t testing.TB, class, name string, text []byte) (list []sample) {
	t.Helper()
	all := formats.All(nil)
	at := slices.IndexFunc(all, func(f codec.Format) bool { return f.Leads(text) })
	for from, p := int64(0), edi.Bytes(text); at >= 0 && from < p.Size(); {
		ic, fault := all[at].Split(p, from, codec.Reading{})
		if ic == nil || ic.Offset+ic.Length <= from {
			break
		}
		if from = ic.Offset + ic.Length; fault != nil {
			continue
		}
		err := all[at].Scan(p, ic, codec.Reading{}, func(i int, b *edi.Body) error {
			if d, _ := readers.Map(ic, i, b, nil); d != nil && d.Class == class {
				list = append(list, sample{fmt.Sprintf("%s#%d", name, len(list)+1), d,
					OriginalOf(model.FormatOf(d.MessageType), text[ic.Offset:from])})
			}
			return nil
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	return list
}

// samplesIn returns the invoices below a directory that request payment, without repeats.
func samplesIn(t testing.TB, dir string) (list []sample) {
	t.Helper()
	seen := map[string]bool{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || !e.Type().IsRegular() {
			if err == nil && slices.Contains([]string{".git", "bin", "fuzz"}, e.Name()) {
				return fs.SkipDir
			}
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		for _, s := range invoicesIn(t, name, text) {
			d := s.document
			if content := encoded(t, d); !seen[content] && d.Revision() != model.RevisionCancel && d.Effect() != "not_payable" {
				seen[content], list = true, append(list, s)
			}
		}
		return err
	})
	if err != nil || len(list) == 0 {
		t.Fatalf("%d samples in %s: %v", len(list), dir, err)
	}
	return list
}

func encoded(t testing.TB, v any) string {
	t.Helper()
	text, err := json.Marshal(v)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var testKey = uuid.MustParse("0193a6f0-0000-7000-8000-000000000001")

// input has an organisation with an address, and no register or mappings.
func (s sample) input() Input {
	return Input{Document: s.document, Key: testKey, Received: time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC), Original: s.original,
		Partner:      Partner{ID: "acme", Name: "Acme"},
		Organisation: partners.OrganisationSpec{ID: "north", Name: "North GmbH", Street: "Kai 1", Postcode: "20457", City: "Hamburg", Country: "DE"}}
}

// registered is input with a register entry that has every value.
func (s sample) registered() Input {
	in := s.input()
	in.HasRegister, in.Supplier = true, &suppliers.Supplier{VendorNumber: "70012", Name: "Acme Inc", Identifiers: []string{"DE123456789"},
		Currency: "USD", PaymentDays: new(14), Country: "DE"}
	return in
}

func completed(t testing.TB, in Input) *Result {
	t.Helper()
	r, err := Invoice(in)
	if err != nil {
		t.Fatal(err)
	}
	if r.Complete() {
		var again bytes.Buffer
		_, err := ubl.WriteWith(&again, r.Document, ubl.Additions{})
		if head, _, _ := bytes.Cut(again.Bytes(), []byte("DocumentCurrencyCode")); err != nil || !bytes.HasPrefix(r.UBL, head) {
			t.Fatalf("the notes of invoice %s differ from those that the writer gives: %v\n%s", in.Document.Number, err, head)
		}
	}
	in.SkipRules = true
	if quick, err := Invoice(in); err != nil || !reflect.DeepEqual(quick.UBL, r.UBL) || !reflect.DeepEqual(quick.Missing, r.Missing) {
		t.Fatalf("invoice %s has another file or other gaps without the rules: %v", in.Document.Number, err)
	}
	return r
}

// checkBooking reads a completed file as an ERP would: it adds up the lines, allowances and charges, and applies their
// VAT rates. The result must be the amount that the stored document asks for.
func checkBooking(t testing.TB, name string, stored *model.Document, r *Result) {
	t.Helper()
	back := invoicesIn(t, name, r.UBL)
	if len(back) != 1 {
		t.Fatalf("%s: the file has %d invoices", name, len(back))
	}
	d := back[0].document
	var net, tax decimal.Decimal
	add := func(amount decimal.Decimal, category string, rate model.Number) {
		if net, tax = net.Add(amount), tax.Add(amount.Mul(rate.Decimal()).Shift(-2)); category == "" {
			t.Errorf("%s: the amount %s has no VAT category", name, amount)
		}
	}
	for _, l := range d.Lines {
		add(l.NetAmount.Decimal(), l.TaxCategory, l.TaxRate)
		if product := l.Quantity.Decimal().Mul(l.Price.Decimal()).DivRound(basisOf(&l), 2); product.Sub(goodsOf(&l)).Abs().GreaterThan(lineTolerance) {
			t.Errorf("%s: the quantity and price of line %s yield %s instead of %s", name, l.No, product, goodsOf(&l))
		}
	}
	for _, a := range d.Detail.Invoice.AllowanceCharges {
		add(effectOf([]model.AllowanceCharge{a}), a.TaxCategory, a.TaxRate)
	}
	totals := d.Totals
	if off := tax.Sub(totals.Tax.Decimal()).Abs(); off.GreaterThanOrEqual(decimal.NewFromInt(1)) || totals.Tax.Sign() == 0 && off.GreaterThan(decimal.New(5, -2)) {
		t.Errorf("%s: the rates give a tax of %s, the file states %s", name, tax, totals.Tax)
	}
	due := net.Round(2).Add(totals.Tax.Decimal()).Sub(totals.Prepaid.Decimal()).Add(totals.Rounding.Decimal())
	if !due.Round(2).Equal(totals.Payable.Decimal().Round(2)) {
		t.Errorf("%s: the file adds up to %s, but asks for %s", name, due, totals.Payable)
	}
	if owed := stored.Owed(); stored.Totals.Payable.Valid() && model.Sub(owed, d.Owed()).Sign() != 0 || d.IsCredit() && totals.Payable.Sign() < 0 {
		t.Errorf("%s: the file asks for %s as type %s, but %s is owed", name, totals.Payable, d.TypeCode, owed)
	}
	if d.DueDate != r.Document.DueDate {
		t.Errorf("%s: the file is due on %q, the result on %q", name, d.DueDate, r.Document.DueDate)
	}
}

func TestSamplesKeepTheirAmountAndStayUnchanged(t *testing.T) {
	t.Parallel()
	samples, done := samplesIn(t, testkit.Root(t, ".")), 0
	for _, s := range samples {
		before := encoded(t, s.document)
		for _, in := range []Input{s.input(), s.registered()} {
			r := completed(t, in)
			if again := completed(t, in); !bytes.Equal(again.UBL, r.UBL) || encoded(t, s.document) != before {
				t.Errorf("%s: completion changes the document, or is not repeatable", s.name)
			}
			if r.Complete() {
				done++
				checkBooking(t, s.name, s.document, r)
			} else if r.UBL != nil || slices.ContainsFunc(r.Missing, func(g Gap) bool { return g.Text == "" || g.Remedy == "" }) {
				t.Errorf("%s: incomplete, with %d bytes and %v", s.name, len(r.UBL), r.Missing)
			}
		}
	}
	if done < len(samples)*3/2 {
		t.Errorf("only %d of %d attempts are complete", done, 2*len(samples))
	}
}
