package documents

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
)

// ssccs replaces the placeholders §1 to §3 with valid SSCCs in ascending order.
var ssccs = strings.NewReplacer("§1", "395200030000000026", "§2", "395200030000000057", "§3", "395200030000000095")

// searchable lists the batch numbers and SSCCs that the store indexes for d.
func searchable(d *Document) []string {
	var all []string
	add := func(references []Reference, identifiers ...Identifier) {
		for _, r := range references {
			if r.Role == roleBatch {
				all = append(all, r.Number)
			}
		}
		for _, id := range identifiers {
			if id.Scheme == "BX" || id.Scheme == "NB" {
				all = append(all, id.Value)
			}
		}
	}
	add(d.Detail.References)
	for _, l := range d.Lines {
		if all = append(all, l.Batch); l.Detail != nil {
			add(l.Detail.References, slices.Concat(l.Detail.Identifiers, l.Detail.Items)...)
			for _, b := range l.Detail.Batches {
				all = append(all, b.Number)
			}
		}
	}
	for _, p := range d.Packages {
		if all = append(all, p.SSCC); p.Detail != nil {
			add(p.Detail.References, p.Detail.Identifiers...)
			all = append(all, p.Detail.SSCCTo)
		}
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(s string) bool { return s == "" })
}

// goodsMessage builds a message of a type. The segments follow its header; for XML, they are the root's last children.
func goodsMessage(t *testing.T, kind, segments string) (*Document, []*edi.Error) {
	t.Helper()
	segments = ssccs.Replace(segments)
	const ubl = `<%s xmlns="urn:oasis:names:specification:ubl:schema:xsd:%[1]s-2" ` +
		`xmlns:a="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2" ` +
		`xmlns:b="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2"><b:ID>7</b:ID>` +
		`<b:IssueDate>2026-12-01</b:IssueDate>%s</%[1]s>`
	switch kind {
	case "DESADV":
		return single(t, packed(strings.Split(segments, "'")...))
	case "INVOIC":
		return single(t, interchange(strings.Split("UNH+1+INVOIC:D:96A:UN'BGM+380+7'DTM+137:20261127:102'NAD+SU+1::9'"+segments, "'")))
	case "856":
		return single(t, levels856("0001", strings.Split(segments, "|")...))
	case "810":
		return single(t, buildX12("IN")("004010", strings.Split("ST*810*0001~BIG*20261127*7~N1*SU*A*92*1~"+segments, "~")))
	case "CII":
		_, d, errs := mapXMLText(t, strings.Replace(xmlSampleText(t, "cii"), "</SpecifiedTradeProduct>",
			segments+"</SpecifiedTradeProduct>", 1))
		return d, errs
	}
	_, d, errs := mapXMLText(t, fmt.Sprintf(ubl, kind, segments))
	return d, errs
}

