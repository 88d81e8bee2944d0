//go:build integration

package server

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/api/queue"
)

const boltToken = "edigw-token-of-the-partner-bolt-0123456789"

// month is a gateway whose operators get an email about every problem. Besides acme, it has the HTTP partner bolt, and cove,
// which is retired: it is paused, and its token is revoked.
type month struct {
	*renewal
	queue    *queue.Queue
	emails   atomic.Int64 // connections to the mail server
	invoices int          // that were sent
}

func newMonth(t *testing.T, transport string) *month {
	m := &month{renewal: newRenewal(t, transport)}
	m.signWith("old")
	m.configureBolt("")
	m.ours().apply(`{kind: Partner, id: cove, organisation: north, identifiers: [{qualifier: ZZ, id: COVE}], state: paused,
  as2: {names: [COVE]}, certificates: [` + strings.ReplaceAll(m.certificate("other", ""), "as4_", "as2_") + `]}`)
	mail, err := net.Listen("tcp", "127.0.0.1:0")
	m.check(err)
	t.Cleanup(func() { _ = mail.Close() }) // nothing depends on it
	go func() {
		for conn, err := mail.Accept(); err == nil; conn, err = mail.Accept() {
			m.emails.Add(1)
			_ = conn.Close() // it is counted
		}
	}()
	m.call("PUT", "/subscriptions/operators", "application/json", fmt.Sprintf(`{"types": ["problem.*"],
		"mail": {"server": %q, "tls": "none", "from": "edigw@north.example", "to": ["edi@north.example"], "every": "1s"}}`, mail.Addr()))
	m.queue = queue.New((*backend.Services)(m.servers[0].newAPI(nil)))
	return m
}

func (m *month) configureBolt(settings string) {
	m.ours().apply(fmt.Sprintf(`{kind: Partner, id: bolt, organisation: north, identifiers: [{qualifier: "14", id: "9520001000027"}], %s
  acknowledge_by: none, http: {tokens: [{label: first, sha256: "%x"}]}}`, settings, sha256.Sum256([]byte(boltToken))))
}

// invoice returns a new invoice of a sender, with padding. All have the same length.
func (m *month) invoice(sender string, padding int) string {
	m.invoices++
	n := fmt.Sprint(1000 + m.invoices)
	text := trade{reference: 7, number: "RE-" + n, pieces: 100 + m.invoices}.text()
	return strings.NewReplacer("+7'", "+"+n+"'", acmeGLN, sender).Replace(text) + strings.Repeat("\n", padding)
}

func (m *month) boltInvoice(padding int) string { return m.invoice("9520001000027", padding) }

// sendRaw sends a request without its last bytes, and returns the final response. With Expect, it sends the body only on request.
func sendRaw(request *http.Request, omitted int) (*http.Response, error) {
	var text bytes.Buffer
	if err := request.Write(&text); err != nil {
		return nil, err
	}
	conn, err := net.Dial("tcp", request.URL.Host)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	sent := text.Bytes()[:text.Len()-omitted]
	var withheld []byte
	if request.Header.Get("Expect") != "" {
		end := bytes.Index(sent, []byte("\r\n\r\n")) + 4
		withheld = sent[end:]
		sent = sent[:end]
	}
	if _, err := conn.Write(sent); err != nil {
		return nil, err
	}
	if omitted > 0 {
		if err := conn.(*net.TCPConn).CloseWrite(); err != nil {
			return nil, err
		}
	}
	responses := bufio.NewReader(conn)
	response, err := http.ReadResponse(responses, request)
	if err == nil && response.StatusCode == http.StatusContinue {
		if _, err := conn.Write(withheld); err != nil {
			return nil, err
		}
		response, err = http.ReadResponse(responses, request)
	}
	if err != nil {
		return nil, err
	}
	body, err := io.ReadAll(response.Body)
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, err
}

// attempt is a request to the ingress. Its header has pairs of a name and a value.
type attempt struct {
	path, body string
	header     []string
	chunked    bool
	omitted    int
}

func toBolt(body string, header ...string) attempt {
	return attempt{path: "/in/bolt", body: body, header: header}
}

func (a attempt) withToken() attempt {
	a.header = append(slices.Clip(a.header), "Authorization", "Bearer "+boltToken)
	return a
}

func (a attempt) brokenBefore(lastBytes int) attempt {
	a.omitted = lastBytes
	return a
}

func (a attempt) inChunks() attempt {
	a.chunked = true
	return a
}

