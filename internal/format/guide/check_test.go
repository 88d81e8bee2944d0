package guide_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/segments"
	"github.com/edigw/edigw/x12"
)

// invoicOf wraps segments in an envelope and a message header, which is segment 2.
func invoicOf(body string) string {
	return fmt.Sprintf("UNB+UNOC:3+A+B+261128:0914+1'UNH+1+INVOIC:D:96A:UN:EAN008'%sUNT+%d+1'UNZ+1+1'", body, strings.Count(body, "'")+2)
}

var invoicSample = invoicOf("BGM+380+R1+9'DTM+137:20261127:102'RFF+AAJ:B7'NAD+SU+9520001000010::9'RFF+VA:DE1'NAD+BY+9520002000019::9'" +
	"LIN+1++9520000001018:EN'QTY+47:10:PCE'PRI+AAA:10'LIN+2'QTY+47:1:KGM'UNS+S'MOA+77:100'")

const x810Sample = "ISA*00*          *00*          *ZZ*A              *ZZ*B              *261128*0914*U*00401*000000001*0*P*>~" +
	"GS*IN*A*B*20261128*0914*1*X*004010~ST*810*0001~BIG*20261127*R1~IT1*1*2*EA*5**UP*012345678905~TDS*1000~SE*5*0001~GE*1*1~IEA*1*000000001~"

// receive maps the only message of an interchange under a guide, and returns the guide's findings.
func receive(t testing.TB, text, interchange string) (*model.Document, []*edi.Error) {
	t.Helper()
	return receiveWith(t, text, interchange, readers.Map)
}

func receiveWith(t testing.TB, text, interchange string, read mapping.Reader) (d *model.Document, findings []*edi.Error) {
	t.Helper()
	var reader interface {
		Split(*edi.Payload, int64) (*edi.Interchange, error)
		Scan(*edi.Payload, *edi.Interchange, func(int, *edi.Body) error) error
	} = edifact.Reader{}
	if strings.HasPrefix(interchange, "ISA") {
		reader = x12.Reader{}
	}
	p := edi.Bytes([]byte(interchange))
	ic, err := reader.Split(p, 0)
	if err != nil {
		t.Fatal(err)
	}
	err = reader.Scan(p, ic, func(i int, b *edi.Body) error {
		set := guideset.New(map[string]string{ic.Messages[0].Type.Type: text}, roles.Automatic, roles.Settings{})
		d, findings = guide.Map(set, ic, i, b, mapping.Reading{}, read)
		return nil
	})
	if err != nil || d == nil {
		t.Fatalf("no document: %v %v", err, findings)
	}
	return d, slices.DeleteFunc(findings, func(e *edi.Error) bool { return !strings.HasPrefix(e.Code, "guide-") })
}

