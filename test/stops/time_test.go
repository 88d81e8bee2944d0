//go:build integration

package stops_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
)

const day = 24 * time.Hour

// clockSQL makes the database's clock, which the gateway follows, run ahead by a number of seconds. A column default is bound
// to its function, and so must be set again.
const clockSQL = `
	create schema if not exists clock;
	create or replace function clock.now() returns timestamptz language sql stable
		return pg_catalog.now() + interval '%[1]d seconds';
	create or replace function clock.clock_timestamp() returns timestamptz language sql volatile
		return pg_catalog.clock_timestamp() + interval '%[1]d seconds';
	do $$ declare c record; begin
		for c in select d.adrelid::regclass as tab, a.attname from pg_attrdef d
			join pg_attribute a on a.attrelid = d.adrelid and a.attnum = d.adnum
			where pg_get_expr(d.adbin, d.adrelid) in ('now()', 'clock_timestamp()') loop
			execute format('alter table %%s alter column %%I set default clock.now()', c.tab, c.attname);
		end loop;
		execute format('alter database %%I set search_path = public, clock, pg_catalog', current_database());
	end $$`

func (r *rig) now() time.Time { return time.Now().Add(r.ahead) }

// age lets time pass while the gateway is stopped. It waits until the queue no longer reads the earlier deliveries from the
// journal, and then purges.
func (r *rig) age(d time.Duration) {
	r.t.Helper()
	r.gateway.Stop(r.t)
	r.ahead += d
	r.execSQL(fmt.Sprintf(clockSQL, r.ahead/time.Second))
	http.DefaultClient.CloseIdleConnections()
	r.start()
	r.awaitSQL("the queue has noted the time", `exists (select from missing_cursor where updated_at > clock.now() - interval '1 day')`)
	r.purge()
}

func (r *rig) call(method, path string, send, into any) {
	r.t.Helper()
	_, err := r.api.Call(r.t.Context(), method, path, nil, send, into)
	must(r.t, err)
}

// purge confirms the clock and runs a purge. Only a pause of outbound delivery may prevent that.
func (r *rig) purge() {
	r.t.Helper()
	wait.Until(r.t, "the gateway has noticed the clock's jump", func() bool {
		var status struct {
			JumpedTo string `json:"clock_jumped_to"`
		}
		r.call(http.MethodGet, "/retention/status", nil, &status)
		return status.JumpedTo != ""
	})
	r.call(http.MethodPost, "/retention/confirm-clock", map[string]string{"note": "The clock is right"}, nil)
	var run struct {
		ID            string `json:"run_id"`
		State, Reason string
		Steps         []map[string]any
	}
	if _, err := r.api.Call(r.t.Context(), http.MethodPost, "/retention/purge", nil, nil, &run); err != nil {
		run.Reason = err.Error()
	}
	wait.Progress(r.t, "the purge has ended", func() (string, bool) {
		if run.Steps = nil; run.ID != "" {
			r.call(http.MethodGet, "/retention/runs/"+run.ID, nil, &run)
		}
		return fmt.Sprint(run.Steps), run.State != "running"
	})
	if run.State != "done" && !strings.Contains(run.Reason, "outbound delivery is paused") {
		r.t.Fatalf("the purge ended as %q: %s", run.State, run.Reason)
	}
}

// After 500 days, the default periods of the payloads, responses, keys and journal have ended.
func TestRowsOutlastEverythingThatThePurgeDeletes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.transmit(1, strings.Replace(invoice(1), "UNT+14", "UNT+99", 1))
	r.transmit(2, strings.Replace(invoice(2), "+9520002000019:14+", "+9520002000026:14+", 1))
	r.transmit(3, ofUnsupportedType(3))
	r.transmit(4, withTestIndicator(4))
	r.transmit(5, r.zipped(map[string]string{"invoice.edi": otherInvoice(5), "scan.pdf": plainPDF(5)}))
	withHeader("Content-Digest", "sha-256=:47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=:")(r, 6)
	withHeader("Authorization", "Bearer unknown")(r, 7)
	r.awaitRowsOf(7)
	r.restart() // it stores the rows, as it does every ten minutes
	r.awaitSQL("the rows are stored", `(select count(*) from missing where kind = 'rejection') = 3`)
	before := r.summaries()

	r.age(500 * day)
	r.awaitSQL("the journal has been purged", `not exists (select from delivery) and not exists (select from acknowledgement)`)
	if after := r.summaries(); after != before {
		t.Errorf("after the purge, the rows are\n%s\nwant\n%s", after, before)
	}
	if report, _ := r.program.Command("doctor").CombinedOutput(); strings.Count(string(report), "edigw queue --problem") != 7 {
		t.Errorf("doctor does not name each row:\n%s", report)
	}
	for n := 1; n <= 6; n++ { // an interchange that is older than the deduplication window would be held
		r.transmit(n, regexp.MustCompile(`\d{6}:0914`).ReplaceAllString(invoice(n), r.now().Format("060102:1504")))
	}
	r.wantCounted(3) // RE-1007 is still missing, and nothing shows that RE-1003 and RE-1005 are the price list and the PDF
	r.dismissRows()
	r.age(10 * day)
	r.wantCounted(0)
	r.awaitSQL("nothing is left of the rows", `not exists (select from missing) and not exists (select from refusal)`)
}
