package scenarios_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
)

func guideExample(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(append([]string{"..", "..", "..", "..", "examples", "guides"}, path...)...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// useGuides gives acme a format and guides, which alternate between message type and text.
func (r *rig) useGuides(format string, guides ...string) {
	r.t.Helper()
	r.configure("format: " + format)
	spec, err := r.directory.Store.Spec(r.t.Context(), "acme")
	r.check(err)
	spec.Guides = map[string]string{}
	for pair := range slices.Chunk(guides, 2) {
		spec.Guides[pair[0]] = pair[1]
	}
	r.check(pgx.BeginFunc(r.t.Context(), r.pool, func(tx pgx.Tx) error {
		_, err := r.directory.Store.Apply(r.t.Context(), tx, []partners.Spec{{Partner: spec}})
		return err
	}))
	r.check(r.directory.Load(r.t.Context()))
}

// preview returns the interchange that a submission to acme would become, or the errors for which it is refused.
func (r *rig) preview(text string) (string, []*edi.Error) {
	r.t.Helper()
	var out strings.Builder
	_, err := r.Submit(r.t.Context(), submit.Request{Partner: "acme", Body: strings.NewReader(text), Size: -1, Preview: &out})
	if refusal, ok := errors.AsType[*outbound.Refusal](err); ok && len(refusal.Findings) > 0 {
		return "", slices.DeleteFunc(refusal.Findings, func(e *edi.Error) bool { return e.Severity < edi.SeverityError })
	}
	r.check(err)
	return out.String(), nil
}

// retailerExamples lists each example document with text that its interchange must have, and with a required value,
// whose removal must be reported by the given field and name.
var retailerExamples = []struct {
	retailer, messageType, document string
	has                             []string
	required, field, name           string
}{
	{"prairie-mart", "810", "invoice", []string{"*:*00501*", "*IN*552310874*UP*012345678905*UK*10012345678902~", "PO4*4*************6~", "REF*IA*"},
		`{"qualifier": "IA", "number": "480112920"},`, "detail.references", "REF*IA (vendor number)"},
	{"prairie-mart", "856", "despatch", []string{"TD1*PLT94*1****G*230*LB~", "PRF*4500018821~REF*IA*480112920~REF*DP*00092~HL*", "PO4*24*12*OZ~", "CTT*4*10~"},
		`, "sscc": "395200010000010010"`, "packages[0].sscc", "MAN*GM (SSCC)"},
	{"riverbox", "810", "invoice", []string{"CUR*BT*USD~", "N1*RI*", "*2.25*NT*", "CTT*2*60~"},
		`, "order_reference": "3TD8W1PB"`, "lines[1].order_reference", "rule order-on-line"},
	{"riverbox", "856", "despatch", []string{"*^*00406*", "*X*004060~", "DTM*011*20261124~FOB*PO~N1*SF"},
		` "postcode": "97401",`, "detail.parties[0].postcode", "N403 (ZIP code)"},
	{"kontor-grosshandel", "INVOIC", "invoice", []string{"+0901701:AA++++EANCOM'", "BGM+380:::WARENRECHNUNG+", "'ALI+++15'RFF+", "MOA+86:1592.16'"},
		`, "tax_id": "DE999999999"`, "detail.parties[0].references", "RFF+VA (VAT number)"},
	{"kontor-grosshandel", "INVOIC", "invoice-list", []string{"BGM+393+RL-0047", "MOA+86:1592.16'"},
		`"id": {"value": "9520004000017"}`, "detail.parties", "rule gln"},
	{"kontor-grosshandel", "DESADV", "despatch", []string{"DESADV:D:96A:UN:EAN005", "+EANCOM'", "PAC+1++201'"},
		`, "estimated_delivery": "2026-11-25"`, "detail.dates", "DTM+17 (expected delivery)"},
	{"frischland", "INVOIC", "invoice", []string{"++INVOIC+++EANCOM'", "INVOIC:D:01B:UN:EAN010", "FTX+AAI+1++Delivered", "FTX+ZZZ+1+EEV'"},
		`"description": "Roast coffee, ground, 500 g",`, "lines[0].description", "IMD (description)"},
	{"frischland", "DESADV", "despatch", []string{"DESADV:D:01B:UN:EAN007", "PAC+1++201::9'", "PIA+1+440127:BP'"},
		`"batch": "K2611",`, "lines[0].batch", "rule batch"},
}

// useExample gives acme an example guide. The partner's format only selects the standard.
func (r *rig) useExample(retailer, messageType string) {
	format := "eancom-d96a"
	if len(messageType) == 3 {
		format = "x12-004010"
	}
	r.useGuides(format, messageType, guideExample(r.t, retailer, strings.ToLower(messageType)+".yaml"))
}

func TestJSONMeetsTheExampleGuides(t *testing.T) {
	r := newRig(t, "")
	for _, c := range retailerExamples {
		t.Run(c.retailer+" "+c.document, func(t *testing.T) {
			r.useExample(c.retailer, c.messageType)
			input := guideExample(t, c.retailer, c.document+".json")
			written, errs := r.preview(input)
			if errs != nil {
				t.Fatalf("refused: %v", errs)
			}
			for _, want := range c.has {
				if !strings.Contains(written, want) {
					t.Errorf("the interchange lacks %s", want)
				}
			}
			instead := ""
			if strings.HasPrefix(c.required, `"id"`) { // a party needs an ID or a name
				instead = `"name": "Kontor"`
			}
			_, errs = r.preview(strings.Replace(input, c.required, instead, 1))
			if len(errs) != 1 || errs[0].Path != c.field || !strings.Contains(errs[0].Text, c.name) {
				t.Errorf("without %s: got %v, want one error about %s at %s", c.required, errs, c.name, c.field)
			}
		})
	}
}

func TestGuideCannotChangeWhatTheDocumentSays(t *testing.T) {
	r := newRig(t, "")
	for _, c := range []struct{ format, messageType, entry, field string }{
		{"x12-004010", "810", "{segment: CUR, elements: {2: {value: USD}}}", "currency"},
		{"x12-004010", "810", "{segment: BIG, elements: {7: {replace: {DI: CR}}}}", "type_code"},
		{"x12-004010", "810", "{segment: BIG, elements: {8: {value: '01'}}}", ""},
		{"x12-004010", "810", "{segment: IT1, elements: {5: {value: PD}}}", "lines[0].net_amount"},
		{"x12-004010", "810", "{segment: SAC*C*D240***5000, in: summary, use: constant}", "totals.tax_exclusive"},
		{"eancom-d96a", "INVOIC", "{segment: BGM, elements: {2: {value: X1}}}", "number"},
		{"eancom-d96a", "INVOIC", "{segment: MOA, in: summary, elements: {1: {replace: {9: 113}}}}", "totals.payable"},
	} {
		r.useGuides(c.format, c.messageType, fmt.Sprintf("kind: Guide\nmessage: %s\nsegments: [%s]\n", c.messageType, c.entry))
		_, errs := r.preview(jsonExample(t, "invoice"))
		if !slices.ContainsFunc(errs, func(e *edi.Error) bool { return e.Path == c.field }) {
			t.Errorf("%s: got %v, want an error at %q", c.entry, errs, c.field)
		}
	}
}

func TestGuideAppliesToEveryKindOfSubmission(t *testing.T) {
	r := newRig(t, "")
	const bare = "UNH+1+INVOIC:D:96A:UN'BGM+380+R1+9'DTM+137:20261127:102'UNS+S'MOA+77:5'UNT+6+1'"
	const guide = "kind: Guide\nmessage: INVOIC\nenvelope: {agreement: A1}\n"
	r.useGuides("eancom-d96a", "INVOIC", guide)
	finished, errs := r.preview(bare)
	if !strings.Contains(finished, "+A1'") {
		t.Fatalf("the envelope lacks the agreement: %s %v", finished, errs)
	}
	for addition, code := range map[string]string{
		"segments: [{segment: DTM+137, use: forbidden}]":                              "guide-segment",
		"rules: [{name: r, assert: doc.totals.tax > 0, message: There is tax.}]":      "guide-rule", // it cannot be evaluated
		"structure: \"syntax edifact\\ndirectory D 96A OWN\\nelement 1004 an..1\\n\"": "element-too-long",
		"key_of_a_later_release: true":                                                "guide-rule",
	} {
		r.useGuides("eancom-d96a", "INVOIC", guide+addition+"\n")
		for _, text := range []string{bare, finished} {
			if _, errs := r.preview(text); len(errs) != 1 || errs[0].Code != code || errs[0].Segment == 0 {
				t.Errorf("%s: got %v, want %s at a segment", addition, errs, code)
			}
		}
	}
	r.useGuides("peppol-ubl", "UBL-INVOICE", "kind: Guide\nmessage: UBL-INVOICE\nrules: [{name: r, each: line, assert: line.quantity > 100, message: Too few.}]\n")
	if _, errs := r.preview(jsonExample(t, "invoice")); len(errs) != 1 || errs[0].Path != "lines[1].quantity" {
		t.Errorf("UBL: got %v, want an error at lines[1].quantity", errs)
	}
}

func TestMistypedCodesAreRefusedWithoutAGuide(t *testing.T) {
	r := newRig(t, "format: eancom-d96a")
	for field, edit := range map[string][]string{
		"detail.parties[1].id.value": {`"9520002000019"`, `"9520002000018"`},
		"detail.parties[0].country":  {`"AT"`, `"QQ"`},
		"lines[0].unit":              {`"PCE"`, `"QQQ"`},
	} {
		if _, errs := r.preview(jsonExample(t, "invoice", edit...)); !slices.ContainsFunc(errs, func(e *edi.Error) bool { return e.Path == field }) {
			t.Errorf("%v: got %v, want an error at %s", edit, errs, field)
		}
	}
	r.configure("format: x12-004010")
	hashed := func(total string) string {
		return jsonExample(t, "invoice", `"references":`, `"counts": [{"qualifier": "CTT02", "quantity": "`+total+`"}], "references":`)
	}
	if written, errs := r.preview(hashed("144")); !strings.Contains(written, "CTT*2*144~") {
		t.Errorf("the hash total was not written: %s %v", written, errs)
	}
	if _, errs := r.preview(hashed("145")); len(errs) != 1 || errs[0].Path != "detail.counts[0].quantity" {
		t.Errorf("a wrong hash total gave %v", errs)
	}
}

func TestInvoiceAndItsListShareAGuidedInterchange(t *testing.T) {
	r := newRig(t, "")
	r.useGuides("eancom-d96a, batch: {max_documents: 2, max_wait: 1h}", "INVOIC", guideExample(t, "kontor-grosshandel", "invoic.yaml"))
	first := r.submit("1", guideExample(t, "kontor-grosshandel", "invoice.json"), outbound.Queued)
	m := r.submit("2", guideExample(t, "kontor-grosshandel", "invoice-list.json"), outbound.Queued)
	if text := r.content(m); m.ID != first.ID || strings.Count(text, "UNH+") != 2 || !strings.Contains(text, "+0901701:AA+") {
		t.Errorf("got %s", text)
	}
}

func TestSentDocumentIsReadWithTheRolesOfItsGuide(t *testing.T) {
	r := newRig(t, "")
	r.useGuides("eancom-d96a", "ORDERS", "kind: Guide\nmessage: ORDERS\nroles: {prices: {ZZ1: net}}\n")
	m := r.submit("1", jsonExample(t, "order"), outbound.Queued)
	var price string
	r.check(r.Read(t.Context(), m, func(_ int, d *model.Document) error {
		price = d.Lines[0].Price.String()
		return nil
	}))
	if text := r.content(m); price != "12.40" || !strings.Contains(text, "PRI+ZZ1:12.40'") {
		t.Errorf("read the price %q from %s", price, text)
	}
}

func TestExampleGuidesRefuseGoodsWithoutALabel(t *testing.T) {
	r := newRig(t, "")
	packing := regexp.MustCompile(`"packages": \[.*\],|"package": \d,`)
	for retailer, messageType := range map[string]string{"prairie-mart": "856", "riverbox": "856", "kontor-grosshandel": "DESADV", "frischland": "DESADV"} {
		r.useExample(retailer, messageType)
		input := guideExample(t, retailer, "despatch.json")
		if _, errs := r.preview(strings.Replace(input, `"sscc": "395200010000010010"`, `"quantity": "1"`, 1)); len(errs) != 1 || errs[0].Path != "packages[0].sscc" {
			t.Errorf("%s without an SSCC: got %v, want an error at packages[0].sscc", retailer, errs)
		}
		if _, errs := r.preview(packing.ReplaceAllString(input, "")); !slices.ContainsFunc(errs, func(e *edi.Error) bool { return e.Code == "guide-rule" }) {
			t.Errorf("%s without packages: got %v, want a violated rule", retailer, errs)
		}
	}
}

func TestExampleGuideComparesTaxRatesAsNumbers(t *testing.T) {
	r := newRig(t, "")
	r.useExample("kontor-grosshandel", "INVOIC")
	if _, errs := r.preview(strings.ReplaceAll(guideExample(t, "kontor-grosshandel", "invoice.json"), `"7"`, `"7.00"`)); errs != nil {
		t.Errorf("a rate of 7.00 was refused: %v", errs)
	}
}

func TestX12DelimitersDiffer(t *testing.T) {
	r := newRig(t, "")
	for _, c := range []struct{ envelope, element, want string }{ // want is ISA11 and ISA16
		{"{}", "*", "^>"},
		{"{}", "^", "`>"},
		{"{component_separator: '^'}", "*", "`^"},
		{"{repetition_separator: '>'}", "*", ">:"},
	} {
		r.useGuides("x12-005010", "810", "kind: Guide\nmessage: 810\nversion: 005010\nenvelope: "+c.envelope+"\n")
		written, errs := r.preview(strings.ReplaceAll("ST*810*0001~BIG*20261127*R1~IT1*1*2*EA*5**UP*012345678905~TDS*1000~SE*5*0001~", "*", c.element))
		if len(written) < 106 || written[82:83]+written[104:105] != c.want {
			t.Errorf("%s with %s: got %.106s %v, want ISA11 and ISA16 %s", c.envelope, c.element, written, errs, c.want)
		}
	}
	r.useGuides("x12-005010", "810", "kind: Guide\nmessage: 810\nenvelope: {component_separator: '|'}\n")
	_, err := r.try("acme", "k", "ST|810|0001~BIG|20261127|R1~TDS|0~SE|4|0001~")
	r.refused(err, outbound.CodeInvalid)
}

func TestSampleHasTheVersionAndDelimitersOfRealDocuments(t *testing.T) {
	r := newRig(t, "")
	for _, c := range []struct{ format, messageType, guide, want string }{
		{"eancom-d96a", "ORDERS", "", "+ORDERS:D:96A:UN:EAN008'"},
		{"eancom-d01b", "INVOIC", "", "+INVOIC:D:01B:UN:EAN010'"},
		{"eancom-d01b", "DESADV", "", ":SRV'"},
		{"eancom-d96a", "INVOIC", "version: D.01B.EAN011", "+INVOIC:D:01B:UN:EAN011'"},
		{"x12-004010", "810", "version: 005010\nenvelope: {element_separator: '|', segment_terminator: \"\\n\"}", "|005010\nST|810|"},
	} {
		r.useGuides(c.format, c.messageType, fmt.Sprintf("kind: Guide\nmessage: %s\n%s\n", c.messageType, c.guide))
		result, err := r.SubmitSample(t.Context(), r.directory.Partner("acme"), c.messageType, "api", "")
		r.check(err)
		if text := r.content(result.Message); !strings.Contains(text, c.want) || !result.Message.Test {
			t.Errorf("%s %s: got %q, want test data with %q", c.format, c.guide, text, c.want)
		}
	}
}
