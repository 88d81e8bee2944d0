package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/partners"
)

// Inventory lists the data that is stored about a partner, apart from its current settings.
type Inventory struct {
	Partner    string       `json:"partner"`
	At         time.Time    `json:"at"`
	LegalHold  bool         `json:"legal_hold"`            // Whether a legal hold on the partner is in force
	Items      []StoredData `json:"items"`                 // One item for each kind of data and period; kinds without data are omitted
	NotCovered string       `json:"not_covered,omitempty"` // A sentence that names the places in which more data may remain
}

// notCovered names the data that neither the inventory nor the purge reaches.
func notCovered(r partners.Retention) string {
	hubs := "files that a hub has stored under its own keys"
	if r.AtMost > 0 {
		hubs = "a hub's files with unread content or with an unknown or second sender"
	}
	return "Not covered: backups, databases that a restore has set aside, process logs, other gateways' receipt logs, " +
		"source and export folders, " + hubs + ", the sample values in PostgreSQL's planner statistics, " +
		"and disk pages and WAL that PostgreSQL has not yet overwritten."
}

// StoredData describes the data of one kind that has the same retention period.
type StoredData struct {
	Kind    string        `json:"kind"`              // Such as payloads, originals, documents or audit_entries
	Count   int64         `json:"count"`             // The number of items, such as messages or documents
	Oldest  time.Time     `json:"oldest,omitzero"`   // When the oldest item was stored
	Period  partners.Days `json:"period"`            // The period in force, such as 90d, or off if the data does not expire
	Setting string        `json:"setting,omitempty"` // The retention setting that determines the period; absent if it is fixed
	// A shorter period that applies once its grace period has ended, and the end of that grace period
	NextPeriod     partners.Days `json:"next_period,omitempty"`
	NextPeriodFrom time.Time     `json:"next_period_from,omitzero"`
	// The first day on which an item can be deleted; absent if all are kept indefinitely or until somebody acts
	NextDeletion time.Time     `json:"next_deletion,omitzero"`
	Delays       []DelayedData `json:"delays,omitempty"` // The items that are older than the configured period
	Tables       []string      `json:"tables,omitempty"` // The database tables in which the items were counted
}

// DelayedData counts the items that have outlasted their period for one reason.
type DelayedData struct {
	Reason string    `json:"reason"` // Such as legal_hold, open_drift, grace_period or month_not_ended
	Count  int64     `json:"count"`
	Oldest time.Time `json:"oldest"` // When the oldest item was stored
	Remedy
}

// Reader counts stored data. It opens no transaction.
type Reader struct {
	Pool       *pgxpool.Pool
	Retentions *partners.Retentions
	// OpenWork returns the reason for each of the expired documents that work outside the catalogue keeps.
	OpenWork func(context.Context, documents.Refs) (map[uuid.UUID]string, error)
	Page     int // rows for each statement; 0 means 20,000
}

// PurgeState is the part of the purge's state that determines when a partner's data is deleted.
type PurgeState struct {
	Due          string // the reason for rows that only wait for a purge: NextPurge, or a reason that starts with Purge
	Rescheduling bool   // the partner's periods have changed, and its stored purge dates are outdated
	// Overdue has, for each monthly table, the creation times of the current month's rows that do not wait for its end.
	Overdue map[string][2]Span
}

// Span is a half-open range of times. The zero value is empty.
type Span struct{ From, Before time.Time }

// ReceiptLog locates the receipt log of this process. The zero value means that there is none.
type ReceiptLog struct {
	Dir  string
	Days int
}

