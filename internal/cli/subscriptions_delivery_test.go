//go:build integration

package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// The subtests follow one event through its deliveries, so they depend on each other.
func TestSubscriptionsDeliverAndRecoverEvents(t *testing.T) {
	export := t.TempDir()
	g := subscriptionsServe(t, "--export-dir", export)
	erp := subscriptionsListen(t, g.secret, http.StatusUnprocessableEntity)
	down := subscriptionsListen(t, g.secret, http.StatusServiceUnavailable)
	const common = "types: [document.created]\nfrom: beginning\nrefusals: 1\n"
	g.must(nil, "ingest", "testdata/invoice.edi", "--partner", "acme")

	var feed struct {
		Items []cloudEvent
		Next  string
	}
	wait.Until(t, "the feed has the event", func() bool {
		g.call(t, http.MethodGet, "/events?type=document.created", nil, &feed)
		return len(feed.Items) > 0
	})
	event := feed.Items[0].ID
	t.Run("the feed lists the event once", func(t *testing.T) {
		r := g.must(nil, "outbound", "events", "list", "--partner", "acme", "--type", "document.created")
		subscriptionsWantRow(t, r.out, "acme", "document.created", event)
		subscriptionsWantRow(t, r.stderr, "--after")
		var rest struct{ Items []cloudEvent }
		g.must(&rest, "outbound", "events", "list", "--type", "document.created", "--after", feed.Next, "-o", "json")
		if len(rest.Items) != 0 {
			t.Errorf("events after the cursor: %+v", rest.Items)
		}
		var shown cloudEvent // without attempts, the output is only the event
		if g.must(&shown, "outbound", "events", "show", "acme", event); shown.ID != event || shown.Partner != "acme" {
			t.Errorf("got %+v, want event %s", shown, event)
		}
	})
	t.Run("the feed includes the document as JSON", func(t *testing.T) {
		var page struct {
			Items []struct {
				Data struct{ Document struct{ Number string } }
			}
		}
		g.must(&page, "outbound", "events", "list", "--type", "document.created", "--include-document", "-o", "json")
		if len(page.Items) != 1 || page.Items[0].Data.Document.Number != "RG-44" {
			t.Errorf("got %+v, want the invoice RG-44", page.Items)
		}
	})

	g.apply(t, "subscriptions", fmt.Sprintf(
		"name: erp\n%[1]swebhook: {url: %[2]q, secrets: [key], include_document: true}\n---\n"+
			"name: down\n%[1]swebhook: {url: %[3]q, secrets: [key]}\n---\n"+
			"name: files\n%[1]sfolder: {name: books}\n", common, erp.url, down.url), exitOK)
	await := func(t *testing.T, name string, done func(*outbox.Stream) bool) {
		t.Helper()
		wait.Until(t, "the stream meets the condition", func() bool {
			var s api.Subscription
			g.call(t, http.MethodGet, "/subscriptions/"+name, nil, &s)
			return len(s.Streams) == 1 && done(s.Streams[0])
		})
	}

	t.Run("a folder receives the document", func(t *testing.T) {
		await(t, "files", func(s *outbox.Stream) bool { return s.Sent == 1 })
		var file struct {
			Event    string `json:"event_id"`
			Document struct{ Number string }
		}
		files, err := filepath.Glob(filepath.Join(export, "books", "acme", "*.json"))
		if err != nil || len(files) != 1 {
			t.Fatalf("got %v, %v", files, err)
		}
		err = json.Unmarshal([]byte(read(t, files[0])), &file)
		if err != nil || file.Event != event || file.Document.Number != "RG-44" {
			t.Errorf("got %+v, %v", file, err)
		}
		subscriptionsWantRow(t, g.must(nil, "subscriptions", "list").out, "files", "active", "1", "books")
	})
	t.Run("a folder receives the payment status without the document", func(t *testing.T) {
		g.apply(t, "subscriptions", "name: payments\ntypes: [payment.*]\nfrom: beginning\nfolder: {name: payments}\n", exitOK)
		await(t, "payments", func(s *outbox.Stream) bool { return s.Sent == 1 })
		files, err := filepath.Glob(filepath.Join(export, "payments", "acme", "*.json"))
		if err != nil || len(files) != 1 {
			t.Fatalf("got %v, %v", files, err)
		}
		var file struct {
			Type     string
			Data     struct{ Number, Status string }
			Document any
		}
		err = json.Unmarshal([]byte(read(t, files[0])), &file)
		if err != nil || file.Type != "payment."+file.Data.Status || file.Data.Number != "RG-44" || file.Document != nil {
			t.Errorf("got %+v, %v", file, err)
		}
	})
	t.Run("an unavailable webhook is failing until it is paused", func(t *testing.T) {
		await(t, "down", func(s *outbox.Stream) bool { return s.Attempts > 0 })
		subscriptionsWantRow(t, g.must(nil, "subscriptions", "show", "down").out, "acme", "failing", "0")
		subscriptionsWantRow(t, g.must(nil, "subscriptions", "list").out, "down", "1", down.url)
		subscriptionsWantRow(t, g.must(nil, "subscriptions", "pause", "down", "--partner", "acme").out, "acme", "paused")
		down.answer(http.StatusNoContent)
		g.must(nil, "subscriptions", "resume", "down", "--partner", "acme")
		await(t, "down", func(s *outbox.Stream) bool { return s.Sent == 1 && s.Paused == nil })
	})
	t.Run("a rejected event is set aside and can be resent", func(t *testing.T) {
		await(t, "erp", func(s *outbox.Stream) bool { return s.SetAside == 1 })
		subscriptionsWantRow(t, g.must(nil, "subscriptions", "parked", "erp").out, "acme", "set_aside", "1", event)
		erp.answer(http.StatusNoContent)
		g.must(nil, "subscriptions", "resend", "erp")
		await(t, "erp", func(s *outbox.Stream) bool { return s.Sent == 1 && s.SetAside == 0 })
		var got struct {
			ID   string
			Data struct{ Document struct{ Number string } }
		}
		_, body := erp.last()
		if err := json.Unmarshal(body, &got); err != nil || got.ID != event || got.Data.Document.Number != "RG-44" {
			t.Errorf("got %s, %v", body, err)
		}
	})
	t.Run("the event lists its delivery attempts", func(t *testing.T) {
		r := g.must(nil, "outbound", "events", "show", "acme", event)
		subscriptionsWantRow(t, r.out, "erp", "422")
		subscriptionsWantRow(t, r.out, "erp", "204")
		var shown struct{ Event cloudEvent }
		if g.must(&shown, "outbound", "events", "show", "acme", event, "-o", "json"); shown.Event.ID != event {
			t.Errorf("got %+v, want event %s", shown, event)
		}
	})
	t.Run("an event whose document was purged is set aside and can be dismissed", func(t *testing.T) {
		if _, err := g.pool.Exec(t.Context(), `delete from document`); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"erp", "files"} {
			g.must(nil, "subscriptions", "resend", name, "acme", event)
		}
		for _, name := range []string{"erp", "files"} {
			await(t, name, func(s *outbox.Stream) bool { return s.SetAside == 1 && s.Sent == 1 })
		}
		g.must(nil, "subscriptions", "dismiss", "erp", "acme", event, "--reason", "purged")
		if r := g.must(nil, "subscriptions", "parked", "erp"); strings.Contains(r.out, event) {
			t.Errorf("the event is still set aside:\n%s", r.out)
		}
	})
	t.Run("an unknown event or cursor fails", func(t *testing.T) {
		for _, args := range [][]string{
			{"outbound", "events", "show", "acme", uuid.NewString()},
			{"outbound", "events", "list", "--after", "no-cursor"},
		} {
			if r := g.do(args...); r.code == exitOK || r.out != "" {
				t.Errorf("%v: %+v", args, r)
			}
		}
	})
	t.Run("testing a folder leaves it empty", func(t *testing.T) {
		g.wantTest(t, "/subscriptions/probe", json.RawMessage(`{"folder":{"name":"probe"}}`), "")
		if found, err := filepath.Glob(filepath.Join(export, "probe", "*")); err != nil || len(found) != 0 {
			t.Errorf("got %v, %v", found, err)
		}
	})
}
