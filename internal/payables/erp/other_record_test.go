package erp

import (
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestAnOverpaidInvoiceIsSoughtWithItsPositiveTotal(t *testing.T) {
	for due, want := range map[int64]string{-20: "100", 100: "-100"} {
		var d documents.Stored
		d.Balance = "credit"
		d.Totals = model.Totals{TaxInclusive: model.NewNumber(100, 0), Payable: model.NewNumber(due, 0)}
		ref := refOf(&d, &d.Document, uuid.Nil)
		if got := recordOf(&ref).Total.String(); got != want {
			t.Errorf("with %d due, the total is %s, want %s", due, got, want)
		}
	}
}
