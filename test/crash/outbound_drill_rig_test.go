//go:build integration && linux

package crash_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/wait"
)

// sendingDrill is an ERP that submits documents to two gateways, which send them to a third. Its ledger holds only the
// API's responses, and is compared with the receiver's database.
type sendingDrill struct {
	*drillNetwork
	t *testing.T

	mu     sync.Mutex
	ledger map[int]drillAnswer // the first answer for each document
	done   atomic.Int64        // submissions that have been answered
	claims atomic.Int64        // statuses that were checked while faults were injected
}

// drillAnswer is an outbound message as the API describes it.
type drillAnswer struct {
	ID        string `json:"outbound_id"`
	Number    string `json:"number"`
	Status    string `json:"status"`
	Reference string `json:"control_reference"`
	SHA256    string `json:"sha256"`
	Sending   bool   `json:"sending"`
}

const drillMessages = "/outbound/messages"

// drillDocument returns the partner, number and text of document n. Each partner gets both syntaxes.
func drillDocument(n int) (partner, number, text string) {
	partner, number = []string{"by-as2", "by-http", "in-order"}[n%3], fmt.Sprint("D-", n)
	if n/3%2 == 0 {
		return partner, number, fmt.Sprintf("UNH+1+INVOIC:D:96A:UN:EAN008'BGM+380+%s+9'DTM+137:20261127:102'NAD+SU+9520002000019::9'"+
			"NAD+BY+9520001000010::9'CUX+2:EUR:4'LIN+1++9520000001018:EN'QTY+47:%d:PCE'MOA+203:%[2]d.00'PRI+AAA:1.00'UNS+S'"+
			"MOA+79:%[2]d.00'MOA+77:%[2]d.00'UNT+14+1'", number, n+1)
	}
	return partner, number, fmt.Sprintf("ST*810*0001~BIG*20261127*%s~CUR*SE*USD~N1*SE*North*92*1~IT1*1*%d*EA*1.00**VN*RC-1~TDS*%[2]d00~CTT*1~SE*8*0001~", number, n+1)
}

// await waits until poll reports success, for as long as its count keeps changing.
func (d *sendingDrill) await(what string, poll func() (progress int64, ok bool)) {
	d.t.Helper()
	done := false
	defer func() {
		if done {
			return
		}
		var open string
		err := d.senders.pool.QueryRow(context.Background(), `
			select coalesce(string_agg(partner_id || ' ' || status || ' ' || progress::text, e'\n'), '')
			from (select * from outbound_message where finished_at is null order by 2 limit 5) m`).Scan(&open)
		d.t.Logf("unfinished messages (%v):\n%s", err, open)
	}()
	wait.Progress(d.t, what, func() (string, bool) {
		n, ok := poll()
		if !ok && d.t.Failed() {
			d.t.Fatalf("gave up at %d while waiting until %s", n, what)
		}
		return fmt.Sprint(n), ok
	})
	done = true
}

func (d *sendingDrill) call(ctx context.Context, method, path, key, body string, into any) (status int, text []byte, err error) {
	r, err := http.NewRequestWithContext(ctx, method, d.senders.any().operations+"/api/v1"+path, strings.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	r.Header.Set("Authorization", "Bearer "+d.token)
	r.Header.Set("Content-Type", "application/json") // a submission ignores it
	if key != "" {
		r.Header.Set("Idempotency-Key", key)
	}
	response, err := (&http.Client{Timeout: wait.Stall}).Do(r)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	if text, err = io.ReadAll(response.Body); err == nil && response.StatusCode < 300 {
		err = json.Unmarshal(text, into)
	}
	return response.StatusCode, text, err
}

// submit repeats a submission until it is answered, as an ERP does. Every answer for a document must be the same.
func (d *sendingDrill) submit(ctx context.Context, n int) {
	partner, number, text := drillDocument(n)
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		var a drillAnswer
		status, body, err := d.call(ctx, http.MethodPost, drillMessages+"?partner="+partner, "erp/"+number, text, &a)
		if err != nil || status == http.StatusServiceUnavailable {
			continue
		}
		d.mu.Lock()
		first, known := d.ledger[n]
		if partner == "by-as2" { // the interchange may grow, and is named after its first document
			a.Number, a.SHA256 = number, ""
		}
		if a.Status, a.Sending = "", false; status >= 300 || a.Reference == "" || known && first != a {
			d.t.Errorf("document %s: status %d, %s; the first answer was %+v", number, status, body, first)
		}
		d.ledger[n] = a
		d.mu.Unlock()
		d.done.Add(1)
		return
	}
}

