//go:build integration

package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
)

func TestSourcesConfigurationAndStatus(t *testing.T) {
	t.Parallel()
	g := subscriptionsServe(t)
	sources := store.Store{Pool: g.pool}
	spec := func(name, partner string) string {
		return fmt.Sprintf("name: %s\npartner: %s\nrabbitmq: {brokers: [%q], queue: edi, user: edi, secret: key}\n",
			name, partner, g.closed)
	}
	valid, unknownPartner := spec("in", "acme"), spec("other", "nobody")
	show := func() (s source.Source) {
		g.must(&s, "sources", "show", "in", "-o", "json")
		return s
	}

	t.Run("an invalid file changes nothing", func(t *testing.T) {
		for _, text := range []string{"", "name: [", valid + "---\n" + valid, valid + "---\nname: empty\n", unknownPartner} {
			g.apply(t, "sources", text, exitFailed)
		}
		if list, err := sources.List(t.Context()); err != nil || len(list) != 0 {
			t.Errorf("got %v, %v", list, err)
		}
	})
	t.Run("apply stops at the first rejected source", func(t *testing.T) {
		r := g.apply(t, "sources", valid+"---\n"+unknownPartner, exitPartly)
		subscriptionsWantRow(t, r.out, "in:", "rabbitmq", g.closed+"/edi")
		if list, err := sources.List(t.Context()); err != nil || len(list) != 1 || list[0].Name != "in" {
			t.Errorf("got %v, %v", list, err)
		}
	})
	t.Run("the failure and lag of another gateway are shown", func(t *testing.T) {
		s, err := sources.Get(t.Context(), "in")
		if err != nil {
			t.Fatal(err)
		}
		// The future time keeps this error newer than those of the running gateway.
		health := source.Health{Failing: true, Lag: new(int64(42)), LastError: "broker-down", LastErrorAt: time.Now().Add(time.Hour)}
		if err := sources.Report(t.Context(), s, uuid.New(), health, time.Hour); err != nil {
			t.Fatal(err)
		}
		subscriptionsWantRow(t, g.must(nil, "sources", "list").out, "in", "rabbitmq", "failing", "42", "acme", "broker-down")
		shown := g.must(nil, "sources", "show", "in").out
		subscriptionsWantRow(t, shown, "#", "42")
		subscriptionsWantRow(t, shown, "#", "broker-down")
		if c := failedDoctorChecks(t, t.TempDir(), "--database-url", g.url)["sources"]; !strings.Contains(c.Text, "broker-down") {
			t.Errorf("doctor: %+v", c)
		}
	})
	t.Run("applying the output of show keeps the revision and the pause", func(t *testing.T) {
		g.must(nil, "sources", "pause", "in", "--reason", "upgrade")
		shown := g.must(nil, "sources", "show", "in").out
		subscriptionsWantRow(t, shown, "#", "upgrade")
		file := filepath.Join(t.TempDir(), "in.yaml")
		testkit.WriteFile(t, file, []byte(shown))
		g.must(nil, "sources", "apply", "-f", file)
		if s := show(); s.Revision != 1 || s.State != source.StatePaused || s.Reason != "upgrade" {
			t.Errorf("after apply: %+v", s)
		}
		g.must(nil, "sources", "resume", "in")
		if s := show(); s.Paused != nil {
			t.Errorf("after resume: %+v", s)
		}
	})
	t.Run("a rejected record is listed and downloaded unchanged", func(t *testing.T) {
		record := &source.Rejected{ID: uuid.New(), Source: "in", Origin: "queue=edi", Reason: source.ReasonFailed, Payload: []byte("UNB\x00\xff\r\n")}
		if err := sources.Reject(t.Context(), record); err != nil {
			t.Fatal(err)
		}
		id := record.ID.String()
		subscriptionsWantRow(t, g.must(nil, "sources", "rejected", "in").out, id, record.Reason, "7", record.Origin)
		if r := g.must(nil, "sources", "raw", "in", id); r.out != string(record.Payload) {
			t.Errorf("got %q, want %q", r.out, record.Payload)
		}
		if r := g.do("sources", "raw", "in", uuid.NewString()); r.code != exitFailed || r.out != "" {
			t.Errorf("unknown record: %+v", r)
		}
	})
	t.Run("a deleted source is unknown", func(t *testing.T) {
		g.must(nil, "sources", "delete", "in")
		for _, command := range []string{"show", "pause", "delete"} {
			if r := g.do("sources", command, "in"); r.code != exitFailed {
				t.Errorf("%s: %+v", command, r)
			}
		}
	})
	t.Run("a connection test names the unreachable server", func(t *testing.T) {
		for _, block := range []string{
			`"kafka":{"brokers":[%q],"topic":"edi"}`,
			`"rabbitmq":{"brokers":[%q],"queue":"edi","user":"edi","secret":"key"}`,
			`"sftp":{"host":%q,"host_keys":["SHA256:` + strings.Repeat("A", 43) + `"],"user":"edi","password_secret":"key","directory":"out"}`,
		} {
			g.wantTest(t, "/sources/probe", json.RawMessage(`{"partner":"acme",`+fmt.Sprintf(block, g.closed)+`}`), g.closed)
		}
	})
	t.Run("an entered password needs a value and a master key", func(t *testing.T) {
		const body = `{"partner":"acme","rabbitmq":{"brokers":[%q],"queue":"edi","user":"edi","secret":"stored:password"},` +
			`"secret_values":{"stored:password":%q}}`
		g.wantInvalid(t, http.MethodPost, "/sources/probe/test", json.RawMessage(fmt.Sprintf(body, g.closed, "")), "rabbitmq.secret")
		g.wantInvalid(t, http.MethodPut, "/sources/probe", json.RawMessage(fmt.Sprintf(body, g.closed, "p")), "secret_values")
	})
}
