//go:build integration && linux

package crash_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/wait"
)

var drillSubmissions = flag.Int("submissions", 400, "number of submissions in TestSendingDrill")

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

// TestSendingDrill is `make drill-send`. A fifth of the submissions repeat an earlier one. A restore follows
// the other faults.
func TestSendingDrill(t *testing.T) {
	t.Parallel()
	total := *drillSubmissions
	documents := total - total/5
	d := &sendingDrill{drillNetwork: newDrillNetwork(t), t: t, ledger: map[int]drillAnswer{}}

	random := rand.New(rand.NewPCG(40, 1))
	work := make(chan int, total)
	for i, next := 0, 0; i < total; i++ {
		if i%5 == 4 { // mostly a recent one, which may still be in progress
			work <- max(0, next-1-random.IntN([]int{4, next}[random.IntN(2)]))
		} else {
			work <- next
			next++
		}
	}
	close(work)

	// The ERP stays a little ahead of the receiver, so that the faults hit submission and sending alike.
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	var received, allowed atomic.Int64
	for range 8 {
		running.Go(func() {
			for n := range work {
				for int64(n) > min(received.Load()+200, allowed.Load()) && ctx.Err() == nil {
					time.Sleep(5 * time.Millisecond)
				}
				d.submit(ctx, n)
			}
		})
	}
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			d.shortenRetryDelays(ctx)
			d.checkClaims(ctx)
			var n int64
			if d.receiver.pool.QueryRow(ctx, `select count(*) from document where class = 'invoice'`).Scan(&n) == nil {
				received.Store(n)
			}
		}
	})

	faults := d.faults(t)
	rounds := max(1, documents/(len(faults)*250))
	for i := range rounds * len(faults) {
		mark := int64(documents * (i + 1) / (rounds*len(faults) + 1))
		allowed.Store(mark + int64(documents/(rounds*len(faults)+1)))
		d.await("the next fault is due", func() (int64, bool) { return received.Load(), received.Load() >= mark-10 })
		faults[i%len(faults)](random)
	}
	allowed.Store(int64(documents))
	d.await("every submission is answered", func() (int64, bool) { return d.done.Load(), d.done.Load() == int64(total) })
	d.await("every message is finished", func() (n int64, all bool) {
		err := d.senders.pool.QueryRow(ctx, `
			select coalesce(sum((description->'document_count')::int), 0) from outbound_message
			where status = case partner_id when 'by-as2' then 'accepted' else 'delivered' end`).Scan(&n)
		return n, err == nil && n == int64(documents)
	})
	stop()
	running.Wait()

	interchanges := d.compare(documents)
	if most := d.link.mostInFlight.Load(); interchanges >= documents || most <= 3 {
		t.Errorf("%d documents left in %d interchanges, at most %d at once, so nothing was collected or sent in parallel", documents, interchanges, most)
	}
	restored := d.restore(documents)
	if d.link.lost.Load() == 0 || d.claims.Load() == 0 {
		t.Errorf("%d responses were lost and %d statuses checked, so the drill showed nothing", d.link.lost.Load(), d.claims.Load())
	}
	t.Logf("%d submissions of %d documents in %d interchanges, up to %d in flight; %d process and database faults, %d lost responses, "+
		"%d failed requests; %d statuses checked under faults; %d more documents around a restore", total, documents, interchanges,
		d.link.mostInFlight.Load(), rounds*len(faults), d.link.lost.Load(), d.link.failed.Load(), d.claims.Load(), restored)
}

// faults returns one function for each kind of fault. Each returns when the failed part runs again.
func (d *sendingDrill) faults(t *testing.T) []func(*rand.Rand) {
	crash := func(s *drillSide) {
		s.signal(t, syscall.SIGKILL)
		<-s.server.Exited()
		if err := s.server.Stop(t.Context()); err != nil { // releases the directory
			t.Fatal(err)
		}
		s.again(t)
	}
	points := []string{"document effect sent", "submission committed", "document effect started", "submission written"}
	next := 0
	return []func(*rand.Rand){
		func(r *rand.Rand) { // the new process kills itself at a chosen step, and is replaced by the next fault
			d.senders.restart(t, 0, fmt.Sprintf("EDIGW_FAULT=%s=kill@%d", points[next%len(points)], 1+r.IntN(3)))
			next++
		},
		func(*rand.Rand) { d.receiver.restart(t, 0) },
		func(*rand.Rand) {
			d.senders.restart(t, 0)
			d.senders.restart(t, 1)
		},
		func(*rand.Rand) { crash(d.senders) },
		func(*rand.Rand) { d.toggleAsynchronousMDNs(t) },
		func(*rand.Rand) { crash(d.receiver) },
	}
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

// checkClaims compares the newest statuses with the receiver. A message that is said to have arrived must be there
// already. Nothing in the drill justifies any other final status.
func (d *sendingDrill) checkClaims(ctx context.Context) {
	var page struct{ Items []drillAnswer }
	if status, _, err := d.call(ctx, http.MethodGet, drillMessages+"?limit=300", "", "", &page); err != nil || status != http.StatusOK {
		return
	}
	var claimed []string
	for _, m := range page.Items {
		switch m.Status {
		case "delivered", "accepted":
			claimed = append(claimed, m.Number)
		case "queued", "sent", "unknown":
		default:
			d.t.Errorf("document %s is %s", m.Number, m.Status)
		}
	}
	var missing []string
	err := d.receiver.pool.QueryRow(ctx, `
		select array(select unnest($1::text[]) except select number from document where number = any($1) and state = 'live')`, claimed).Scan(&missing)
	if err == nil && len(missing) > 0 {
		d.t.Errorf("the sender reports %v as delivered, but the receiver does not have them", missing)
	}
	if err == nil {
		d.claims.Add(int64(len(claimed)))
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
