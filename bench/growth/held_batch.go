package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// heldOperations are measured beside a held batch, in this order.
var heldOperations = [...]string{"reading the queue", "showing one message", "deciding one message", "a correction"}

// examined is true when no request for the examination of a drift is waiting, not even for the end of a pause.
const examined = `select not exists (select from drift_recheck where message_index is distinct from -1)`

// measureHeldBatch compares operations on a batch of 5,000 held invoices with those on a batch of 50.
func (p *process) measureHeldBatch(ctx context.Context) (list []comparison, err error) {
	if err := p.connect(ctx, 1); err != nil {
		return nil, err
	}
	base, err := p.timeHeldBatch(ctx, 50)
	if err != nil {
		return nil, err
	}
	large, err := p.timeHeldBatch(ctx, 5000)
	for i, name := range heldOperations {
		list = append(list, comparison{name + " with 5,000 messages held, and with 50", large[i], base[i], 2})
	}
	return list, err
}

// timeHeldBatch has a partner resend a batch with changes, and returns the CPU time of one of each of heldOperations. A
// correction counts with all the background work that it causes, and must not be refused.
func (p *process) timeHeldBatch(ctx context.Context, size int) (costs [len(heldOperations)]time.Duration, err error) {
	batch := p.interchange(0, size)
	resend := changed(p.renumbered(batch))
	for _, payload := range []string{batch, resend} {
		if _, err := p.must(ctx, p.delivery(0, payload)); err != nil {
			return costs, err
		}
	}
	var alert string
	// The report's job lists each held invoice once. That is a cost of receiving, but it would fall into any measurement.
	reported := fmt.Sprintf(`select count(*) >= %d from invoice_unposted
		where message_id = (select message_id from drift_alert order by alert_id desc limit 1)`, size)
	if err := errors.Join(p.await(ctx, allChecked), p.await(ctx, examined), p.await(ctx, reported),
		p.site.Pool.QueryRow(ctx, `select alert_id::text from drift_alert order by alert_id desc limit 1`).Scan(&alert)); err != nil {
		return costs, err
	}
	if _, err := p.site.Pool.Exec(ctx, `vacuum (analyze)`); err != nil { // or autovacuum would run during a measurement
		return costs, err
	}
	messages := strings.Split(resend[:strings.Index(resend, "UNZ+")], "UNH+")[1:]
	for i, operation := range []struct {
		count   int
		pause   time.Duration
		request func(n int) request
	}{
		{25, 0, func(int) request { return p.api(http.MethodGet, "/queue", "", "") }},
		{10, 0, func(n int) request {
			return p.api(http.MethodGet, fmt.Sprintf("/drift/%s?message_index=%d", alert, size-1-n), "", "")
		}},
		{10, 0, func(n int) request {
			return p.api(http.MethodPost, "/drift/"+alert+"/decide", jsonType,
				fmt.Sprintf(`{"decision": "replace", "reason": "corrected", "message_indexes": [%d]}`, size-1-n))
		}},
		{25, 500 * time.Millisecond, func(n int) request {
			p.references++
			return p.delivery(0, fmt.Sprintf("UNB+UNOC:3+%s+9520002000019:14+%s:1015+%d'UNH+%sUNZ+1+%[3]d'", address(0),
				time.Now().Format("060102"), p.references, strings.Replace(messages[n], "+9'DTM", "+5'DTM", 1)))
		}},
	} {
		t, err := p.timed(ctx, "select true", func() error {
			for n := range operation.count {
				if _, err := p.must(ctx, operation.request(n)); err != nil {
					return err
				}
				time.Sleep(operation.pause)
			}
			return p.await(ctx, examined)
		})
		if err != nil {
			return costs, fmt.Errorf("%s: %w", heldOperations[i], err)
		}
		costs[i] = t.total() / time.Duration(operation.count)
	}
	return costs, p.expect(ctx, size-10-25, fmt.Sprintf(`select count(*) from document_decision
		where action = 'hold' and message_id = (select message_id from drift_alert where alert_id = '%s')`, alert))
}
