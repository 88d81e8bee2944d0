//go:build integration && linux

package browser_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// operationsTour goes from an empty gateway through a bad morning, and clears it up.
func operationsTour(t *testing.T) {
	far, secrets := newFarEnd(t), t.TempDir()
	check(t, os.WriteFile(filepath.Join(secrets, "erp"), []byte("whsec_"+base64.StdEncoding.EncodeToString([]byte(rand.Text()+rand.Text()))), 0o600))
	env := []string{"EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRETS_DIR=" + secrets}
	s := newSite(t, append(env, "EDIGW_FAULT_HANDLER=RE-9*")...)
	b := s.signedIn("ada", "admin")
	b.open("/")
	b.sees("First steps", "Nothing needs your attention")
	b.look("overview-empty")
	b.open("/reports/prevented")
	b.look("prevented-empty")
	for _, list := range []string{"deadletters", "acknowledgements", "gaps", "outbox"} {
		b.open("/" + list)
		b.look(list + "-empty")
	}
	b.open("/")

	badMorning(s, far)
	for _, text := range []string{"Open the queue (", "Dead letter 2"} {
		b.awaits(text) // the page is not loaded again
	}
	b.lacks("First steps")
	b.follow("#failures")
	b.open("/deadletters")
	b.pressOn("jxjxr")
	b.sees("2 messages still fail")

	dayBefore(s)
	s.start(env...) // with the handler mended
	b.open("/")
	b.awaits("Not verified")
	b.look("overview")
	b.open("/acknowledgements?state=undelivered")
	resendsAcknowledgement(b, far)
	replaysDeadLetters(b)
	steersOutbox(b, far)

	b.open("/gaps")
	b.sees("between 4710 and 4713")
	b.look("gaps")
	b.errand("tbody", "The partner cancelled both")
	b.sees("No gaps")
	b.submit(".filters", "state", "closed")
	b.sees("ada: The partner cancelled both")

	showsReport(b)

	b.open("/settings")
	b.sees("allow_targets 127.0.0.1 $EDIGW_ALLOW_TARGETS", "database_url Secret, not shown", "log_format json Command line")
	b.look("settings")
	if _, told := s.request("GET", s.console+"/api/v1/settings", s.admin, ""); !strings.Contains(told, "(not shown)") || strings.Contains(told, strings.Split(s.database, "?")[0]) {
		t.Errorf("the database's address is a secret: %s", told)
	}
}

// showsReport resends the first invoice and refuses its change, and follows the overview's figures to the report.
func showsReport(b *browser) {
	s := b.site
	s.send("muster-kaffee", sample(s.t, "invoice.edi", "4715", "20931"), http.StatusCreated)
	s.send("muster-kaffee", sample(s.t, "invoice.edi", "4715", "20931"), http.StatusOK)
	var alert string
	check(s.t, s.pool.QueryRow(s.t.Context(), `select alert_id::text from drift_alert`).Scan(&alert))
	s.api("POST", "/drift/"+alert+"/decide", `{"decision": "keep_original", "reason": "wrong_content"}`, nil)
	b.open("/")
	b.awaits("Duplicate invoices 1")
	b.awaits("Refused changes 1")
	b.follow("#period-24h")
	b.look("overview-day")
	b.follow("#open-report")
	b.sees("536.60", "+100.00", "Resent in another interchange", "Increase refused")
	b.look("prevented")
	b.submit(".report-filters form", "currency", "EUR")
	b.follow("#prevented-invoices .lead a")
	if !strings.HasPrefix(b.at(), "/documents/") {
		s.t.Errorf("the invoice leads to %s", b.at())
	}
}

func replaysDeadLetters(b *browser) {
	posted := func(want int) {
		b.t.Helper()
		if n := b.site.count(`select count(*) from document where number like 'RE-9%'`); n != want {
			b.t.Fatalf("%d documents of dead letters, want %d", n, want)
		}
	}
	b.open("/deadletters")
	b.follow("[value=replay]")
	b.sees("Select between 1 and 100", "The gateway failed while mapping the message")
	b.look("deadletters")
	b.pressOn("jxr")
	b.sees("dry run", "Would be posted: 1")
	b.look("deadletters-dry-run")
	posted(0)
	b.submit("#confirm")
	b.sees("1 document was posted")
	posted(1)

	b.open("/deadletters")
	b.click("[name=letter]")
	b.click("main summary")
	b.fill("#letters", "note", "Booked by hand")
	b.follow("[value=discard]")
	b.sees("Choose a reason for discarding")
	b.fill("#letters", "reason", "other") // the selection and the note are still there
	b.follow("[value=discard]")
	b.submit("#confirm")
	b.sees("Discarded: 1")
	b.follow("main .button")
	b.sees("No dead letters")
	posted(1)
}

func resendsAcknowledgement(b *browser, far *farEnd) {
	b.sees("Given up")
	b.errand("tbody", " ")
	b.sees("Enter a reason")
	b.look("acknowledgements")
	b.submit("details[open] form", "why", "Their firewall is open again")
	b.sees("queued to be sent again")
	wait.Until(b.t, "the acknowledgement comes again", func() bool { return len(far.took("/acknowledgements")) == 2 })
	if got := far.took("/acknowledgements"); got[0] != got[1] || b.at() != "/acknowledgements?state=undelivered" {
		b.t.Errorf("at %s, with %q", b.at(), got)
	}
}

