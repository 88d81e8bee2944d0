package api

import (
	"strings"
	"testing"
)

func TestAProposalDoesNotCallPaymentDetailsConfirmed(t *testing.T) {
	text := strings.Join(QueueResolution{Examined: 12, Proposed: 12, PaymentDetails: "account GB82"}.Effects(), " ")
	if !strings.Contains(text, "account GB82") || strings.Contains(text, "confirmed") {
		t.Errorf("the notice is %q", text)
	}
}