func TestBatchesAndSSCCsAreFoundAnywhere(t *testing.T) {
	t.Parallel()
	pool := testPool(t)
	for i, c := range []struct{ kind, segments, want, finding string }{
		// After a party.
		{"DESADV", "RFF+BT:K1'LIN+1", "K1", ""},
		{"DESADV", "LIN+1'NAD+ST+9::9'RFF+BT:K1", "K1", ""},
		{"DESADV", "CPS+1'PAC+1'NAD+ST+9::9'RFF+BT:K1'RFF+LA:§1'LIN+1", "§1 K1", ""},
		{"INVOIC", "RFF+BT:K1'LIN+1'NAD+DP+9::9'RFF+BT:K2", "K1 K2", ""},
		{"856", "1**S N1*ST*A REF*LT*K1|2*1*I LIN**VN*A N1*ST*B REF*LT*K2 REF*LA*§1", "§1 K1 K2", ""},
		{"810", "REF*LT*K1~IT1*1*1*EA*1~N1*ST*B~REF*LT*K2", "K1 K2", ""},
		// Several marks.
		{"DESADV", "CPS+1'PAC+2'PCI+33E+§1:§2'LIN+1", "§1 §2", ""},
		{"DESADV", "CPS+1'PAC+1'PCI+33E+§1'GIN+BJ+§1'PCI+17+BOX 1:§2'LIN+1", "§1 §2", ""},
		{"DESADV", "CPS+1'PAC+1'PCI+36E+K1:K2'LIN+1'PCI+36E+K3:K4'PCI+33E+§1:§2", "§1 §2 K1 K2 K3 K4", ""},
		{"DESADV", "PCI+36E+K1'PCI+33E+§1'LIN+1'PCI+17+LOT K2", "§1 K1 K2", ""},
		{"INVOIC", "LIN+1'PAC'PCI+36E+K1:K2'PCI+33E+§1", "§1 K1 K2", ""},
		{"856", "1**S|2*1*P MAN*GM*00§2*00§1|3*2*I LIN**VN*A", "§1 §2", ""},
		{"856", "1**S|2*1*P MAN*CP*1Z9**GM*§1 MAN*L*§2**ZZ*§3|3*2*I LIN**VN*A", "§1 §2 §3", ""},
		{"856", "1**S MAN*L*X*§3|2*1*P MAN*GM*§1*GM*§2|3*2*I LIN**VN*A", "§1 §2 §3", "note"},
		{"810", "IT1*1*1*EA*1~MAN*GM*00§1", "§1", ""},
		// Other qualifiers and elements.
		{"DESADV", "CPS+1'PAC+1'GIN+BJ+§1'GIN+AW+§2+§3'LIN+1", "§1 §2 §3", ""},
		{"DESADV", "CPS+1'PAC+2'GIN+BJ+§2:§1'LIN+1", "§1 §2", ""},
		{"DESADV", "RFF+ZZZ:§1'LIN+1'GIN+BN+§2'FTX+AAI+++Pallet §3", "§1 §2 §3", ""},
		{"INVOIC", "GIN+BX+K1'LIN+1'GIN+AW+§1'PIA+1+K2:BT'GIN+BT+K3", "§1 K1 K2 K3", ""},
		{"DESADV", "LIN+1'PIA+1+K1:BT'PIA+4+K2:BT", "K1 K2", ""},
		{"856", "1**S REF*LA*§1|2*1*P REF*LA*00§2|3*2*I LIN**VN*A REF*LA*§3", "§1 §2 §3", ""},
		{"856", "1**S REF*LT*1*K1 REF*ZZ*LOT*K2 REF*ZZ*K3*Batch|2*1*I LIN**VN*A REF*LT*K4*K5 REF*ZZ*X*§1", "1 §1 K1 K2 K3 K4 K5", ""},
		{"856", "1**S REF*ZZ*1**LT>K1|2*1*I LIN**VN*A REF*LT*K2*Frozen REF*PO*7**LT>K3 N9*LT*K4 REF*LA*1*§1", "§1 K1 K2 K3 K4", ""},
		// Ranges.
		{"DESADV", "GIN+BX+A8:A10'CPS+1'PAC+1'GIN+BX+B1:B3'LIN+1'GIN+BX+K008:K011", "A10 A8 A9 B1 B2 B3 K008 K009 K010 K011", ""},
		{"INVOIC", "LIN+1'GIN+BX+K1:K3", "K1 K2 K3", ""},
		{"DESADV", "LIN+1'GIN+BX+A1:B7", "A1 B7", "note"},
		{"DESADV", "LIN+1'GIN+BX+1:5000", "1 5000", "warning"},
		// Values that are reported instead.
		{"856", "1**S|2*1*P REF*LA*77|3*2*I LIN**VN*A", "", "note"},
		{"DESADV", "CPS+1'PAC+2'GIN+ML+77+78'LIN+1", "", "note"},
		{"856", "1**S REF*CN*§1|2*1*I LIN**VN*A", "", "note"},
		{"856", "1**S REF*CN*§1|2*1*P MAN*GM*§1|3*2*I LIN**VN*A", "§1", ""},
		{"INVOIC", "RFF+MG:§1'LIN+1", "", "note"},
		// XML.
		{"DespatchAdvice", `<a:AdditionalDocumentReference><b:ID>§1</b:ID></a:AdditionalDocumentReference>
			<a:AdditionalDocumentReference><b:ID>K1</b:ID><b:DocumentType>Lot number</b:DocumentType></a:AdditionalDocumentReference>
			<a:DespatchLine><b:ID>1</b:ID><a:DocumentReference><b:ID schemeID="Batch">K2</b:ID></a:DocumentReference>
			<a:DocumentReference><b:ID>§2</b:ID></a:DocumentReference></a:DespatchLine>`, "§1 §2 K1 K2", ""},
		{"Invoice", `<a:DespatchDocumentReference><b:ID schemeID="SSCC">§1</b:ID></a:DespatchDocumentReference>
			<a:AdditionalDocumentReference><b:ID>K1</b:ID><b:DocumentDescription>Batch</b:DocumentDescription></a:AdditionalDocumentReference>
			<a:InvoiceLine><b:ID>1</b:ID>
			<a:DocumentReference><b:ID schemeID="BT">K2</b:ID><b:DocumentTypeCode>130</b:DocumentTypeCode></a:DocumentReference>
			<a:DocumentReference><b:ID>§2</b:ID><b:DocumentType>SSCC</b:DocumentType></a:DocumentReference>
			<a:Item><a:AdditionalItemProperty><b:Name>Lot no.</b:Name><b:Value>K3</b:Value></a:AdditionalItemProperty></a:Item>
			</a:InvoiceLine>`, "§1 §2 K1 K2 K3", ""},
		{"Invoice", `<a:DespatchDocumentReference><b:ID>§1</b:ID></a:DespatchDocumentReference>`, "", "note"},
		{"CII", `<BatchID>K1</BatchID><IndividualTradeProductInstance><BatchID>K2</BatchID>
			</IndividualTradeProductInstance><IncludedReferencedProduct><BatchID>K3</BatchID>
			</IncludedReferencedProduct>`, "K1 K2 K3", ""},
	} {
		t.Run(fmt.Sprint(i, " ", c.kind), func(t *testing.T) {
			d, errs := goodsMessage(t, c.kind, c.segments)
			want := strings.Fields(ssccs.Replace(c.want))
			if got := searchable(d); !slices.Equal(got, want) {
				t.Errorf("%s: got %v, want %v", c.segments, got, want)
			}
			var findings []string
			for _, e := range errs {
				if e.Code == "value-unmapped" || strings.HasPrefix(e.Code, "sscc-") {
					findings = append(findings, e.Severity.String())
				}
			}
			if strings.Join(findings, " ") != c.finding || d.PackageCount != len(d.Packages) {
				t.Errorf("%s: got %v and %d packages, want %q", c.segments, errs, d.PackageCount, c.finding)
			}
			r := row(t, "desadv-d96a.edi")
			d.ID, d.Number = r.Document.ID, t.Name()
			r.Document, r.MessageID = d, t.Name()
			write(t, pool, "acme", r)
			for _, value := range want {
				f := Filter{Partner: "acme", MessageID: r.MessageID, Batch: value}
				if validSSCC(value) {
					f.Batch, f.SSCC = "", value
				}
				if found(t, Store{Pool: pool}, map[uuid.UUID]string{d.ID: "it"}, f) != "it" {
					t.Errorf("%s: a search for %s does not find the document", c.segments, value)
				}
			}
		})
	}
}

