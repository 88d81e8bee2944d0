package chain

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
)

func TestAMisstatedBaseQuantityDoesNotHideTheBilledPrice(t *testing.T) {
	n := func(value int64) model.Number { return model.NewNumber(value, 0) }
	for amount, per := range map[int64]int64{85: 2, 170: 1} {
		line := model.Line{No: "1", Quantity: n(2), Price: n(85), PriceBasis: n(2), NetAmount: n(amount)}
		s := Summarise(&model.Document{Class: model.ClassInvoice, TypeCode: "380", LineCount: 1, Lines: []model.Line{line}})
		if got := s.Lines[0].Net.Per.Value.IntPart(); got != per {
			t.Errorf("amount %d: the price is per %d, want %d", amount, got, per)
		}
	}
}