func TestFindingsOfAReceivedMessage(t *testing.T) {
	// Each finding is its code, its code in an acknowledgement, and its tag and element.
	for addition, want := range map[string]string{
		"version: D.96A": "",
		"structure: \"syntax edifact\\ndirectory D 96A OWN\\n\"":                 "",
		"structure: \"syntax edifact\\ndirectory D 01B OWN\\n\"":                 "segment 12 BGM 0",
		"segments: [{segment: RFF+AAJ, elements: {1: {max_length: 3}}}]":         "",
		"segments: [{segment: DTM, elements: {1: {max_length: 3}}}]":             "segment 39 DTM 1",
		"segments: [{segment: UNH, in: header, elements: {1: {max_length: 9}}}]": "",
		"version: D.01B": "segment 12 BGM 0",
		"segments: [{segment: RFF+VA, in: NAD+SU, use: required}]":                    "",
		"segments: [{segment: RFF+VA, in: NAD+BY, use: required}]":                    "segment 13 NAD 0",
		"segments: [{segment: PRI, in: line, use: required}]":                         "segment 13 LIN 0",
		"segments: [{segment: ALI+++15, in: header, use: constant}]":                  "segment 13 BGM 0",
		"segments: [{segment: MOA, in: line, use: forbidden}]":                        "",
		"segments: [{segment: MOA, in: summary, use: forbidden}]":                     "segment 15 MOA 0",
		"segments: [{segment: NAD, max: 1}]":                                          "segment 35 NAD 0",
		"segments: [{segment: QTY, elements: {1.3: {codes: [PCE]}}}]":                 "segment 12 QTY 1",
		"segments: [{segment: LIN, elements: {3: required}}]":                         "segment 13 LIN 3",
		"segments: [{segment: BGM, elements: {2: {pattern: R}, 3: forbidden}}]":       "segment 12 BGM 2, segment 15 BGM 3",
		"segments: [{segment: BGM, elements: {2: {max_length: 1}, 3: {value: 5}}}]":   "segment 39 BGM 2, segment 12 BGM 3",
		"segments: [{segment: FTX, use: required, when: \"doc.type_code == '381'\"}]": "",
		"segments: [{segment: FTX, use: required, when: doc.totals.tax > 0}]":         "rule 12 BGM 0",
		"rules: [{name: r, message: m, assert: \"doc.number == 'R1'\"}]":              "",
		"rules: [{name: r, message: m, each: line, assert: line.quantity > 5}]":       "rule 12 LIN 0",
		"rules: [{name: r, message: m, when: doc.totals.tax > 0, assert: 'true'}]":    "rule 12 BGM 0",
		"rules: [{name: r, message: m, when: has(doc.totals.tax), assert: 'false'}]":  "",
		"key_of_a_later_release: true":                                                "rule  UNH 0", // Judge supplies the code
		"other_segments: forbidden\nsegments: [{segment: BGM}, {segment: DTM}, {segment: RFF+VA}, {segment: NAD}, {segment: LIN}, " +
			"{segment: QTY}, {segment: PRI, in: line}, {segment: UNS}, {segment: MOA}]": "segment 15 RFF 0",
	} {
		d, findings := receive(t, invoic+addition+"\n", invoicSample)
		if got := describe(findings); got != want {
			t.Errorf("%s: got %q, want %q: %v", addition, got, want, findings)
		}
		for _, e := range findings {
			if e.Severity != edi.SeverityWarning || !slices.ContainsFunc(d.Detail.Findings, func(f model.Finding) bool { return f.Code == e.Code }) {
				t.Errorf("%s: %v is no warning of the document", addition, e)
			}
		}
	}
	_, findings := receive(t, x810+"segments: [{segment: REF*IA, in: header, use: required}, {segment: IT1, elements: {3: {codes: [CA]}}}]\n", x810Sample)
	if got, want := describe(findings), "segment 3 REF 0, segment 7 IT1 3"; got != want {
		t.Errorf("X12: got %q, want %q", got, want)
	}
}

func TestUTF8MessageThatDeclaresUNOCIsChecked(t *testing.T) {
	message := strings.Replace(invoicSample, "AAJ:B7", "AAJ:Köln", 1)
	_, findings := receive(t, invoic+"segments: [{segment: RFF+AAJ, elements: {1.2: {max_length: 4}}}, "+
		"{segment: BGM, elements: {2: {max_length: 1}}}]\n", message)
	if got, want := describe(findings), "segment 39 BGM 2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func describe(findings []*edi.Error) string {
	var list []string
	for _, e := range findings {
		list = append(list, fmt.Sprint(strings.TrimPrefix(e.Code, "guide-"), " ", e.Standard, " ", e.Tag, " ", e.Element))
	}
	return strings.Join(list, ", ")
}

func TestRolesOfTheGuideAreUsed(t *testing.T) {
	for addition, want := range map[string]string{"": "", "roles: {references: {AAJ: order}}\n": "B7"} {
		if d, _ := receive(t, invoic+addition, invoicSample); d.OrderReference != want {
			t.Errorf("%q: the order is %q, want %q", addition, d.OrderReference, want)
		}
	}
}

func TestFindingsAreLimited(t *testing.T) {
	_, findings := receive(t, invoic+"segments: [{segment: QTY, in: line, use: required}]\nrules: [{name: r, message: m, each: line, assert: 'false'}]\n",
		invoicOf("BGM+380+R1'"+strings.Repeat("LIN+1'", 100)+"UNS+S'"))
	if len(findings) != 50 {
		t.Errorf("got %d findings, want 25 with each code", len(findings))
	}
}

// A line passes only if it has a price that satisfies the rule, however the rule is phrased, and no other line is reported.
func TestRulesFailClosed(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	phrasings := []string{"assert: line.price <= 50", "assert: '!(line.price > 50)'", "when: line.price > 50, assert: 'false'"}
	for range 200 {
		body, want := "BGM+380+R1'", 0
		for i := range 1 + random.IntN(6) {
			body += fmt.Sprintf("LIN+%d'QTY+47:1'", i+1)
			switch price := random.IntN(70); random.IntN(6) {
			case 0:
				want++
			case 1:
				body, want = body+fmt.Sprintf("PRI+ZZZ:%d'", price), want+1
			default:
				if body += fmt.Sprintf("PRI+AAA:%d'", price); price > 50 {
					want++
				}
			}
		}
		phrasing := phrasings[random.IntN(len(phrasings))]
		if _, got := receive(t, invoic+"rules: [{name: r, message: m, each: line, "+phrasing+"}]\n", invoicOf(body+"UNS+S'")); len(got) != want {
			t.Fatalf("%s on %s: got %v, want %d findings", phrasing, body, got, want)
		}
	}
}