// try sends a request, which must get a status. After a refusal the gateway looks for problems, as it might at any moment.
func (m *month) try(a attempt, status int) {
	m.t.Helper()
	var body io.Reader = strings.NewReader(a.body)
	if a.chunked {
		body = io.MultiReader(body)
	}
	request, err := http.NewRequestWithContext(m.t.Context(), "POST", m.ours().Access.Ingress+a.path, body)
	m.check(err)
	for pair := range slices.Chunk(a.header, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	response, err := sendRaw(request, a.omitted)
	m.check(err)
	if response.StatusCode != status {
		m.t.Fatalf("%s %q: status %d, want %d", a.path, a.header, response.StatusCode, status)
	}
	if status >= http.StatusBadRequest {
		m.notify()
	}
}

// notify waits until the gateway has recorded every request, and lets it report its problems.
func (m *month) notify() {
	m.t.Helper()
	m.await(`select true`, "true")
	m.check(m.queue.Notify(m.t.Context()))
}

// pass lets an interval pass for the refusals, and returns the rows of the queue.
func (m *month) pass(interval string) []api.QueueItem {
	m.notify()
	m.exec(fmt.Sprintf(`update refusal set first_at = first_at - interval '%[1]s', last_at = last_at - interval '%[1]s';
		update partner_revision set applied_at = applied_at - interval '%[1]s';
		update missing_cursor set started_at = started_at - interval '%[1]s'`, interval))
	m.notify()
	var q api.Queue
	m.check(json.Unmarshal(m.call("GET", "/queue?causes=grouped", "", ""), &q))
	return q.Items
}

// live spreads the patterns over 30 days, each with a normal delivery, and checks that the operators hear nothing.
func (m *month) live(deliver func(), patterns map[string]func()) {
	names := slices.Sorted(maps.Keys(patterns))
	for day := range 30 {
		deliver()
		name := names[day%len(names)]
		patterns[name]()
		if rows := m.pass("1 day"); len(rows) > 0 {
			m.t.Fatalf("%s has left a row: %s", name, rows[0].Summary)
		}
		if events := m.one(`select string_agg(body::text, ' ') from outbox where type like 'problem.%'`); events != "" {
			m.t.Fatalf("%s was reported: %s", name, events)
		}
	}
	m.wantInvoices(m.invoices)
	if n := m.emails.Load(); n > 0 {
		m.t.Errorf("%d emails were sent", n)
	}
	for _, partner := range []string{"acme", "bolt", "cove"} {
		var p api.PartnerDetail
		if m.check(json.Unmarshal(m.call("GET", "/partners/"+partner+"?with=health", "", ""), &p)); p.Health.Failing {
			m.t.Errorf("%s is failing: %+v", partner, p.Health)
		}
	}
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write([]byte(text)) // a buffer never fails
	_ = w.Close()
	return b.String()
}

// useUpBoltsRate sets a rate limit, and makes the deliveries that it allows. Applying the partner's settings again removes the limit.
func (m *month) useUpBoltsRate() {
	m.configureBolt("rate: 1/h,")
	m.try(toBolt(m.boltInvoice(0)).withToken(), http.StatusCreated)
}

func TestAQuietMonthOverHTTPLeavesNoRowAndSendsNoEmail(t *testing.T) {
	m := newMonth(t, "as2")
	const large = 84_000
	duplicates := 0
	challenged := func(a attempt, status int, firstHeader ...string) {
		first := a
		first.header = append(firstHeader, a.header...)
		m.try(first, http.StatusUnauthorized)
		m.try(a.withToken(), status)
		if status == http.StatusOK { // a duplicate is journalled after its response, which must happen before the day passes
			duplicates++
			m.await(`select count(*) from delivery where verdict = 'duplicate'`, fmt.Sprint(duplicates))
		}
	}
	broken := func(a attempt, lastBytes int) {
		m.try(a.withToken().brokenBefore(lastBytes), http.StatusBadRequest)
		a.header = slices.Concat(a.header, []string{"Idempotency-Key", fmt.Sprint("again-", m.invoices)})
		m.try(a.withToken(), http.StatusCreated)
	}
	m.live(func() { m.try(toBolt(m.boltInvoice(0)).withToken(), http.StatusCreated) }, map[string]func(){
		"a challenge":                     func() { challenged(toBolt(m.boltInvoice(0)), http.StatusCreated) },
		"a challenge of a large body":     func() { challenged(toBolt(m.boltInvoice(large)), http.StatusCreated) },
		"a challenge of chunks":           func() { challenged(toBolt(m.boltInvoice(large)).inChunks(), http.StatusCreated) },
		"a challenge of two interchanges": func() { challenged(toBolt(m.boltInvoice(0)+m.boltInvoice(0)), http.StatusCreated) },
		"a challenge of gzip": func() {
			challenged(toBolt(gzipped(m.boltInvoice(large)), "Content-Encoding", "gzip"), http.StatusCreated)
		},
		"a challenge before 100 Continue": func() {
			challenged(toBolt(m.boltInvoice(0)), http.StatusCreated, "Expect", "100-continue")
		},
		"a challenge of chunks before 100 Continue": func() {
			challenged(toBolt(m.boltInvoice(0), "Expect", "100-continue").inChunks(), http.StatusCreated)
		},
		"a challenge of gzip before 100 Continue": func() {
			challenged(toBolt(gzipped(m.boltInvoice(0)), "Content-Encoding", "gzip", "Expect", "100-continue"), http.StatusCreated)
		},
		"a challenge of a large duplicate": func() {
			a := toBolt(m.boltInvoice(large))
			m.try(a.withToken(), http.StatusCreated)
			challenged(a, http.StatusOK)
		},
		"a challenge of a duplicate in chunks": func() {
			a := toBolt(m.boltInvoice(large)).inChunks()
			m.try(a.withToken(), http.StatusCreated)
			challenged(a, http.StatusOK)
		},
		"a broken upload":              func() { broken(toBolt(m.boltInvoice(0)), 100) },
		"a broken large upload":        func() { broken(toBolt(m.boltInvoice(large)), large/2+1000) },
		"a broken upload with an ID":   func() { broken(toBolt(m.boltInvoice(large), "Idempotency-Key", fmt.Sprint(m.invoices)), 100) },
		"a broken upload in chunks":    func() { broken(toBolt(m.boltInvoice(large)).inChunks(), 100) },
		"a monitor with the token":     func() { m.try(toBolt("").withToken(), http.StatusBadRequest) },
		"a monitor that sends a blank": func() { m.try(toBolt("\r\n").withToken(), http.StatusBadRequest) },
		"a monitor without the token":  func() { m.try(toBolt("", "Idempotency-Key", "probe"), http.StatusUnauthorized) },
		"a monitor with an old token":  func() { m.try(toBolt(" ", "Authorization", "Bearer old").inChunks(), http.StatusUnauthorized) },
		"the retired partner's program": func() {
			m.try(attempt{path: "/in/cove", body: fmt.Sprint("UNB+", m.invoices)}, http.StatusUnauthorized)
		},
		"an old token on a retry": func() {
			a := toBolt(m.boltInvoice(0))
			m.try(a.withToken(), http.StatusCreated)
			m.try(toBolt(a.body, "Authorization", "Bearer old"), http.StatusUnauthorized)
		},
		"a rate limit": func() {
			m.useUpBoltsRate()
			a := toBolt(m.boltInvoice(large)).withToken()
			m.try(a, http.StatusServiceUnavailable)
			unread := m.boltInvoice(2 * large)
			m.try(toBolt(unread, "Expect", "100-continue").withToken(), http.StatusServiceUnavailable)
			m.configureBolt("")
			m.try(a, http.StatusCreated)
			m.try(toBolt(unread).withToken(), http.StatusCreated)
		},
	})

	// The same patterns without their repeat are rows, whatever else arrives.
	m.try(toBolt(m.boltInvoice(large)), http.StatusUnauthorized)
	m.try(toBolt(m.boltInvoice(large)).withToken().brokenBefore(100), http.StatusBadRequest)
	m.try(toBolt(m.boltInvoice(large)).withToken(), http.StatusCreated)
	for range 2 {
		m.try(toBolt(m.boltInvoice(0), "Expect", "100-continue"), http.StatusUnauthorized)
	}
	m.try(toBolt(m.boltInvoice(0)).withToken(), http.StatusCreated) // it has their length, but repeats neither
	missing := 0
	for _, row := range m.pass("2 minutes") {
		missing += row.Problem.Count
	}
	if m.want(`select count(*) from outbox where type = 'problem.opened'`, 2); missing != 4 {
		t.Errorf("the rows count %d messages, want 4", missing)
	}
}

func TestADeliveryDoesNotEndARefusalOfWhichNothingWasRead(t *testing.T) {
	m := newMonth(t, "as2")
	m.try(toBolt(m.boltInvoice(0), "Expect", "100-continue").inChunks(), http.StatusUnauthorized)
	m.try(toBolt(m.boltInvoice(0)).withToken(), http.StatusCreated)
	otherProgram := toBolt(m.boltInvoice(0), "Expect", "100-continue", "User-Agent", "other")
	m.try(otherProgram.inChunks().withToken(), http.StatusCreated)
	if rows := m.pass("2 minutes"); len(rows) != 1 || rows[0].Problem.Count != 1 {
		t.Errorf("the rows are %+v", rows)
	}
}

func TestAnotherDocumentOfEqualLengthDoesNotEndADelay(t *testing.T) {
	m := newMonth(t, "as2")
	m.useUpBoltsRate()
	delayed := toBolt(m.boltInvoice(0), "Expect", "100-continue").withToken()
	m.try(delayed, http.StatusServiceUnavailable)
	m.configureBolt("")
	m.try(toBolt(m.boltInvoice(0), "Expect", "100-continue").withToken(), http.StatusCreated)
	if rows := m.pass("2 minutes"); len(rows) != 1 || rows[0].Problem.Count != 1 {
		t.Errorf("the rows are %+v", rows)
	}
	m.try(delayed, http.StatusCreated)
	if rows := m.pass("2 minutes"); len(rows) != 0 {
		t.Errorf("after the resend, the rows are %+v", rows)
	}
}
