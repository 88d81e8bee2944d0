package email

import (
	"testing"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
)

// RFC 5321 §4.5.3.2.6
func TestADeliveryLeavesTenMinutesForTheFinalReply(t *testing.T) {
	if left := adapter.DeliveryTimeout(&inbox{}) - adapter.Timeout; left < 10*time.Minute {
		t.Errorf("%s remain after the message has been sent", left)
	}
}
