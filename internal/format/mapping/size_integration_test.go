//go:build integration && long

package mapping_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/segments"
	ublformat "github.com/edigw/edigw/internal/format/ubl"
	"github.com/edigw/edigw/internal/format/xmldoc"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

func TestTooManyLinesOrPackagesAreRejected(t *testing.T) {
	t.Parallel()
	type mapper func(*edi.Interchange, int, *edi.Body, *mapping.Reading) (*model.Document, []*edi.Error)
	rejects := func(t *testing.T, m mapper, ic *edi.Interchange, b *edi.Body) {
		t.Helper()
		if d, errs := m(ic, 0, b, nil); d != nil || !slices.Equal(maptest.Codes(errs), []string{"error document-too-large"}) {
			t.Errorf("mapped: %t, findings: %v", d != nil, errs)
		}
	}
	for name, c := range map[string]struct {
		mapper  mapper
		segment string
		count   int
	}{
		"INVOIC lines":    {segments.Readers["INVOIC"], "LIN'", model.MaxLines + 1},
		"DESADV of both":  {segments.Readers["DESADV"], "CPS'LIN'", model.MaxLines*model.MaxPackages/(model.MaxLines+model.MaxPackages) + 1},
		"810 lines":       {segments.Readers["810"], "IT1'SLN'", model.MaxLines/2 + 1},
		"856 item levels": {segments.Readers["856"], "HL+++I'", model.MaxLines + 1},
		"empty parties":   {segments.Readers["INVOIC"], "NAD'", 200_000},
		"empty charges":   {segments.Readers["INVOIC"], "LIN'ALC+A'", 70_000},
	} {
		t.Run(name, func(t *testing.T) {
			delimiters := edi.Delimiters{Component: ':', Element: '+', Terminator: '\''}
			b := edi.NewBody([]byte(strings.Repeat(c.segment, c.count)), 0, 1, delimiters, nil)
			rejects(t, c.mapper, &edi.Interchange{Delimiters: delimiters}, b)
		})
	}
	t.Run("packages that are not counted in advance", func(t *testing.T) {
		_, all := read(t, maptest.Despatched(t, "CPS+1'", "CPS+1'PAC'PAC'PAC'PAC'"+strings.Repeat("LIN'", model.MaxLines-5)))
		if all[0].Doc != nil || !slices.Contains(maptest.Codes(all[0].Errs), "error document-too-large") {
			t.Errorf("findings: %v", maptest.Codes(all[0].Errs))
		}
	})
	t.Run("UBL sub-lines", func(t *testing.T) {
		const ubl = "urn:oasis:names:specification:ubl:schema:xsd:"
		p := edi.Bytes([]byte(`<i:Invoice xmlns:i="` + ubl + `Invoice-2" xmlns="` + ubl + `CommonAggregateComponents-2">` +
			`<InvoiceLine>` + strings.Repeat("<SubInvoiceLine/>", model.MaxLines) + `</InvoiceLine></i:Invoice>`))
		ic, err := xmldoc.Split(p, 0, nil)
		if err != nil {
			t.Fatal(err)
		}
		b, err := xmldoc.Again(p, ic)(0)
		if err != nil {
			t.Fatal(err)
		}
		rejects(t, ublformat.Readers[edi.UBLInvoice], ic, b)
	})
}

func TestLargeDocumentsWithContentMayExceedTheFreeExpansion(t *testing.T) {
	t.Parallel()
	const line = "LIN+1++9520001001017:EN'IMD+F++:::Raeucherlachs in Scheiben, 200 g'QTY+47:6:PCE'MOA+203:57.54'" +
		"PRI+AAA:9.59'ALC+A'PCD+3:2'"
	delimiters := edi.Delimiters{Component: ':', Element: '+', Terminator: '\''}
	b := edi.NewBody([]byte("BGM+380+R-1'"+strings.Repeat(line, 60_000)), 0, 1, delimiters, nil)
	d, errs := segments.Readers["INVOIC"](&edi.Interchange{Delimiters: delimiters}, 0, b, nil)
	if d == nil {
		t.Fatalf("findings: %v", maptest.Codes(errs))
	}
	if size := mapping.Footprint(d); d.LineCount != 60_000 || size <= segments.FreeExpansion {
		t.Errorf("%d lines take %d bytes", d.LineCount, size)
	}
}
