package report

import (
	"encoding/csv"
	"io"
	"slices"
	"strconv"

	"github.com/edigw/edigw/internal/payables/scan"
	"github.com/edigw/edigw/internal/platform/csvcell"
)

// The prefixes also keep a later scan from reading the report as a ledger export.
var csvHeader = slices.Concat([]string{"group", "status", "kind", "at_risk", "currency", "reason_code", "reason"},
	memberHeadings("repeat_"), memberHeadings("original_"), []string{"credited_by"})

func memberHeadings(prefix string) []string {
	names := []string{"source", "supplier", "supplier_id", "number", "date", "total", "currency", "order", "delivery",
		"entry", "booked_as"}
	return convert(names, func(name string) string { return prefix + name })
}

func memberCells(m scan.Member) []string {
	return []string{cell(m.Source.String()), cell(m.Supplier), cell(m.SupplierID), cell(m.Number), cell(m.Date),
		m.Total.String(), cell(m.Currency), cell(m.Order), cell(m.Delivery), cell(m.Entry), cell(bookedAs(m))}
}

func cell(text string) string { return csvcell.Guard(plain(text)) }

// CSV writes a row for each repeat, so that at_risk adds up to the totals. Rows with the status "skipped" follow, so that
// an incomplete scan does not look clean.
func CSV(w io.Writer, r *scan.Result) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	row := make([]string, len(csvHeader))
	write := func(cells ...[]string) {
		clear(row)
		copy(row, slices.Concat(cells...))
		_ = out.Write(row) // out.Error reports it
	}
	skipped := func(cause scan.Cause, detail, source string) {
		write([]string{"", "skipped", "", "", "", causeCode(cause), cell(detail), cell(source)})
	}
	write(csvHeader)
	for i, g := range r.Groups {
		for _, m := range g.Members[1:] {
			finding := []string{strconv.Itoa(i + 1), repeatStatus(m), string(g.Kind), m.AtRisk.String(), cell(g.Currency),
				m.Reason.Code, cell(m.Reason.Text)}
			write(finding, memberCells(m), memberCells(g.Members[m.Repeats]), []string{cell(creditedBy(m))})
		}
	}
	if Compared(r) == 0 {
		skipped("", verdict(r), "")
	}
	for _, u := range r.Unreadable {
		skipped(u.Cause, u.Detail, u.Source.String())
	}
	out.Flush()
	return out.Error()
}
