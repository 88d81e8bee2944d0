package web

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
)

func TestARejectedPayloadOfATransportKeyIsNotShownAsAccepted(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Receive("acme", "reused", "no interchange")
	r.Receive("acme", "reused", "no interchange either")
	page := r.pageAs(accounts.Operator, at("messages", "acme", r.One(`select max(transport_id) from delivery`)))
	_, variants, _ := strings.Cut(page, `id="variants"`)
	variants, _, _ = strings.Cut(variants, "</dd>")
	if !strings.Contains(variants, say("messages.outcome.recorded")) || strings.Contains(variants, say("messages.outcome.accepted")) {
		t.Errorf("want the payloads shown as recorded: %s", variants)
	}
}