func TestSegmentsBelongToTheRightOwner(t *testing.T) {
	t.Parallel()
	const dated = "RFF+VA:DE1'DTM+171:20200102:102'"
	for _, c := range []struct{ name, kind, segments, values string }{
		{"a party's references may follow a lot", "INVOIC", "RFF+BT:K1'DTM+171:20200102:102'RFF+VA:DE1'LIN+1",
			"detail.parties.0.tax_id=DE1;detail.parties.0.references=;detail.references.0.dates.0.value=2020-01-02"},
		{"the same in X12", "856", "1**S N1*SU*A REF*LT*K1 REF*VX*US1|2*1*I LIN**VN*A", "issuer.value=US1;lines.0.batch=K1"},
		{"the date of a VAT number", "INVOIC", "RFF+XA:7'" + dated + "LIN+1",
			"detail.dates.1=;detail.parties.0.tax_id=DE1;detail.parties.0.references.0.dates=;detail.parties.0.references.1.dates.0.value=2020-01-02"},
		{"the same in a despatch advice", "DESADV", dated + "DTM+11:20261126:102'LIN+1",
			"detail.dates.1.role=despatch;detail.parties.1.references.0.dates.0.value=2020-01-02"},
		{"the same on a line", "INVOIC", "LIN+1'NAD+DP+9::9'" + dated + "UNS+S",
			"lines.0.detail.dates=;lines.0.detail.parties.0.references.0.dates.0.value=2020-01-02"},
		{"a code is no item name", "INVOIC", "LIN+1'IMD+F++:::Z'IMD+C+98+:::XL'IMD+L+220+:::PB", "lines.0.description=;lines.0.detail.descriptions.0.text=Z"},
		{"a name after a code and a colour", "INVOIC", "LIN+1'IMD+F++:::Z'IMD+F+35+:::Blue'IMD+A++:::Shirt", "lines.0.description=Shirt"},
		{"a short name", "INVOIC", "LIN+1'IMD+F++:::TV", "lines.0.description=TV"},
		{"security segments", "DESADV", "LIN+1'UST+1+4'USR+1:20261126", "lines.0.detail=;detail.unmapped.1.path=USR;detail.findings="},
		{"the order and lot of sibling pallets", "DESADV", "CPS+1'PAC+1++201'PCI+33E'RFF+ON:P1'GIN+BX+K1'PAC+1++201'LIN+1",
			"order_reference=P1;lines.0.batch=K1"},
	} {
		d, _ := goodsMessage(t, c.kind, c.segments)
		for pair := range strings.SplitSeq(c.values, ";") {
			if path, want, _ := strings.Cut(pair, "="); jsonAt(t, d, path) != want {
				t.Errorf("%s: %s = %q, want %q", c.name, path, jsonAt(t, d, path), want)
			}
		}
	}
}

