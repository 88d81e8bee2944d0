package report

// This file describes how each ledger export was read.

import (
	"fmt"
	"strings"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/scan"
)

// column is a field that was read.
type column struct{ Field, Heading, Sample string }

func columnsOf(l scan.Ledger) (columns []column) {
	for _, field := range ledgerfile.Fields(ledger.Invoices) {
		if heading, read := l.Columns[field.Name]; read {
			columns = append(columns, column{field.Name, heading, l.Summary.Samples[field.Name]})
		}
	}
	return columns
}

var classNames = map[ledgerfile.Class][2]string{
	ledgerfile.Invoices:       {"invoice", "invoices"},
	ledgerfile.Credits:        {"credit", "credits"},
	ledgerfile.Cancelled:      {"cancelled entry", "cancelled entries"},
	ledgerfile.Payments:       {"payment", "payments"},
	ledgerfile.OtherCompanies: {"row of another company", "rows of other companies"},
	ledgerfile.OtherRows:      {"row without an invoice", "rows without an invoice"},
}

// ledgerTotals returns sentences with the count and sum of each class of rows.
func ledgerTotals(l scan.Ledger) (sentences []string) {
	var read, leftOut []string
	for _, t := range l.Summary.Totals {
		text := counted(t.Count, classNames[t.Class][0], classNames[t.Class][1])
		if t.Sum.Valid() {
			text += " (" + money(t.Sum, t.Currency) + ")"
		}
		if t.Class.LeftOut() {
			leftOut = append(leftOut, text)
		} else {
			read = append(read, text)
		}
	}
	if n := len(l.Summary.Faults.Rows) + l.Summary.Faults.Unlisted; n > 0 {
		leftOut = append(leftOut, counted(n, "invalid row", "invalid rows"))
	}
	if read != nil {
		sentences = append(sentences, "Read "+enumerate(read)+".")
	}
	if n := l.Summary.Joined; n > 0 {
		sentences = append(sentences, "Joined "+counted(n, "row", "rows")+" to an earlier row of the same booking.")
	}
	if leftOut != nil {
		sentences = append(sentences, "Left out "+enumerate(leftOut)+".")
	}
	return sentences
}

// Ledgers returns the lines that describe how each ledger export was read. They are safe to print on a terminal.
func Ledgers(r *scan.Result) (lines []string) {
	for _, l := range r.Ledgers {
		lines = append(lines, "", "Ledger "+l.Source.String())
		for _, c := range columnsOf(l) {
			text := fmt.Sprintf("   %-13s  %s", c.Field, c.Heading)
			if c.Sample != "" {
				text += ", such as " + c.Sample
			}
			lines = append(lines, text)
		}
		if totals := ledgerTotals(l); totals != nil {
			lines = append(lines, "   "+strings.Join(totals, " "))
		}
		for _, warning := range l.Summary.Warnings {
			lines = append(lines, "   Warning: "+warning)
		}
	}
	return convert(lines, plain)
}
