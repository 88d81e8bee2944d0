package documents

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

func TestSearchByBatchAndSSCC(t *testing.T) {
	t.Parallel()
	pool := testPool(t)
	store, names := Store{Pool: pool}, map[uuid.UUID]string{}
	add := func(partner, name string, change func(d *model.Document)) {
		r := row(t, "desadv-d96a.edi")
		r.MessageID, r.Document.Number, r.Document.Lines, r.Document.Packages = name, name, nil, nil
		change(r.Document)
		names[r.Document.ID] = name
		write(t, pool, partner, r)
	}
	lot := []model.Reference{{Role: "batch", Number: "K3"}}
	add("acme", "line", func(d *model.Document) { d.Lines = []model.Line{{Batch: "K1"}} })
	add("acme", "second", func(d *model.Document) {
		d.Lines = []model.Line{{Batch: "K1", Detail: &model.LineDetail{Batches: []model.Batch{{Number: "K1"}, {Number: "K2"}}}}}
	})
	add("acme", "package", func(d *model.Document) {
		d.Packages = []model.Package{{Detail: &model.PackageDetail{References: lot, Identifiers: []model.Identifier{{Value: "K4", Scheme: "BX"}}}}}
	})
	add("acme", "header", func(d *model.Document) { d.Detail.References = lot })
	add("acme", "range", func(d *model.Document) {
		d.Packages = []model.Package{{SSCC: "395203100000000016", Detail: &model.PackageDetail{SSCCTo: "395203100000000030"}}}
	})
	add("other", "foreign", func(d *model.Document) { d.Detail.References, d.Lines = lot, []model.Line{{Batch: "K1"}} })
	for _, c := range []struct {
		f    Filter
		want string
	}{
		{Filter{Batch: "K1"}, "line second"},
		{Filter{Batch: "K2"}, "second"},
		{Filter{Batch: "K3"}, "package header"},
		{Filter{Batch: "K4"}, "package"},
		{Filter{Batch: "K"}, ""},
		{Filter{SSCC: "395203100000000016"}, "range"},
		{Filter{SSCC: "00395203100000000023"}, "range"},
		{Filter{SSCC: "395203100000000030"}, "range"},
		{Filter{SSCC: "395203100000000047"}, ""},
	} {
		text := c.f.Batch + c.f.SSCC
		c.f.Partner = "acme"
		if got := found(t, store, names, c.f); got != c.want {
			t.Errorf("filter %s found %q, want %q", text, got, c.want)
		}
		brought, err := store.Search(t.Context(), []string{"acme"}, strings.ToLower(text), MatchPrefix, 10)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range brought {
			if !strings.Contains(c.want, b.MessageID) {
				t.Errorf("search for %s found %s", text, b.MessageID)
			}
		}
		if len(brought) != len(strings.Fields(c.want)) {
			t.Errorf("search for %s found %v, want %q", text, brought, c.want)
		}
	}

	t.Run("the indexes match the query", func(t *testing.T) {
		var plan []string
		err := pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(t.Context(), `set local enable_seqscan = off`); err != nil {
				return err
			}
			rows, err := tx.Query(t.Context(), `explain select from `+withBatch(`'acme'`, `'K1'`))
			if err == nil {
				plan, err = pgx.CollectRows(rows, pgx.RowTo[string])
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		for _, index := range []string{"document_batches", "document_line_batches", "document_package_batches"} {
			if text := strings.Join(plan, "\n"); !strings.Contains(text, index) {
				t.Errorf("%s is not used:\n%s", index, text)
			}
		}
	})
}

// searchable lists the batch numbers and SSCCs that the store indexes for d.
func searchable(d *model.Document) []string {
	var all []string
	add := func(references []model.Reference, identifiers ...model.Identifier) {
		for _, r := range references {
			if r.Role == mapping.RoleBatch {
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
			d, errs := maptest.GoodsMessage(t, readers.Map, c.kind, c.segments)
			want := strings.Fields(maptest.SSCCs.Replace(c.want))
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
				if model.ValidSSCC(value) {
					f.Batch, f.SSCC = "", value
				}
				if found(t, Store{Pool: pool}, map[uuid.UUID]string{d.ID: "it"}, f) != "it" {
					t.Errorf("%s: a search for %s does not find the document", c.segments, value)
				}
			}
		})
	}
}
