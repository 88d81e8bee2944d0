package chain

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
)

func TestSubLinesAreBilledUnlessTheLineTotalExcludesThem(t *testing.T) {
	n := func(value int64) model.Number { return model.NewNumber(value, 0) }
	lines := []model.Line{{No: "1", NetAmount: n(100)}, {No: "2", SubOf: "1", NetAmount: n(60)}, {No: "3", SubOf: "1", NetAmount: n(40)}}
	for _, c := range []struct {
		total   model.Number
		billed  int
		balance int64
	}{{n(100), 1, 100}, {n(200), 3, 200}, {n(150), 3, 200}, {model.Number{}, 3, 200}} {
		d := &model.Document{Class: model.ClassInvoice, TypeCode: "380", LineCount: len(lines), Totals: model.Totals{Lines: c.total}}
		streamed := Summarise(d)
		for i := range lines {
			streamed.Add(lines[i : i+1])
		}
		d.Lines = lines
		for _, s := range []*Document{streamed, Summarise(d)} {
			if len(s.Lines) != c.billed || s.Balance.IntPart() != c.balance {
				t.Errorf("line total %v: %d lines for %s, want %d for %d", c.total, len(s.Lines), s.Balance, c.billed, c.balance)
			}
		}
	}
}
