package scan

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/table"
)

// hasLedgerHeader recognises an export whose name does not show its format.
func (p *pass) hasLedgerHeader(f file) bool {
	const headSize = 64 << 10
	head, err := f.Slice(0, min(f.Size(), headSize))
	return err == nil && ledgerfile.HasHeader(head, p.options.Ledger)
}

// readLedger reads each sheet of a workbook like a file in a folder.
func (p *pass) readLedger(f file) {
	if !p.first() {
		return
	}
	r := f.Reader(0, f.Size())
	if content, ok := f.InMemory(); ok {
		r = bytes.NewReader(content) // needs no temporary file
	}
	options := p.options.Ledger
	options.SignIsFallback = len(p.files) > 1 || f.depth > 0
	sheets := 0
	err := ledgerfile.EachSheet(r, options, func(sheet *ledgerfile.File, err error) {
		source := f.source
		if sheet.Sheet != "" {
			source = source.within(sheet.Sheet)
		}
		if err == nil {
			err = p.readEntries(sheet, source, f.at.child(sheets))
		}
		p.failLedger(source, err)
		sheets++
	})
	p.failLedger(f.source, err)
}

func (p *pass) failLedger(source Source, err error) {
	if _, ok := errors.AsType[*ledgerfile.ColumnsError](err); ok {
		p.fail(source, LedgerColumns, err.Error())
	} else if _, ok := errors.AsType[*table.Error](err); ok {
		p.fail(source, InvalidLedger, err.Error())
	} else if err != nil {
		p.fail(source, CannotOpen, err.Error())
	}
}

// readEntries adds the bookings of a table, and lists its invalid rows. After an error it adds nothing.
func (p *pass) readEntries(sheet *ledgerfile.File, source Source, at position) error {
	var entries []*item
	for b, err := range sheet.Bookings(p.ctx) {
		if err != nil {
			return err
		}
		entries = append(entries, p.itemOfEntry(b, source, at.child(b.Row)))
	}
	summary := sheet.Summary
	p.listFaults(source, summary.Faults)
	if summary.Doubt != nil {
		p.fail(source, DoubtfulNumbers, summary.Doubt.Error())
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.entries = append(p.entries, entries...)
	p.result.Others += summary.Count(ledgerfile.Payments)
	p.result.Ledgers = append(p.result.Ledgers, Ledger{Source: source, Columns: sheet.Columns, Summary: summary,
		Entries: summary.Count(ledgerfile.Invoices) + summary.Count(ledgerfile.Credits)})
	return nil
}

func (p *pass) listFaults(source Source, faults ledgerfile.Faults) {
	for _, fault := range faults.Rows {
		source.Row = fault.Line
		detail := fault.Text
		if fault.Column != "" {
			detail = fmt.Sprintf("column %.40q: %s", fault.Column, detail)
		}
		p.fail(source, InvalidLedger, detail)
	}
	if faults.Unlisted > 0 {
		source.Row = 0
		p.fail(source, InvalidLedger, display.Plural(faults.Unlisted, "further invalid row")+" not listed; check the columns")
	}
}