func steersOutbox(b *browser, far *farEnd) {
	givenUp(b.site)
	b.open("/outbox")
	b.errand("#sending", "The ERP is being restored")
	b.sees("Outbound delivery paused", "ada: The ERP is being restored")
	b.look("outbox")
	b.errand("tbody details:last-child", "They confirmed it by phone")
	b.sees("Marked as delivered", "There are no outbound tasks in this state")
	b.errand("#sending", "The ERP is back")
	b.lacks("Outbound delivery paused")

	b.follow("#subscriptions a")
	b.follow("a[href^='/outbox/subscriptions/']")
	b.errand("#whole", "Their mapping is being fixed")
	b.sees("ada: Their mapping is being fixed")
	b.look("subscription")
	b.submit("#whole form")
	b.submit("#aside form")
	wait.Until(b.t, "the event that was set aside comes again", func() bool { return len(far.took("/events")) == 2 })
}

// errand unfolds the first small form within an element, and sends it with a reason.
func (b *browser) errand(within, why string) {
	b.t.Helper()
	b.click(within + " summary")
	b.submit("details.errand[open] form", "why", why)
}

// farEnd takes what the gateway sends, but for the first event.
type farEnd struct {
	url    string
	mu     sync.Mutex
	bodies map[string][]string
}

func newFarEnd(t *testing.T) *farEnd {
	f := &farEnd{bodies: map[string][]string{}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // one that is cut off differs
		f.mu.Lock()
		defer f.mu.Unlock()
		if r.URL.Path == "/events" && f.bodies["/events"] == nil {
			http.Error(w, "<b>unknown supplier</b>", http.StatusUnprocessableEntity)
		}
		f.bodies[r.URL.Path] = append(f.bodies[r.URL.Path], string(body))
	}))
	t.Cleanup(server.Close)
	f.url = server.URL
	return f
}

func (f *farEnd) took(path string) []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.bodies[path]
}

// badMorning leaves something of every kind for people. What takes days to come about is
// written into the database.
func badMorning(s *site, far *farEnd) {
	t := s.t
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	check(t, err)
	ending := &x509.Certificate{NotBefore: time.Now().AddDate(-1, 0, 0), NotAfter: time.Now().AddDate(0, 0, 12), KeyUsage: x509.KeyUsageDigitalSignature}
	ending.Subject.CommonName = "cedar-mill.example"
	der, err := x509.CreateCertificate(rand.Reader, ending, ending, key.Public(), key)
	check(t, err)
	s.apply(read(t, "../../internal/cli/demo/samples/partners.yaml") + fmt.Sprintf(`acknowledge_by: webhook
acknowledge_url: %s/acknowledgements
certificates: [{label: signing, certificate: %s, purposes: [as2_sign]}]
`, far.url, base64.StdEncoding.EncodeToString(der)))
	s.api("PUT", "/subscriptions/accounts-payable-shared-service-centre",
		fmt.Sprintf(`{"types": ["drift.opened"], "from": "beginning", "refusals": 1, "webhook": {"url": "%s/events", "secrets": ["erp"]}}`, far.url), nil)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4710", "20931"), http.StatusCreated)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4710", "20931", "2536.60", "2636.60"), http.StatusUnprocessableEntity)
	s.send("muster-kaffee", sample(t, "invoice.edi", "4713", "90001"), http.StatusAccepted)
	s.send("muster-kaffee", sample(t, "invoice.edi", "<b>4714 &", "90002"), http.StatusAccepted)
	s.send("cedar-mill", sample(t, "despatch.x12", "000000815", "815"), http.StatusCreated)
	givenUp(s)
	_, err = s.pool.Exec(t.Context(), `
		insert into sequence_gap (partner_id, gap_id, series, test, numbers, missing, width, before, after, since, opened_at)
		values ('papierwerk', gen_random_uuid(), 'unb:9520001000027:14:9520002000019:14:#', false, '{4711,4712}', '{4711,4712}', 4, '4710', '4713', now(), now());
		insert into habit (partner_id, delivery_id, seq, evidence, expected_by, silent_since)
		values ('papierwerk', gen_random_uuid(), 0, '{}', now() - interval '3 hours', now())
		on conflict (partner_id) do update set expected_by = excluded.expected_by, silent_since = excluded.silent_since`)
	check(t, err)
}

// givenUp makes the one acknowledgement, once it is sent, one that was tried for two days.
func givenUp(s *site) {
	wait.Until(s.t, "the acknowledgement is sent", func() bool {
		return s.count(`
			with e as (update effect set state = 4, attempts = 60, failure = '504 Gateway Timeout' where state = 3 returning 1)
			select count(*) from e`) == 1
	})
}

// dayBefore fills the journal for the chart.
func dayBefore(s *site) {
	_, err := s.pool.Exec(s.t.Context(), `
		insert into delivery (partner_id, delivery_id, seq, purge_month, received_at, transport, verdict, outcome)
		select 'muster-kaffee', (lpad(to_hex((extract(epoch from at) * 1000)::bigint), 12, '0') || left(md5(n::text), 20))::uuid, 0, '9999-01-01', at, 'http',
			case when h = 9 and n < 9 then 'refused' when n % 12 = 0 then 'duplicate' else 'first' end,
			case when h = 4 and n < 12 then 'rejected' when h % 5 = 1 and n < 5 then 'quarantined' else 'accepted' end
		from generate_series(1, 23) as h, generate_series(1, (42 + 34 * sin(h / 3.5))::int) as n, lateral (select now() - h * interval '1 hour' as at) as t;
		delete from report_cursor`) // the gateway counts the history again
	check(s.t, err)
}
