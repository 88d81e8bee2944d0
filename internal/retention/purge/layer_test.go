package purge

import (
	"errors"
	"testing"

	"github.com/edigw/edigw/internal/retention/inventory"
)

func TestPurgerWithoutLayerTouchesNothing(t *testing.T) {
	p := &Purger{} // any query would panic, because there is no pool
	_, run := p.Run(t.Context(), "")
	_, preview := p.Preview(t.Context(), nil)
	_, list := p.Inventory(t.Context(), "acme", inventory.ReceiptLog{})
	for name, err := range map[string]error{"Run": run, "Preview": preview, "Inventory": list} {
		if !errors.Is(err, ErrNoLayer) {
			t.Errorf("%s returns %v, want ErrNoLayer", name, err)
		}
	}
}