// shortenRetryDelays keeps the backoff, which grows to minutes, from dominating the drill.
func (d *sendingDrill) shortenRetryDelays(ctx context.Context) {
	for _, s := range []*drillSide{d.senders, d.receiver} {
		_, _ = s.pool.Exec(ctx, `update effect set due_at = now() where state in (1, 2) and attempts > 0 and lease_id is null and due_at > now()`) // it may be down
		_, _ = s.pool.Exec(ctx, `update effect_pause set due_at = now()`)
	}
}

// compare checks the receiver against the ledger: each document once, with the promised bytes and control number, and
// each sequence of control numbers complete. For the partner with strict order, they must also arrive in order. It
// returns the number of interchanges.
func (d *sendingDrill) compare(documents int) (interchanges int) {
	t := d.t
	type posted struct{ Partner, Key, Number, State, SHA256 string }
	rows, err := d.receiver.pool.Query(t.Context(), `
		select d.partner_id, d.message_id, d.number, d.state, encode(i.payload_sha256, 'hex')
		from document d join inbox i using (partner_id, message_id) where d.class = 'invoice' order by d.document_id`)
	if err != nil {
		t.Fatal(err)
	}
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[posted])
	if err != nil {
		t.Fatal(err)
	}
	seen, last, references := map[int]bool{}, map[string]int{}, map[string]map[string]bool{}
	for _, p := range list {
		n, _ := strconv.Atoi(strings.TrimPrefix(p.Number, "D-")) // the ledger's number is compared below
		at := strings.LastIndex(p.Key, ":")
		series, reference := p.Key[:at], p.Key[at+1:]
		promised := d.ledger[n]
		if promised.SHA256 == "" {
			const final = `select description->>'sha256' from outbound_message where outbound_id = $1`
			if err := d.senders.pool.QueryRow(t.Context(), final, promised.ID).Scan(&promised.SHA256); err != nil {
				t.Error(err)
			}
		}
		if seen[n] || p.State != "live" || promised.Number != p.Number || promised.Reference != reference || promised.SHA256 != p.SHA256 {
			t.Errorf("the receiver has %+v (seen before: %v); the API returned %+v", p, seen[n], promised)
		}
		number, err := strconv.Atoi(reference)
		if partner, _, _ := drillDocument(n); err != nil || partner == "in-order" && number != last[series]+1 {
			t.Errorf("in %s, %s follows %d", series, reference, last[series])
		}
		if references[series] == nil {
			references[series] = map[string]bool{}
		}
		seen[n], last[series], references[series][reference] = true, max(last[series], number), true
	}
	for series, used := range references {
		if interchanges += len(used); len(used) != last[series] {
			t.Errorf("%s has %d control numbers up to %d", series, len(used), last[series])
		}
	}
	if len(seen) != documents || len(d.ledger) != documents || len(last) != 6 {
		t.Errorf("the receiver has %d documents in %d series and the ledger %d, want %d in 6", len(seen), len(last), len(d.ledger), documents)
	}
	for side, sql := range map[*drillSide]string{
		d.receiver: `select count(*) from drift_alert`,
		d.senders: `select count(*) - ` + strconv.Itoa(documents) + ` + (select count(*) from document where class = 'invoice')
			from outbox where type = 'outbound.queued'`,
	} {
		var n int
		if err := side.pool.QueryRow(t.Context(), sql).Scan(&n); err != nil || n != 0 {
			t.Errorf("%s gives %d, %v", sql, n, err)
		}
	}
	return interchanges
}
