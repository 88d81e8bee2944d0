package erp

import (
	"testing"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
)

func TestTheReleaseOfAnOldProcessIsNotHandedOver(t *testing.T) {
	if got := demandFor(&documents.Stored{Live: true}, &payment.Payment{Status: payment.Released, Unverified: true}); got != undecided {
		t.Errorf("the demand is %s", got)
	}
}
