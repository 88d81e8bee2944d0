package apiserver

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

func TestMessagesAreSearched(t *testing.T) {
	t.Parallel()
	r := filled(t)
	var digest []byte
	if err := r.Pool.QueryRow(t.Context(), `select payload_sha256 from delivery where message_id = $1 and verdict = 'first'`, webtest.KeyOf1).Scan(&digest); err != nil {
		t.Fatal(err)
	}
	finds := func(query string, want ...string) {
		t.Helper()
		got, _ := r.messages(query)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", query, diff)
		}
	}
	send := func(n int, key, target string, state outbox.State) {
		t.Helper()
		if _, err := r.Pool.Exec(t.Context(), `
			with e as (
				insert into effect (partner_id, event_id, target, event_month, state)
				select 'acme', gen_random_uuid(), $2, '2027-01-01', $3 from generate_series(1, $5) returning event_id)
			insert into functional_acknowledgement (partner_id, event_id, event_month, reference, type, by, message_id, payload_sha256)
			select 'acme', event_id, '2027-01-01', '', '', '', $1, $4 from e`, key, target, int16(state), digest, n); err != nil {
			t.Fatal(err)
		}
	}
	const drift, duplicate, first = "acme drift quarantined", "acme duplicate accepted", "acme first accepted"
	ofKey := "&message_id=" + url.QueryEscape(webtest.KeyOf1)

	finds(fmt.Sprintf("sha256=%x", digest), duplicate, first)
	finds(fmt.Sprintf("sha256=%x&partner=bolt", digest))
	finds(fmt.Sprintf("sha256=%x&document=none", digest))
	finds(fmt.Sprintf("sha256=%x%02x", digest[:31], ^digest[31])) // the index has only its beginning

	all, _ := r.messages("")
	finds("after=1900-01-01T00:00:00Z&before=9999-01-01T00:00:00Z", all...)
	send(1, webtest.KeyOf1, outbox.AcknowledgementFolder, outbox.Done)
	finds("acknowledgement=delivered", all...)
	finds("acknowledgement=pending")

	send(2, webtest.KeyOf1, outbox.AcknowledgementFolder, outbox.Pending)
	finds("acknowledgement=pending", duplicate, first)
	finds(fmt.Sprintf("acknowledgement=pending&verdict=first&sha256=%x", digest), first)
	finds("acknowledgement=delivered"+ofKey, drift)
	finds("acknowledgement=failed")

	send(1, "http:north:m/1", outbox.MDNTarget, outbox.GivenUp)
	send(1, "http:north:m2", outbox.MDNTarget, outbox.Started) // it held no interchange
	finds("acknowledgement=failed", drift, duplicate, first)
	finds("acknowledgement=pending", "acme first rejected")
	finds("acknowledgement=delivered"+ofKey, drift) // the one that came under another transport key

	send(maxOutstanding, webtest.KeyOf1, outbox.AcknowledgementFolder, outbox.Pending)
	if a := r.Ask(r.Tokens[accounts.Viewer], http.MethodGet, "/messages?acknowledgement=pending", ""); a.Status != http.StatusUnprocessableEntity {
		t.Errorf("with too many outstanding: %d %s", a.Status, a.Body)
	}
	finds("acknowledgement=pending&partner=bolt")
}