// Inventory returns a partner's inventory. The error wraps partners.ErrUnknown if the ID has never been configured.
func (r *Reader) Inventory(ctx context.Context, partner string, purge PurgeState, log ReceiptLog) (*Inventory, error) {
	retained := r.Retentions.Partners[partner]
	if retained == nil {
		return nil, fmt.Errorf("%w: no partner with the ID %q has ever been configured", partners.ErrUnknown, partner)
	}
	v := &Inventory{Partner: partner, At: r.Retentions.Now.UTC(), LegalHold: retained.InForce.LegalHold, Items: []StoredData{}}
	v.NotCovered = notCovered(retained.Set)
	for i := range Catalogue {
		var err error
		switch rule := &Catalogue[i]; {
		case rule.Kind != "":
			err = r.addRows(ctx, v, rule, scheduleOf(rule, retained, v.At), purge)
		case rule.With != nil && !rule.NoPartner:
			err = r.addLeftovers(ctx, v, rule)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := v.addReceiptLog(ctx, log); err != nil {
		return nil, err
	}
	slices.SortStableFunc(v.Items, func(a, b StoredData) int {
		return cmp.Compare(slices.Index(Kinds, a.Kind), slices.Index(Kinds, b.Kind))
	})
	return v, nil
}

func (r *Reader) addRows(ctx context.Context, v *Inventory, rule *Rule, s schedule, purge PurgeState) error {
	groups, err := r.count(ctx, rule, v.Partner, s, !purge.Rescheduling, purge.Overdue[rule.Table])
	for _, g := range groups {
		waitsForMonth := rule.Monthly && (g.reason == MonthNotEnded || g.reason == Scheduled)
		if g.reason == NextPurge || waitsForMonth && s.inForce == s.limit {
			g.reason = purge.Due
		}
		item := v.item(rule.Kind, s.setting, s.inForce)
		item.add(rule.Table, g, s.next(g))
		if s.set != s.inForce {
			item.NextPeriod, item.NextPeriodFrom = partners.Days(s.set/day), s.graceEnds.UTC()
		}
	}
	return err
}

func (r *Reader) addLeftovers(ctx context.Context, v *Inventory, rule *Rule) error {
	n, err := r.countLeftovers(ctx, rule, v.Partner)
	if n > 0 {
		v.item(Leftovers, "", 0).add(rule.Table, group{count: n}, time.Time{})
	}
	return err
}

// addReceiptLog adds the lines of the receipt log. A file is deleted when its last line has expired.
func (v *Inventory) addReceiptLog(ctx context.Context, log ReceiptLog) error {
	if log.Dir == "" {
		return nil
	}
	lines, oldest, written, err := receiptlog.Count(ctx, log.Dir, v.Partner)
	if err != nil {
		return fmt.Errorf("count the lines of %s in the receipt log: %w", v.Partner, err)
	}
	if lines == 0 {
		return nil
	}
	period := time.Duration(log.Days) * day
	var next time.Time
	if period > 0 {
		next = dayOf(later(written.Add(period), v.At))
	}
	v.item(ReceiptLines, "", period).add("", group{count: lines, created: oldest.UTC()}, next)
	return nil
}

// item returns the item for a kind and period, which it adds if necessary.
func (v *Inventory) item(kind, setting string, period time.Duration) *StoredData {
	days := partners.Days(period / day)
	i := slices.IndexFunc(v.Items, func(d StoredData) bool { return d.Kind == kind && d.Setting == setting && d.Period == days })
	if i < 0 {
		i = len(v.Items)
		v.Items = append(v.Items, StoredData{Kind: kind, Setting: setting, Period: days})
	}
	return &v.Items[i]
}

func (d *StoredData) add(table string, g group, next time.Time) {
	d.Count += g.count
	d.Oldest = earlier(d.Oldest, g.created)
	d.NextDeletion = earlier(d.NextDeletion, next)
	if table != "" && !slices.Contains(d.Tables, table) {
		d.Tables = append(d.Tables, table)
	}
	if g.reason == "" {
		return
	}
	i, found := slices.BinarySearchFunc(d.Delays, g.reason, func(x DelayedData, reason string) int { return cmp.Compare(x.Reason, reason) })
	if !found {
		d.Delays = slices.Insert(d.Delays, i, DelayedData{Reason: g.reason, Remedy: remedyFor(g.reason)})
	}
	d.Delays[i].Count += g.count
	d.Delays[i].Oldest = earlier(d.Delays[i].Oldest, g.created)
}
