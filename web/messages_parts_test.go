package web

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/mailtest"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestPagesListThePartsOfAnEmail(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	invoice := webtest.Invoice{Reference: "1", Number: "RE-1", Total: "119.00"}.Text()
	receipt := r.Receive("acme", "", string(mailtest.Mail("billing@acme.example", "s", mailtest.File("a.zip", mailtest.ZIP(
		mailtest.Member{Name: "a.edi", Content: []byte(invoice)}, mailtest.Member{Name: "<b>\x00.png", Content: mailtest.PNG(900, 900)})))))
	delivery := at("deliveries", "acme", receipt.Delivery)
	var entry api.JournalEntryDetail
	if r.Get(accounts.Operator, delivery, &entry); len(entry.Parts) != 4 || entry.Parts[2].Messages[0] != receipt.MessageID {
		t.Fatalf("parts: %+v", entry.Parts)
	}
	for _, path := range []string{delivery, at("messages", "acme", receipt.MessageID)} {
		page := r.browse(r.sessionOf(accounts.Operator, 0, 0), "GET", path, nil).Body
		for _, want := range []string{`data-outcome="ignored"`, `data-outcome="opened"`, `data-outcome="posted"`, `data-outcome="unread"`, "&lt;b&gt;\uFFFD.png"} {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %s:\n%s", path, want, page)
			}
		}
		if a := r.browse(r.sessionOf(accounts.Viewer, 0, 0), "GET", path, nil); a.Status != 200 || strings.Contains(a.Body, "data-outcome") {
			t.Errorf("%s for a viewer: %d\n%s", path, a.Status, a.Body)
		}
	}
}
