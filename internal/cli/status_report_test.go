package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

func TestMessageStatusAndFailuresReflectTheJournal(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	if r := g.must(nil, "messages", "failures", "--kind", "rejection"); r.out != "" {
		t.Errorf("failures before any delivery: %s", r.out)
	}
	requireExitCode(t, exitFailed, g.do("ingest", "testdata/wrong-count.edi", "--partner", "acme"))

	const id = "unb:9520001000010:14:9520002000019:14:REF000127"
	var failures struct {
		Items []struct {
			Kind, Partner string
			MessageID     string `json:"message_id"`
			Diagnosis     api.Diagnosis
		}
	}
	g.must(&failures, "messages", "failures", "--kind", "rejection", "-o", "json")
	if len(failures.Items) != 1 {
		t.Fatalf("failures: %+v", failures)
	}
	f := failures.Items[0]
	if f.Kind != "rejection" || f.Partner != "acme" || f.MessageID != id || f.Diagnosis.Remedy == "" {
		t.Fatalf("failure: %+v", f)
	}
	for _, args := range [][]string{{"failures"}, {"status", "acme", id}, {"show", "acme", id}} {
		if r := g.must(nil, append([]string{"messages"}, args...)...); !strings.Contains(r.out, f.Diagnosis.Remedy) {
			t.Errorf("%v omits the remedy %q:\n%s", args, f.Diagnosis.Remedy, r.out)
		}
	}
	var status struct{ Receipt api.StatusItem }
	g.must(&status, "messages", "status", "acme", id, "-o", "json")
	if status.Receipt.State != "returned" {
		t.Errorf("receipt: %+v", status.Receipt)
	}
	requireExitCode(t, exitFailed, g.do("messages", "status", "acme", id, "--digest", strings.Repeat("0", 64)))

	var report struct{ Partner string }
	if g.must(&report, "partners", "baseline", "acme", "-o", "json"); report.Partner != "acme" {
		t.Errorf("habits: %+v", report)
	}
}

func TestMessageStatusListsEveryERPDelivery(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{"GET /messages/acme/m1/status": `{
		"receipt": {"state": "returned", "type": "MDN"},
		"functional_acknowledgement": {"state": "not_sent", "type": "CONTRL"},
		"erp": [{"state": "delivered", "channel": "sap"}, {"state": "retrying", "failure": "503\u001b[2J"}]}`})
	out := api.run(exitOK, "messages", "status", "acme", "m1").out
	for _, value := range []string{"returned", "MDN", "not_sent", "CONTRL", "delivered", "sap", "retrying"} {
		requireLineWith(t, out, value)
	}
	if !strings.Contains(out, "503") || strings.Contains(out, "\x1b") {
		t.Errorf("the failure is missing or contains a control character: %q", out)
	}
	api.requireWriteErrorsFail("messages", "status", "acme", "m1")
}

func TestAcknowledgementsSendQueuesOnlyUnsentOnesOldestFirst(t *testing.T) {
	t.Parallel()
	const id = "019b0000-0000-7000-8000-000000000001"
	var items []string
	for _, d := range [][3]string{ // newest first, as in the journal
		{"newer", "not_sent", "processed"},
		{"returned-first", "not_sent", "processed"},
		{"returned-last", "returned", "processed"},
		{"delivered", "delivered", "processed"},
		{"superseded", "not_sent", "superseded"},
		{"older", "not_sent", "processed"},
		{"older", "not_sent", "processed"},
		{"returned-last", "not_sent", "processed"},
		{"returned-first", "returned", "processed"},
	} {
		items = append(items, `{"partner": "acme", "message_id": "`+d[0]+`", "states": {"functional_acknowledgement": "`+
			d[1]+`", "processing": "`+d[2]+`"}}`)
	}
	api := newStubbedAPI(t, map[string]string{
		"GET /messages":               `{"items": [` + strings.Join(items, ",") + `]}`,
		"POST /acknowledgements/send": `{"event_id": "` + id + `"}`,
	})
	r := api.run(exitOK, "outbound", "acknowledgements", "send", "acme", "--after", "2020-01-02T00:00:00Z")
	want := []string{
		"GET /messages?after=2020-01-02T00%3A00%3A00Z&limit=500&partner=acme",
		`POST /acknowledgements/send {"partner":"acme","message_id":"older"}`,
		`POST /acknowledgements/send {"partner":"acme","message_id":"newer"}`,
	}
	if got := api.takeRequests(); !slices.Equal(got, want) || r.out != id+" older\n"+id+" newer\n" {
		t.Errorf("requests %q, output %q", got, r.out)
	}

	api.run(exitUsage, "outbound", "acknowledgements", "send", "acme")
	api.run(exitUsage, "outbound", "acknowledgements", "send", "acme", "m1", "--after", "2020-01-02T00:00:00Z")
	api.run(exitOK, "outbound", "acknowledgements", "send", "acme", "m1", "--digest", "ab")
	want = []string{`POST /acknowledgements/send {"partner":"acme","message_id":"m1","payload_sha256":"ab"}`}
	if got := api.takeRequests(); !slices.Equal(got, want) {
		t.Errorf("requests %q", got)
	}
	api.requireWriteErrorsFail("outbound", "acknowledgements", "send", "acme", "m1")
}

func TestMessageShowListsPendingRetries(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{"GET /messages/acme/m1": `{
		"partner": "acme", "message_id": "m1", "kind": "transport", "carried": [{"partner": "acme", "message_id": "i1"}],
		"variants": [{"payload_sha256": "c0ffee", "pending": {"since": "2020-01-01T00:00:00Z",
			"next_try": "2020-01-02T00:00:00Z", "running": true, "failures": 2, "passing": 3, "failure": "timeout"}}],
		"receptions": [{"outcome": "received", "next_try": "2020-01-03T00:00:00Z", "payload_sha256": "c0ffee"},
			{"verdict": "refused", "transport_id": "t1", "delivery_id": "019b0000-0000-7000-8000-0000000000d1"}, {"verdict": "first", "transport_id": "t2"}]}`})
	out := api.run(exitOK, "messages", "show", "acme", "m1").out
	requireLineWith(t, out, "acme", "i1")
	requireLineWith(t, out, "c0ffee", "2020-01-01", "2020-01-02", "2", "3", "timeout")
	requireLineWith(t, out, "received", "2020-01-03", "sha256:c0ffee")
	requireLineWith(t, out, "refused", "t1", "019b0000-0000-7000-8000-0000000000d1")
	requireLineWith(t, out, "first", "t2")
}

func TestReportingCommandsFailWithoutAGatewayOrOnAnAPIError(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, nil)
	noGateway := []string{"EDIGW_DATA_DIR=" + t.TempDir()}
	for _, command := range []string{
		"messages failures", "messages status acme m1", "messages show acme m1", "messages raw acme m1",
		"outbound acknowledgements send acme m1", "outbound acknowledgements send acme --after 2020-01-02T00:00:00Z",
		"partners baseline acme", "partners export", "partners diff -f testdata/partners.yaml",
		"partners set acme name=A", "partners restore acme 1", "messages gaps dismiss acme g1 --reason test",
		"retention status", "retention runs r1", "retention preview", "retention purge", "retention resume",
		"retention inventory acme",
	} {
		for _, env := range [][]string{noGateway, api.env} {
			if r := edigw(t, "", env, strings.Fields(command)...); r.code != exitFailed || r.out != "" || r.stderr == "" {
				t.Errorf("%s with %v: %+v", command, env, r)
			}
		}
		if got := api.takeRequests(); len(got) != 1 {
			t.Errorf("%s: requests %q, want one", command, got)
		}
	}
}
