//go:build integration

package retention_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestByDefaultTheOriginalOfASentOrderOutlastsItsPayload(t *testing.T) {
	t.Parallel()
	received := make(chan string, 1)
	peer := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		text, _ := io.ReadAll(r.Body) // an incomplete text fails the comparison
		received <- string(text)
	}))
	t.Cleanup(peer.Close)
	in := newInstallation(t, "EDIGW_ALLOW_TARGETS=127.0.0.1")
	in.start()
	in.run(fmt.Sprintf(`{kind: Organisation, id: north, identifiers: [{qualifier: ZZ, id: NORTH}]}
---
{kind: Partner, id: acme, organisation: north, identifiers: [{qualifier: ZZ, id: ACME}],
  send: {by: http, http: {url: %q}, expect_acknowledgement: never}}`, peer.URL), "partners", "apply", "-f", "-")
	in.stop() // a start loads the partner at once
	in.start()
	body := func(response *http.Response, err error) string {
		t.Helper()
		check(t, err)
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		check(t, err)
		return string(text)
	}
	const order = "UNH+1+ORDERS:D:96A:UN'BGM+220+PO-1+9'DTM+137:20261127:102'UNS+S'UNT+5+1'"
	body(in.api.Do(t.Context(), http.MethodPost, "/outbound/messages", url.Values{"partner": {"acme"}}, "application/edifact",
		strings.NewReader(order), "Idempotency-Key", "PO-1"))
	in.awaitNone(`outbound_message where status <> 'delivered'`)
	sent, id := <-received, in.query(`select outbound_id::text from outbound_message`)[0]

	in.stop()
	in.advance(130 * day)
	in.start()
	in.purge()
	if in.count(`archive_pack`) == 0 {
		t.Error("the purge has not moved the original")
	}
	if got := body(in.api.Do(t.Context(), http.MethodGet, "/outbound/messages/"+id+"/content", nil, "", nil)); got != sent {
		t.Errorf("the original is %q, want %q", got, sent)
	}
}