func TestSiblingPackages(t *testing.T) {
	t.Parallel()
	desadv := func(segments string) []byte { return packed(strings.Split(ssccs.Replace(segments), "'")...) }
	for _, c := range []treeCase{
		{"two pallets with cartons in one CPS", desadv("CPS+1'CPS+2+1'PAC+1++201'GIN+BJ+§1'PAC+4++CT'PAC+1++202'GIN+BJ+§2'PAC+2++CT'LIN+1"), `
			1
			  2
			    line 1
			    - [201] §1
			      - [CT]
			    - [202] §2
			      - [CT]
			`, nil},
		{"each pallet before its lines", desadv("CPS+1'PAC+1++201'GIN+BJ+§1'LIN+1'PAC+1++201'GIN+BJ+§2'LIN+2"), `
			1
			  - [201] §1
			    line 1
			  - [201] §2
			    line 2
			`, nil},
		{"two cartons without a CPS", desadv("PAC+1++CT'GIN+BJ+§1'PAC+1++CT'GIN+BJ+§2'LIN+1"), `
			-
			  line 1
			  - [CT] §1
			  - [CT] §2
			`, nil},
		{"two labels on one level", levels856("0001", "1**S", ssccs.Replace("2*1*T MAN*GM*§1 MAN*GM*§2"), "3*2*I LIN*1*VN*A"), `
			2 [3]
			  line 1
			  - §1
			  - §2
			`, nil},
	} {
		c.want = ssccs.Replace(c.want)
		c.hold(t)
	}
}

func TestTextInANumericElementIsNamed(t *testing.T) {
	t.Parallel()
	for segment, element := range map[string]string{"TD3*TL*A*1*G*SEAL1": "TD305", "TD1*CTN*TEN": "TD102", "TD1*CTN*1****G*12EA": "TD107"} {
		_, all := read(t, levels856("0001", "1**S "+segment))
		if errs := all[0].errs; len(errs) != 1 || errs[0].Code != "invalid-number" ||
			!strings.HasPrefix(errs[0].Text, element) || !strings.HasSuffix(errs[0].Text, expectedNumber) {
			t.Errorf("%s: got %v", segment, errs)
		}
	}
}

func TestRoundedPriceIsOnlyANote(t *testing.T) {
	t.Parallel()
	for amount, want := range map[string]string{"333.33": "note line-amount", "336.00": "warning line-amount"} {
		_, errs := goodsMessage(t, "Invoice", `<a:InvoiceLine><b:InvoicedQuantity>1000</b:InvoicedQuantity><b:LineExtensionAmount>`+
			amount+`</b:LineExtensionAmount><a:Price><b:PriceAmount>0.33</b:PriceAmount></a:Price></a:InvoiceLine>`)
		if !slices.Contains(codes(errs), want) {
			t.Errorf("%s: got %v, want %s", amount, errs, want)
		}
	}
}
