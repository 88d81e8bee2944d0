package complete

import (
	"testing"

	"github.com/edigw/edigw/internal/doc/amounts"
	"github.com/edigw/edigw/internal/doc/model"
)

func TestDisplayedAmountsOfAReleasedInvoiceAddUp(t *testing.T) {
	t.Parallel()
	for _, s := range append(samplesIn(t, "testdata"), samplesIn(t, "../../store/documents/testdata/industry")...) {
		if len(blocks(s.registered())) > 0 {
			continue
		}
		b := amounts.Breakdown(s.document)
		var sum model.Number
		if len(b.Lines) == 0 {
			sum = b.Steps[0].Value
		}
		for _, l := range b.Lines {
			if !l.Excluded {
				sum = model.Add(sum, l.Value)
			}
		}
		for _, step := range b.Steps {
			switch {
			case step.Kind == model.StepUnexplained, step.Subtotal() && model.Sub(sum, step.Value).Sign() != 0:
				t.Errorf("%s: %s %s follows a sum of %s", s.name, step.Kind, step.Value, sum)
			case !step.Subtotal() && !step.Excluded:
				sum = model.Add(sum, step.Value)
			}
		}
		if due := s.document.Totals.Due(); model.Sub(sum, due).Sign() != 0 {
			t.Errorf("%s: the steps add up to %s, want %s", s.name, sum, due)
		}
	}
}
