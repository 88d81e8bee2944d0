//go:build integration && linux

package crash_test

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// During a rolling upgrade, each release sends messages that the other has queued.
func TestReleaseWithoutLanesSharesTheSendingQueues(t *testing.T) {
	t.Parallel()
	const documents = 60
	d := &sendingDrill{drillNetwork: newDrillNetwork(t), t: t, ledger: map[int]drillAnswer{}}
	d.defaultQueues = true
	d.configureSenders(t)
	s := d.senders
	s.restart(t, 0)
	s.gateways[1].Load().kill(t)
	s.gateways[1].Store(startProgram(t, testkit.ReleaseBinary(t, testkit.ThirdRelease), s.dirs[1], s.env...))
	for n := range documents {
		d.submit(t.Context(), n)
	}
	d.await("every message is finished", func() (n int64, all bool) {
		d.shortenRetryDelays(t.Context())
		err := s.pool.QueryRow(t.Context(), `
			select count(*) from outbound_message where status = case partner_id when 'by-as2' then 'accepted' else 'delivered' end`).Scan(&n)
		return n, err == nil && n == documents
	})
	d.compare(documents)
	var lanes int
	if err := s.pool.QueryRow(t.Context(), `select count(distinct lane) from effect where target = 'document'`).Scan(&lanes); err != nil || lanes != 2 {
		t.Errorf("the messages were queued in %d lanes, so not by both releases: %v", lanes, err)
	}
}
