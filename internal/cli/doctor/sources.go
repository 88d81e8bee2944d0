package doctor

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/partners"
)

// sources checks for failing sources, missing messages, and brokers that can lose a record or replay it after its keys
// have been purged. It uses the status that the gateways report, and connects to no broker.
func (d *doctor) sources(ctx context.Context, pool *pgxpool.Pool) {
	sources, err := store.Store{Pool: pool}.List(ctx)
	var all []*partners.Partner
	if err == nil && len(sources) > 0 {
		all, err = d.partners(pool).List(ctx)
	}
	if err != nil {
		d.Fail("sources", "try again", "%v", err)
		return
	}
	for _, s := range sources {
		d.source(s, all)
	}
}

// mailWaitLimit is how long an email may wait for an operator before the check fails.
const mailWaitLimit = 7 * 24 * time.Hour

func (d *doctor) source(s *source.Source, all []*partners.Partner) {
	before := len(d.Checks)
	if s.State == source.StateFailing {
		d.Fail("sources", "fix the cause; the source retries automatically", "source %s is failing: %s", s.Name, display.Printable(s.LastError))
	}
	if gaps := s.RecentGaps(time.Now()); len(gaps) > 0 {
		d.Fail("sources", "have the sender repeat the messages; `edigw sources show "+s.Name+"` lists every gap",
			"source %s is missing messages: %s", s.Name, display.Printable(gaps[0].String()))
	}
	for _, risk := range s.Risks {
		d.Fail("sources", "change the setting at the broker", "source %s can lose messages: %s", s.Name, display.Printable(risk))
	}
	if s.UnresolvedSince != nil && time.Since(*s.UnresolvedSince) > mailWaitLimit {
		d.Fail("sources", "list them with `edigw sources rejected "+s.Name+"`, and assign or dismiss each",
			"source %s has emails that wait for an operator: %d, the oldest since %s", s.Name, s.UnresolvedMail, display.Time(*s.UnresolvedSince))
	}
	senders := slices.Clone(s.PartnerIDs())
	for _, p := range all {
		if slices.Contains(s.PartnerIDs(), p.ID) {
			senders = append(senders, p.SpeaksFor...)
		}
	}
	for _, p := range all {
		window := int64(p.Retention.DedupWindow / time.Second)
		if s.Retention == nil || !slices.Contains(senders, p.ID) || *s.Retention != source.Forever && *s.Retention <= window {
			continue
		}
		kept := "without a time limit"
		if *s.Retention != source.Forever {
			kept = fmt.Sprintf("for %.0f days", (time.Duration(*s.Retention)*time.Second).Hours()/24)
		}
		d.Fail("sources", "raise the partner's retention.dedup_window, or lower the topic's retention.ms",
			"source %s keeps records %s, but partner %s has a deduplication window of %d days; an older record that is replayed "+
				"will not be recognised as a duplicate", s.Name, kept, p.ID, window/(24*60*60))
	}
	if len(d.Checks) == before {
		d.Pass("sources", "source %s is %s", s.Name, s.State)
	}
}
