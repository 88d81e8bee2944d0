package docwrite_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite"
	"github.com/edigw/edigw/internal/store/documents"
)

const (
	d96a, d01b   = "eancom-d96a", "eancom-d01b"
	x4010, x5010 = "x12-004010", "x12-005010"
	peppol       = "peppol-ubl"
)

func example(t testing.TB, name string) []byte {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "examples", name))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// edited returns an example with edits such as lines.0.price="1.5". An edit without a value removes the field.
func edited(t testing.TB, class string, edits ...string) []byte {
	t.Helper()
	var root map[string]any
	if err := json.Unmarshal(example(t, class+".json"), &root); err != nil {
		t.Fatal(err)
	}
	for _, edit := range edits {
		path, value, set := strings.Cut(edit, "=")
		steps, at := strings.Split(path, "."), any(root)
		for _, step := range steps[:len(steps)-1] {
			if i, err := strconv.Atoi(step); err == nil {
				at = at.([]any)[i]
			} else {
				at = at.(map[string]any)[step]
			}
		}
		if delete(at.(map[string]any), steps[len(steps)-1]); set {
			at.(map[string]any)[steps[len(steps)-1]] = json.RawMessage(value)
		}
	}
	return marshal(t, root)
}

// problems returns the fields and codes for which a document is rejected.
func problems(t *testing.T, input []byte, to docwrite.Target) (list []string) {
	t.Helper()
	m, err := docwrite.Write(input, to)
	rejection, ok := errors.AsType[*docwrite.Error](err)
	if err != nil && (!ok || m != nil) {
		t.Fatalf("got message %v and error %v", m, err)
	}
	if ok {
		t.Log(rejection)
		for _, p := range rejection.Problems {
			list = append(list, p.Field+" "+string(p.Code))
		}
	}
	slices.Sort(list)
	return list
}

func TestExamplesAreWrittenAsExpected(t *testing.T) {
	for _, format := range docwrite.Formats() {
		for _, class := range classesOf(format) {
			t.Run(format+"/"+class, func(t *testing.T) {
				m, err := docwrite.Write(example(t, class+".json"), docwrite.Target{Format: format, Charset: "UNOC"})
				if err != nil {
					t.Fatal(err)
				}
				got := string(m.Content)
				if format != peppol {
					got = strings.NewReplacer("'", "'\n", "~", "~\n").Replace(got)
				}
				golden(t, class+"."+format+".txt", got)
			})
		}
	}
}

func TestDecomposedAccentIsWrittenAsOneLetter(t *testing.T) {
	m, err := docwrite.Write(edited(t, "order", `buyer.name="Cafe\u0301 Marlow"`), docwrite.Target{Format: d96a, Charset: "UNOC"})
	if err != nil || m.Document.Buyer.Name != "Caf\u00e9 Marlow" {
		t.Errorf("got %+v, error %v", m, err)
	}
}

func TestCartonsAreWrittenOnATareLevel(t *testing.T) {
	for want, edits := range map[string][]string{
		"*T~TD1*CTN*12*": {`packages.0.type="CT"`, `packages.0.quantity="12"`},
		"~TD1*CTN*12~":   {`packages.0.detail={"quantities":[{"role":"packages","quantity":"12","unit":"CT"}]}`},
	} {
		m, err := docwrite.Write(edited(t, "despatch", edits...), docwrite.Target{Format: x4010})
		if err != nil {
			t.Errorf("%s: %v", edits, err)
		} else if !strings.Contains(string(m.Content), want) {
			t.Errorf("%s lacks %s", m.Content, want)
		}
	}
}