func TestLookupWithoutGuidesAllocatesNothing(t *testing.T) {
	set := guideset.New(nil, roles.Automatic, roles.Settings{})
	if n := testing.AllocsPerRun(10, func() { guide.For(set, "INVOIC").Tables() }); n != 0 || set != nil {
		t.Errorf("got %v allocations and the set %v, want none", n, set)
	}
}

func TestRulesApplyToAnOrderThatIsStoredAsGeneric(t *testing.T) {
	order := strings.Replace(invoicOf("BGM+220+B7+9'LIN+1'QTY+21:3'LIN+2'QTY+21:9'UNS+S'"), "INVOIC", "ORDERS", 1)
	d, findings := receiveWith(t, orders+"rules: [{name: r, message: m, each: line, assert: line.quantity > 5}]\n", order,
		func(ic *edi.Interchange, i int, b *edi.Body, _ *mapping.Reading) (*model.Document, []*edi.Error) {
			return segments.Generic(ic, i, b)
		})
	if got := describe(findings); got != "rule 12 LIN 0" || d.Class != model.ClassGeneric {
		t.Errorf("got %q for a document of class %s", got, d.Class)
	}
}

func TestEveryLineOfAn856IsChecked(t *testing.T) {
	const goods = "LIN**UP*012345678905~SN1**1*EA~"
	for _, levels := range []string{
		"HL*2*1*I~" + goods,
		"HL*2*1*P~" + goods + "HL*3*1*P~" + goods,
		"HL*2*1*T~" + goods + "HL*3*2*P~" + goods,
		"HL*2*1*P~" + goods + "HL*3*2*I~" + goods + "HL*4*1*P~" + goods,
		"HL*2*1*I~" + goods + "HL*3*2*D~LIN**LT*A1~",
		"HL*2**P~" + goods + "HL*3**I~" + goods,
	} {
		body := "ST*856*0001~BSN*00*S1*20261127*1200~HL*1**S~" + levels
		envelope, _, _ := strings.Cut(strings.Replace(x810Sample, "GS*IN", "GS*SH", 1), "ST*")
		d, findings := receive(t, "kind: Guide\nmessage: 856\nsegments: [{segment: PID, in: line, use: required}]\n",
			fmt.Sprintf("%s%sSE*%d*0001~GE*1*1~IEA*1*000000001~", envelope, body, strings.Count(body, "~")+1))
		if len(findings) != len(d.Lines) || len(d.Lines) == 0 {
			t.Errorf("%s has %d lines, but the findings %v", levels, len(d.Lines), findings)
		}
	}
}

func TestPackagesOfTheOnlyCPSAreChecked(t *testing.T) {
	const label, line = "PCI+33E'GIN+BJ+395200010000010010'", "LIN+1++9520000001018:EN'QTY+12:1'"
	for levels, want := range map[string]string{
		"CPS+1'PAC+1++201'":                            "segment 13 CPS 0",
		"CPS+1'PAC+1++201'" + label:                    "",
		"CPS+1'PAC+1++201'CPS+2+1'PAC+1++201'" + label: "", // the first PAC is the total
		"CPS+1'": "",
	} {
		_, findings := receive(t, "kind: Guide\nmessage: DESADV\nsegments: [{segment: GIN+BJ, in: package, use: required}]\n",
			strings.Replace(invoicOf("BGM+351+L1+9'"+levels+line), "INVOIC", "DESADV", 1))
		if got := describe(findings); got != want {
			t.Errorf("%s: got %q, want %q", levels, got, want)
		}
	}
}

func TestPasswordQualifierHasTwoCharacters(t *testing.T) {
	for code, want := range map[string]int{"A": 1, "AA": 0, "AAA": 1} {
		if _, faults := guide.Parse(invoic + "envelope: {password: P, password_qualifier: " + code + "}\n"); len(faults) != want {
			t.Errorf("%s: got %v, want %d faults", code, faults, want)
		}
	}
}
