package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestSubscriptionsConfiguration(t *testing.T) {
	t.Parallel()
	g := subscriptionsServe(t, "--master-key", strings.Repeat("5a17c3e9", 8))
	hook := subscriptionsListen(t, g.secret, http.StatusNoContent)
	webhook := fmt.Sprintf("name: erp\nwebhook: {url: %q, secrets: [key]}\n", hook.url)
	const folder = "name: files\nfolder: {name: books}\n" // rejected, because there is no export directory

	t.Run("an invalid file changes nothing", func(t *testing.T) {
		for _, text := range []string{"", webhook + "---\n" + webhook, webhook + "---\nname: no-target\n", folder} {
			g.apply(t, "subscriptions", text, exitFailed)
		}
		if r := g.must(nil, "subscriptions", "export"); r.out != "" {
			t.Errorf("stored:\n%s", r.out)
		}
	})
	t.Run("apply stops at the first rejected subscription", func(t *testing.T) {
		r := g.apply(t, "subscriptions", webhook+"---\n"+folder, exitPartly)
		subscriptionsWantRow(t, r.out, "erp:", hook.url)
		var list struct{ Items []api.Subscription }
		if g.must(&list, "subscriptions", "list", "-o", "json"); len(list.Items) != 1 || list.Items[0].Name != "erp" {
			t.Errorf("stored: %+v", list.Items)
		}
	})
	t.Run("pause and resume change the state", func(t *testing.T) {
		subscriptionsWantRow(t, g.must(nil, "subscriptions", "pause", "erp", "--reason", "upgrade").out, "upgrade")
		var s api.Subscription
		if g.must(&s, "subscriptions", "show", "erp", "-o", "json"); s.State != "paused" || s.Reason != "upgrade" {
			t.Errorf("after pause: %+v", s)
		}
		g.must(nil, "subscriptions", "resume", "erp")
		if g.must(&s, "subscriptions", "show", "erp", "-o", "json"); s.State != "active" {
			t.Errorf("after resume: %+v", s)
		}
	})
	t.Run("an export restores a deleted subscription", func(t *testing.T) {
		g.apply(t, "subscriptions", fmt.Sprintf("name: stream\nkafka: {brokers: [%[1]q], topic: edi.topic}\n---\n"+
			"name: queue\nrabbitmq: {brokers: [%[1]q], queue: edi.queue, user: edi, secret: key}\n---\n"+
			"name: team\nmail: {server: %[1]q, from: gw@north.example, to: [edi@north.example]}\n", g.closed), exitOK)
		list := g.must(nil, "subscriptions", "list").out
		subscriptionsWantRow(t, list, "stream", "kafka", "edi.topic")
		subscriptionsWantRow(t, list, "queue", "rabbitmq", "edi.queue")
		subscriptionsWantRow(t, list, "team", "mail", "edi@north.example")
		exported := g.must(nil, "subscriptions", "export").out
		g.must(nil, "subscriptions", "delete", "erp")
		for _, command := range []string{"show", "pause", "delete"} {
			if r := g.do("subscriptions", command, "erp"); r.code != exitFailed {
				t.Errorf("%s after delete: %+v", command, r)
			}
		}
		g.apply(t, "subscriptions", exported, exitOK)
		if again := g.must(nil, "subscriptions", "export").out; again != exported {
			t.Errorf("got\n%s\nwant\n%s", again, exported)
		}
	})

	stored := func(url string, values map[string]string) map[string]any {
		return map[string]any{"secret_values": values, "webhook": outbox.WebhookSpec{
			URL: url, Secrets: []string{"stored:signing"}, Headers: []string{"X-Key"}, Timeout: "1m", IncludeDocument: true,
		}}
	}
	const path = "/subscriptions/shop"
	t.Run("missing and invalid secrets are rejected", func(t *testing.T) {
		g.wantInvalid(t, http.MethodPut, path, stored(hook.url, map[string]string{"stored:signing": g.secret}), "webhook.headers")
		invalid := stored(hook.url, map[string]string{"stored:signing": g.secret, "header:x-key": "two\nlines"})
		g.wantInvalid(t, http.MethodPut, path, invalid, "webhook.headers")
		g.wantInvalid(t, http.MethodPost, path+"/test", invalid, "webhook.headers")
	})
	t.Run("stored secrets are used only for their own endpoint", func(t *testing.T) {
		values := map[string]string{"stored:signing": g.secret, "header:x-key": "k-1"}
		g.call(t, http.MethodPut, path, stored(hook.url, values), nil)
		g.wantTest(t, path, stored(hook.url, map[string]string{}), "")
		if header, body := hook.last(); header.Get("X-Key") != "k-1" || !strings.Contains(string(body), "connection.test") {
			t.Errorf("got %v %s", header, body)
		}
		other := subscriptionsListen(t, g.secret, http.StatusNoContent)
		g.wantInvalid(t, http.MethodPut, path, stored(other.url, map[string]string{}), "webhook.headers")
	})
	t.Run("a failed connection test reports the cause", func(t *testing.T) {
		wrong := map[string]string{"stored:signing": targets.NewWebhookSecret(), "header:x-key": "k-1"}
		g.wantTest(t, path, stored(hook.url, wrong), "bad-signature")
		rabbit := fmt.Sprintf(`{"rabbitmq":{"brokers":[%q],"exchange":"edi","user":"edi","secret":"key"}}`, g.closed)
		g.wantTest(t, path, json.RawMessage(rabbit), g.closed)
	})
}