func TestProblemsNameTheirFields(t *testing.T) {
	long := func(n int) string { return strconv.Quote(strings.Repeat("ä", n)) }
	for _, c := range []struct {
		name, class, format string
		edits, want         []string
	}{
		{"unknown fields", "order", d96a, []string{`Number="1"`, `lines.1.qty="1"`}, []string{"Number unknown", "lines[1].qty unknown"}},
		{"wrong types", "order", d96a, []string{`number=7`, `lines.0.price="1,000"`, `lines.1.price=1e3`, `detail.parties={"a":[1]}`},
			[]string{"detail.parties invalid", "lines[0].price invalid", "lines[1].price invalid", "number invalid"}},
		{"missing fields", "invoice", d01b, []string{"number", "currency", "totals", "lines.1.quantity"},
			[]string{"currency missing", "lines[1].quantity missing", "number missing", "totals.payable missing"}},
		{"neither allowance nor charge", "order", x4010, []string{`detail.order.allowance_charges=[{"amount":"1"},{"charge":null,"amount":"2"}]`},
			[]string{"detail.order.allowance_charges[0].charge missing", "detail.order.allowance_charges[1].charge missing"}},
		{"days as a number", "order", d96a, []string{`detail.order.terms=[{"count":30}]`}, nil},
		{"fraction of a day", "order", d96a, []string{`detail.order.terms=[{"count":1.5}]`}, []string{"detail.order.terms[0].count invalid"}},
		{"issuer without a party", "order", d96a, []string{`issuer={"value":"77"}`, `buyer={"name":"Shop"}`}, []string{"issuer missing"}},
		{"lots above the line", "despatch", x4010, []string{`lines.0.quantity="2.5"`}, []string{"lines[0].detail.batches inconsistent"}},
		{"schedules below the line", "order", d96a, []string{`lines.0.quantity="99"`, `lines.0.detail={"schedules":[{"quantity":"10"}]}`},
			[]string{"lines[0].detail.schedules inconsistent"}},
		{"price without a role", "order", d96a, []string{`lines.0.detail={"prices":[{"price":"10"}]}`}, []string{"lines[0].detail.prices[0] no-place"}},
		{"amount without a role", "order", d96a, []string{`detail.amounts=[{"amount":"10"}]`}, []string{"detail.amounts[0] no-place"}},
		{"missing buyer", "order", d96a, []string{"buyer"}, []string{"buyer missing"}},
		{"prices without a currency", "order", d96a, []string{"currency"}, []string{"currency missing"}},
		{"missing unit", "order", x4010, []string{"lines.0.unit"}, []string{"lines[0].unit missing"}},
		{"impossible date", "order", x4010, []string{`issue_date="2026-02-30"`}, []string{"issue_date invalid"}},
		{"unwritten class", "order", d96a, []string{`class="order_response"`}, []string{"class no-place"}},
		{"order as Peppol", "order", peppol, nil, []string{"class no-place"}},
		{"partial list of lines", "order", d96a, []string{`line_count=3`}, []string{"line_count inconsistent"}},
		{"function without its code", "order", d96a, []string{`function="cancel"`}, []string{"function_code inconsistent"}},
		{"credit without its type", "invoice", d96a, []string{`effect="credit"`}, []string{"type_code inconsistent"}},

		{"long number", "invoice", x4010, []string{"number=" + long(23)}, []string{"number too-long"}},
		{"long number in Peppol", "invoice", peppol, []string{"number=" + long(71)}, []string{"number too-long"}},
		{"long name in the short form", "order", d96a, []string{"supplier.name=" + long(36)}, []string{"supplier.name too-long"}},
		{"long description", "order", d96a, []string{"lines.1.description=" + long(71)}, []string{"lines[1].description too-long"}},
		{"long description that fits", "order", d01b, []string{"lines.1.description=" + long(256)}, nil},
		{"long description in an 850", "order", x5010, []string{"lines.1.description=" + long(81)}, []string{"lines[1].description too-long"}},
		{"long lot in a package", "despatch", d96a, []string{"lines.0.detail.batches.1.number=" + long(36)},
			[]string{"lines[0].detail.batches[1].number too-long"}},
		{"too many digits", "order", d96a, []string{`lines.0.price="1.2345678901234567"`}, []string{"lines[0].price too-long"}},
		{"too many street lines", "invoice", d96a, []string{`detail.parties.1.street=["a","b","c","d","e"]`},
			[]string{"detail.parties[1].street[4] no-place"}},
		{"too many decimals", "order", x4010, []string{`detail.order.allowance_charges=[{"charge":true,"amount":"1.005"}]`},
			[]string{"detail.order.allowance_charges[0].amount decimals"}},
		{"line break", "order", x4010, []string{`lines.0.description="a\nb"`}, []string{"lines[0].description character"}},
		{"every component separator", "order", x4010, []string{`lines.0.description="a>:\\<}]="`, `buyer.name="a@b"`}, []string{"buyer.name character"}},
		{"padding", "order", d96a, []string{`lines.0.buyer_item="A1 "`}, []string{"lines[0].buyer_item character"}},
		{"GTIN from a spreadsheet", "order", d96a, []string{`lines.0.gtin="9.52031E+12"`}, []string{"lines[0].gtin invalid"}},
		{"wrong check digit of a GTIN", "invoice", peppol, []string{`lines.0.gtin="9520310000115"`}, []string{"lines[0].gtin invalid"}},
		{"pack size in an 850", "order", x4010, []string{`lines.0.detail={"quantities":[{"role":"per_package","quantity":"4"}]}`}, nil},
		{"outside the character set", "order", d96a, []string{`buyer.name="Łódź"`}, []string{"buyer.name character"}},
		{"white space that XML collapses", "invoice", peppol, []string{`lines.0.description="a  b"`}, []string{"lines[0].description changed"}},

		{"price in a despatch advice", "despatch", d96a, []string{`lines.1.price="1"`}, []string{"lines[1].price no-place"}},
		{"best-before date in X12", "despatch", x5010, []string{`lines.1.best_before="2028-01-01"`}, []string{"lines[1].best_before no-place"}},
		{"lot in Peppol", "invoice", peppol, []string{`lines.0.batch="K1"`}, []string{"lines[0].batch no-place"}},
		{"packages in an invoice", "invoice", d96a, []string{`packages=[{"type":"CT"}]`}, []string{"packages[0] no-place"}},
		{"unknown role", "order", d96a, []string{`detail.parties.0.role="depot"`}, []string{"detail.parties[0] no-place"}},
		{"field of a listed entry", "invoice", x4010, []string{`detail.references.0.version="2"`}, []string{"detail.references[0].version no-place"}},
		{"unit without an equivalent", "order", x4010, []string{`lines.0.unit="MTS"`}, []string{"lines[0].unit no-place"}},
		{"unmapped values", "order", d96a, []string{`detail.unmapped=[{"path":"ALI.3","value":"15"}]`}, []string{"detail.unmapped no-place"}},
		{"qualifier of another standard", "order", x4010, []string{`message_type="ORDERS D.96A"`, `detail.references=[{"qualifier":"PD","number":"7"}]`},
			[]string{"detail.references[0].qualifier no-place"}},
		{"qualifier against the role", "order", d96a, []string{`detail.parties.0.qualifier="CA"`}, []string{"detail.parties[0] no-place"}},
		{"short form against the party", "invoice", d96a, []string{`supplier={"name":"Other"}`}, []string{"supplier.name changed"}},

		{"prepayment in instalments", "invoice", d01b, []string{`totals.prepaid="329.92"`, `totals.payable="2000"`,
			`detail.amounts=[{"qualifier":"113","amount":"300"},{"qualifier":"113","amount":"29.92"}]`}, nil},
		{"no such package", "despatch", d96a, []string{`lines.0.package=3`}, []string{"lines[0].package invalid"}},
		{"packages in a cycle", "despatch", x4010, []string{`packages.0.parent=2`}, []string{"packages[0].parent invalid"}},
		{"wrong check digit", "despatch", d01b, []string{`packages.1.sscc="395200010000010028"`}, []string{"packages[1].sscc inconsistent"}},
		{"wrong amount due", "invoice", d96a, []string{`totals.payable="2000.00"`}, []string{"totals.payable inconsistent"}},
		{"subtotal that X12 would calculate otherwise", "invoice", x4010, []string{`totals.lines="1941.00"`}, []string{"totals.lines changed"}},
		{"Peppol without a country", "invoice", peppol, []string{"detail.parties.1.country"}, []string{"detail.parties[1].country missing"}},
		{"Peppol without an address", "invoice", peppol, []string{`detail.parties.1.id={"value":"K-7"}`}, []string{"detail.parties[1].endpoint missing"}},
		{"Peppol without a reference", "invoice", peppol, []string{"order_reference"}, []string{"order_reference missing"}},
		{"Peppol with a buyer reference", "invoice", peppol, []string{"order_reference", `detail.references.0.role="customer_reference"`}, nil},
		{"Peppol with an X12 type", "invoice", peppol, []string{`type_code="x12:RA"`}, []string{"type_code no-place"}},
		{"Peppol correction outside Germany", "invoice", peppol, []string{`type_code="384"`}, []string{"type_code invalid"}},
		{"Peppol with a prefixed Belgian number", "invoice", peppol,
			[]string{`detail.parties.1.endpoint={"scheme":"0208","value":"BE0123456749"}`}, []string{"detail.parties[1].endpoint invalid"}},
		{"Peppol with a Belgian number", "invoice", peppol, []string{`detail.parties.1.endpoint={"scheme":"0208","value":"0123456749"}`}, nil},
		{"Peppol with a wrong Norwegian check digit", "invoice", peppol,
			[]string{`detail.parties.1.endpoint={"scheme":"0192","value":"999999998"}`}, []string{"detail.parties[1].endpoint invalid"}},
		{"Peppol against a national rule", "invoice", peppol, []string{`detail.parties.0.country="IS"`}, []string{"detail.parties[0] invalid"}},
		{"Peppol with an unknown country", "invoice", peppol, []string{`detail.parties.1.country="XX"`}, []string{"detail.parties[1] invalid"}},
		{"Peppol with a test flag", "invoice", peppol, []string{"test=true"}, []string{"test no-place"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := problems(t, edited(t, c.class, c.edits...), docwrite.Target{Format: c.format, Charset: "UNOC"})
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestMalformedJSONIsRejected(t *testing.T) {
	for input, want := range map[string]string{
		`{"class": "order"`:                                                  " invalid",
		`{"class": "order"} {}`:                                              " invalid",
		`[{"class": "order"}]`:                                               " invalid",
		"{\"number\": \"\xe4\"}":                                             " invalid",
		`{"number": "1", "number": "2"}`:                                     "number invalid",
		`{"lines": [` + strings.Repeat("{},", 200_000) + `{}]}`:              "lines too-long",
		`{"detail": {"parties": [` + strings.Repeat("{},", 10_000) + `{}]}}`: "detail.parties too-long",
	} {
		if diff := cmp.Diff([]string{want}, problems(t, []byte(input), docwrite.Target{Format: d96a})); diff != "" {
			t.Errorf("%.40s: %s", input, diff)
		}
	}
}

// stored returns the JSON that the API has for a received document.
func stored(t testing.TB, d *model.Document) []byte {
	t.Helper()
	s := documents.Stored{Partner: "p", State: "live", Key: uuid.New(), Purpose: d.Revision().String(), Balance: d.Effect(),
		Report: &documents.Report{By: "erp"}, Document: *d}
	s.ID = uuid.New()
	return marshal(t, s)
}

func TestReceivedDocumentsCanBeWrittenAgain(t *testing.T) {
	for name, formats := range map[string][]string{
		"invoice.edi": {d96a, d01b}, "despatch.edi": {d96a, d01b}, "invoice.x12": {x4010, x5010}, "despatch.x12": {x4010, x5010},
	} {
		for _, format := range formats {
			t.Run(name+"/"+format, func(t *testing.T) {
				d := receive(t, example(t, name))[0]
				m, err := docwrite.Write(stored(t, d), docwrite.Target{Format: format})
				if err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(facts(d, false), facts(receive(t, envelop(m))[0], false)); diff != "" {
					t.Error(diff)
				}
			})
		}
	}
}

func TestReceivedDocumentsCanBeConvertedBetweenAllFormats(t *testing.T) {
	for _, from := range docwrite.Formats() {
		for _, to := range docwrite.Formats() {
			for _, class := range classesOf(from) {
				if !slices.Contains(classesOf(to), class) {
					continue
				}
				t.Run(class+"/"+from+"/"+to, func(t *testing.T) {
					first, err := docwrite.Write(example(t, class+".json"), docwrite.Target{Format: from})
					if err != nil {
						t.Fatal(err)
					}
					d := receive(t, envelop(first))[0]
					second, err := docwrite.Write(stored(t, d), docwrite.Target{Format: to})
					if err != nil {
						t.Fatal(err)
					}
					comparable := func(d *model.Document) []string {
						return strings.Fields(strings.NewReplacer("H87", "PCE", "ship_to", "delivery").Replace(strings.Join(facts(d, true), " ")))
					}
					if diff := cmp.Diff(comparable(d), comparable(receive(t, envelop(second))[0])); diff != "" {
						t.Error(diff)
					}
				})
			}
		}
	}
}

func FuzzWrite(f *testing.F) {
	for i, format := range docwrite.Formats() {
		for _, class := range classesOf(format) {
			f.Add(example(f, class+".json"), uint8(i))
			f.Add(marshal(f, newGenerator(format, 1).document(class)), uint8(i))
		}
	}
	f.Fuzz(func(t *testing.T, input []byte, i uint8) {
		format := docwrite.Formats()[int(i)%len(docwrite.Formats())]
		m, err := docwrite.Write(input, docwrite.Target{Format: format})
		if rejection, ok := errors.AsType[*docwrite.Error](err); err != nil && (!ok || len(rejection.Problems) == 0) {
			t.Fatal(err)
		}
		if err == nil && m.Document.Number == "" {
			t.Fatalf("the message has no number: %s", m.Content)
		}
	})
}
