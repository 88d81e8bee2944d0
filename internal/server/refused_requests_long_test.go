//go:build integration && long

package server

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api/locale"
)

// copyRefusal adds n copies of the latest journal row, as that many requests would. columns are transport_id, diagnosis and bytes.
func (r *renewal) copyRefusal(n int, columns string) {
	r.exec(fmt.Sprintf(`
		insert into delivery (partner_id, delivery_id, seq, purge_month, received_at, transport, verdict, outcome, status, remote,
			payload_id, payload_month, transport_id, diagnosis, bytes)
		select partner_id, (left(delivery_id::text, 24) || lpad(n::text, 12, '0'))::uuid, 0, purge_month, received_at, transport, verdict,
			outcome, status, remote, payload_id, payload_month, %s
		from (select * from delivery order by delivery_id desc limit 1) d, generate_series(1, %d) n`, columns, n))
}

func TestNeitherRetriesNorJunkDisplaceASignedMessage(t *testing.T) {
	t.Parallel()
	for name, noise := range map[string]struct {
		copies, counted int
		columns         string
	}{
		"retries":           {1000, 0, "transport_id, diagnosis, bytes"},
		"large retries":     {64, 0, "transport_id, diagnosis, 1 << 20"},
		"unsigned requests": {1000, 1000, "'junk' || n, null, 1"},
	} {
		t.Run(name, func(t *testing.T) {
			onBothTransports(t, func(t *testing.T, r *renewal) {
				r.signWith("new")
				r.pushInvoices("a", 1, 2, false)
				r.copyRefusal(noise.copies, noise.columns)
				r.pushInvoices("a", 1, 5, false)
				r.pushInvoices("a", 1, 5, false)
				r.want(`select count(*) from payload`, 5) // the retries are not stored
				row := r.page(r.row(5 + noise.counted))
				if signed := row.Problem.Senders[0]; signed.Count != 5 || row.Problem.UnstoredCount != 0 {
					t.Errorf("%d signed messages are listed, and %d are not stored", signed.Count, row.Problem.UnstoredCount)
				}
				r.register("new", "")
				r.exec(`delete from delivery where transport_id like 'junk%'`) // these copies have the payload of a signed message
				r.wantResolution(r.resolve(*row, false), 5, 5, 5)
			})
		})
	}
}

func TestARowSaysHowManyMessagesMustBeResentBeyondTheDailyLimit(t *testing.T) {
	onBothTransports(t, func(t *testing.T, r *renewal) {
		r.signWith("new")
		r.pushInvoices("a", 1, 1, false)
		r.copyRefusal(2000, "transport_id, diagnosis, bytes")
		r.pushInvoices("a", 1, 3, false)
		row := r.page(r.row(3))
		if want := locale.Count("queue.resend.stored", 1) + " " + locale.Count("queue.row.unstored", 2); row.Remedy != want {
			t.Errorf("the remedy is %q, want %q", row.Remedy, want)
		}
		for i, request := range row.Problem.Senders[0].Requests {
			if !strings.Contains(request.TransportID, fmt.Sprint("a", i+1, "@acme")) || request.Stored != (i == 0) {
				t.Errorf("request %d is %+v", i, request)
			}
		}
	})
}