func TestSubscriptionsReceiveServesUntilCancelled(t *testing.T) {
	t.Parallel()
	secret, file := targets.NewWebhookSecret(), filepath.Join(t.TempDir(), "secret")
	testkit.WriteFile(t, file, []byte(secret))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var out, log testkit.LogBuffer
	code := make(chan int, 1)
	args := []string{"subscriptions", "receive", file, "--listen", "127.0.0.1:0", "--answer", "202"}
	go func() { code <- Run(ctx, args, nil, &out, &log, lookup(nil)) }()
	listening, address := regexp.MustCompile(`127\.0\.0\.1:[1-9]\d*`), ""
	wait.Until(t, "the address is logged", func() bool {
		address = listening.FindString(log.String())
		return address != ""
	})

	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	sink, err := (&targets.Webhook{URL: "http://" + address, Names: []string{"key"}, Timeout: time.Minute, Now: time.Now,
		Guard: guard, Secret: func(string) (string, error) { return secret, nil }}).Open()
	if err != nil {
		t.Fatal(err)
	}
	event := &outbox.Record{Partner: "acme", ID: uuid.New(), Type: "document.created", Subject: "acme/1", Body: []byte(`{}`)}
	_, attempts, err := sink.Send(ctx, []*outbox.Record{event})
	if err != nil || len(attempts) != 1 || attempts[0].Status != http.StatusAccepted {
		t.Errorf("got %+v, %v", attempts, err)
	}
	subscriptionsWantRow(t, out.String(), "acme/1", event.ID.String())

	if r := edigw(t, "", nil, "subscriptions", "receive", file, "--listen", address); r.code != exitFailed {
		t.Errorf("second receiver on the same address: %+v", r)
	}
	cancel()
	if c := <-code; c != exitOK {
		t.Errorf("exit %d:\n%s", c, log.String())
	}
}

func TestSubscriptionsSourcesAndEventsFailWithoutGateway(t *testing.T) {
	t.Parallel()
	env := []string{"EDIGW_DATA_DIR=" + t.TempDir()}
	for _, command := range []string{
		"subscriptions show erp", "subscriptions export", "subscriptions pause erp", "subscriptions delete erp",
		"sources show in", "sources pause in", "sources delete in", "sources raw in 1", "outbound events list", "outbound events show acme 1",
	} {
		if r := edigw(t, "", env, strings.Fields(command)...); r.code != exitFailed || r.out != "" {
			t.Errorf("%s: %+v", command, r)
		}
	}
}
