package apiserver

import (
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestSubmissionChoosesItsAS4Conversation(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	post := func(query string) webtest.Response {
		return r.Ask(r.Tokens[accounts.Consumer], http.MethodPost, outboundPath+"?partner=dune&"+query,
			webtest.BareInvoice("OUT-1", "10.00"), "Idempotency-Key", "k")
	}
	r.MustApply(webtest.Buyer)
	if a := post("conversation_id=c"); a.Status != http.StatusUnprocessableEntity {
		t.Errorf("for a folder: %+v", a)
	}
	r.MustApply(strings.Replace(webtest.Buyer, "by: folder", "by: as4", 1) + "route: {as4: {service: s, action: a, conversation_id: none}}\n" +
		`as4: {profile: edelivery-1.15, from: {id: a}, to: {id: b}, url: "https://dune.example/as4"}`)
	for _, query := range []string{"ref_to_message_id=a+b", "conversation_id=a%0Ab"} {
		if a := post(query); a.Status != http.StatusUnprocessableEntity {
			t.Errorf("%s: %+v", query, a)
		}
	}
	if a := post("conversation_id=order+7&ref_to_message_id=m1%40dune"); a.Status != http.StatusCreated {
		t.Fatalf("got %+v", a)
	}
	var conversation, refTo string
	err := r.Pool.QueryRow(t.Context(), `
		select h->>'conversation_id', h->>'ref_to_message_id'
		from outbound_message m, jsonb_extract_path(m.progress::jsonb, 'task', 'route', 'header') h`).Scan(&conversation, &refTo)
	if err != nil || conversation != "order 7" || refTo != "m1@dune" {
		t.Errorf("the queued header has %q and %q, %v", conversation, refTo, err)
	}
}
