package journal

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// Position is a pagination cursor: the delivery ID and interchange number of the last row of a page.
type Position struct {
	ID  uuid.UUID
	Seq int32
}

// Key selects a partner's rows whose interchange key is ID, as well as rows that have no interchange key and whose
// transport key is ID. An empty ID selects the rows described by Filter.Unkeyed.
type Key struct{ Partner, ID string }

// Subject is the scope of an acknowledgement: all deliveries under a transport key, or one payload under an
// interchange key.
type Subject struct {
	Partner, ID string
	SHA256      []byte
	Carried     string // if ID is another partner's transport key, the key of Partner's interchange in that delivery
}

// Filter selects rows for List. Only rows that belong to a partner listed in Partners are returned. Any other field is
// ignored if it is zero.
type Filter struct {
	Partners   []string
	Keys       []Key     // rows under these keys
	MessageIDs []string  // rows with these interchange keys, for any partner in Partners
	Under      string    // with MessageIDs: also rows under this transport key that have no interchange
	Named      []string  // rows whose interchange or transport key is one of these; requires Keys
	Unkeyed    [][]byte  // with MessageIDs: also rows with these payload digests and no key
	SHA256     []byte    // digest of the row's payload
	Of, NotOf  []Subject // rows that match a subject in Of and no subject in NotOf; Of requires Keys
	Transport  string    // http, as2, as4, the type of a source, or worker
	Verdict    string    // a gateway.Verdict
	Outcome    string    // a gateway.Told.Word
	After      time.Time // received at or after this time
	Before     time.Time // received before this time
	From       *Position // last row of the previous page
	Limit      int

	Fresh         bool // omit duplicates and deliveries that failed verification
	SameTransport bool // omit the rows that OverNewTransport lists

	Filename     string // in any letter case; other conditions apply only to the next 2,000 rows with that name
	Number       string // a number stored by QueueSetNumbers, in any letter case
	NumberPrefix bool   // Number also matches longer numbers
}

// List returns journal rows, newest first. The interchanges of one delivery are listed from last to first.
func (r Reader) List(ctx context.Context, f Filter) ([]*Delivery, error) {
	if len(f.Partners) == 0 {
		return nil, nil
	}
	var s pgbulk.Search
	sql := f.statement(&s)
	var ds []*Delivery
	var err error
	if f.Number != "" {
		ds, err = pgbulk.PageWithBitmaps(ctx, r.Pool, sql, s.Args, scanDelivery)
	} else {
		ds, err = pgbulk.Page(ctx, r.Pool, sql, s.Args, scanDelivery)
	}
	if err != nil {
		return nil, fmt.Errorf("list deliveries: %w", err)
	}
	return ds, nil
}

// lane is the leading expression of the index delivery_latest. lanes lists its non-zero values.
const lane = `case transport when 'as2' then 1 when 'as4' then 2 when 'worker' then 3 else 0 end`

var lanes = map[string]int32{"as2": 1, "as4": 2, "worker": 3}

// maxSameFilename is the number of rows with the requested file name that are examined for one page.
const maxSameFilename = 2000

// hasFilename matches the expression and predicate of the index delivery_filename.
const hasFilename = `filename <> '' and upper(filename) collate "C" = upper(?::text)`

// FilenameTruncated reports whether more rows have the file name of f than List examines for one page.
func (r Reader) FilenameTruncated(ctx context.Context, f Filter) (bool, error) {
	if f.Filename == "" || f.Number != "" || f.SHA256 != nil || f.Keys != nil || f.MessageIDs != nil {
		return false, nil // List uses another index
	}
	var s pgbulk.Search
	f.window(&s)
	s.If(true, hasFilename, f.Filename)
	sql := `select true from delivery` + s.Where() + s.Bind(` order by delivery_id desc, seq desc offset ? limit 1`, maxSameFilename)
	beyond, err := pgbulk.Page(ctx, r.Pool, sql, s.Args, pgx.RowTo[bool])
	if err != nil {
		return false, fmt.Errorf("count deliveries by file name: %w", err)
	}
	return len(beyond) > 0, nil
}

// lineKey is the expression of the index delivery_key.
const lineKey = `coalesce(message_id, left(transport_id, 200))`

// statement builds the query. It steers the planner to the index of the most selective condition by using that index's
// expression or predicate (migration 00040) and no other.
func (f *Filter) statement(s *pgbulk.Search) string {
	const lines = `select ` + deliveryColumns + ` from `
	latest := s.Bind(` order by delivery_id desc, seq desc limit ?`, f.Limit)
	f.window(s)
	s.If(f.Filename != "", hasFilename, f.Filename)
	indexed := s.Where()
	f.conditions(s)
	source, one := `delivery`, len(f.Partners) == 1
	switch {
	case f.Number != "":
		source = s.Bind(`(`+lines+`delivery where `+hasNumber+` offset 0) as d`, f.numberQuery())
	case f.SHA256 != nil:
		source = s.Bind(`(`+lines+`delivery where substr(payload_sha256, 1, 7) = substr(?::bytea, 1, 7) offset 0) as d`, f.SHA256)
	case one && f.Keys == nil && f.MessageIDs != nil:
		// The rows of a message are also queried by API clients, so this must work with the older index on partitions
		// whose new indexes have not been built yet after an upgrade.
		source = s.Bind(`(`+lines+`delivery where partner_id = ? and message_id = any(?::text[]) offset 0)`, f.Partners[0], f.MessageIDs)
		bare := ` union all (` + lines + `delivery where partner_id = ? and message_id is null and ` + lineKey
		if f.Under != "" {
			source += s.Bind(bare+` = ? offset 0)`, f.Partners[0], f.Under)
		}
		if f.Unkeyed != nil {
			source += s.Bind(bare+` is null offset 0)`, f.Partners[0])
		}
		source = `(` + source + `) as d`
	case f.Keys != nil || f.MessageIDs != nil:
		source = s.Bind(`(`+lines+`delivery where `+lineKey+` = any(?::text[]) offset 0)`, f.lookupKeys())
		if f.Unkeyed != nil {
			source = s.Bind(`(`+source+` union all (`+lines+`(`+lines+`delivery
				where substr(payload_sha256, 1, 7) = any(array(select substr(unnest(?::bytea[]), 1, 7))) offset 0) as d
				where message_id is null and transport_id is null))`, f.Unkeyed)
		}
		source += ` as d`
	case f.Filename != "": // some senders give every file the same name
		source = s.Bind(`(`+lines+`delivery`+indexed+` order by delivery_id desc, seq desc limit ?) as d`, maxSameFilename)
	case !one && f.Verdict != "" && f.Verdict != "first" && f.Outcome != "" && f.Outcome != "accepted":
		s.If(true, `verdict <> 'first' and outcome <> 'accepted' and verdict || ' ' || outcome = ?`, f.Verdict+" "+f.Outcome)
	// Duplicates far outnumber rejections, and every row of a deferred partner has the outcome "received".
	case f.Verdict != "" && f.Verdict != "first" && (f.Verdict != "duplicate" || f.Outcome == "" || f.Outcome == "accepted" || f.Outcome == "received"):
		f.byPartialIndex(s, `verdict`, f.Verdict, `'first'`)
		s.Is(`outcome`, f.Outcome)
	case f.Outcome != "" && f.Outcome != "accepted":
		f.byPartialIndex(s, `outcome`, f.Outcome, `'accepted'`)
		s.Is(`verdict`, f.Verdict)
	case one && f.Transport != "":
		s.Is(`partner_id || ' ' || transport`, f.Partners[0]+" "+f.Transport)
	case one:
		s.Is(`partner_id`, f.Partners[0])
	case f.Transport != "":
		s.If(true, lane+` = ?`, lanes[f.Transport])
	default:
		s.If(true, lane+` = l.lane`)
		return lines + `generate_series(0, 3) as l (lane), lateral (` + lines + source + s.Where() + latest + `) as d` + latest
	}
	return lines + source + s.Where() + latest
}

// byPartialIndex filters by a value through the partial index that excludes the column's usual value.
func (f *Filter) byPartialIndex(s *pgbulk.Search, column, value, usual string) {
	s.If(true, column+` <> `+usual)
	if len(f.Partners) == 1 {
		column, value = `partner_id || ' ' || `+column, f.Partners[0]+" "+value
	}
	s.Is(column, value)
}

// conditions adds the filters that apply whichever index is used. Appending an empty string to a leading index column
// keeps the planner from choosing that index.
func (f *Filter) conditions(s *pgbulk.Search) {
	s.If(len(f.Partners) == 1, `partner_id || '' = ?`, f.Partners[0])
	s.If(len(f.Partners) > 1, `array_position(?::text[], partner_id) is not null`, f.Partners)
	s.If(f.MessageIDs != nil, `(message_id = any(?) or message_id is null and (transport_id = nullif(?, '') or transport_id is null and payload_sha256 = any(?)))`,
		f.MessageIDs, f.Under, f.Unkeyed)
	if f.Keys != nil {
		keys := set{}
		for _, k := range f.Keys {
			keys[k.Partner+" "+k.ID] = true
		}
		s.If(true, `jsonb_exists(?, concat(partner_id, ' ', `+lineKey+`))`, keys)
	}
	s.Is(`transport_id`, f.Under)
	s.If(f.Named != nil, `array[message_id, transport_id collate "C"] && ?::text[]`, f.Named)
	s.Is(`transport`, f.Transport)
	s.Is(`verdict || ''`, f.Verdict)
	s.Is(`outcome || ''`, f.Outcome)
	s.If(f.Fresh, `verdict || '' not in ('duplicate', 'refused')`)
	s.If(f.SameTransport, `not (select `+overNewTransport+`
		from (select partner_id, message_id, payload_sha256, transport, delivery_id as id) as d)`)
	s.If(f.SHA256 != nil, `payload_sha256 = ?`, f.SHA256)
	if len(f.Of) > 0 {
		s.If(true, among(s, f.Of))
	}
	if len(f.NotOf) > 0 {
		s.If(true, `not `+among(s, f.NotOf))
	}
}

// among returns the condition that a row belongs to one of the subjects. A delivery that failed verification belongs
// to none, because it may name someone else's key.
func among(s *pgbulk.Search, subjects []Subject) string {
	all := set{}
	for _, x := range subjects {
		key := x.Partner + " " + x.ID
		if x.Carried != "" {
			key += "\t" + x.Carried
		}
		all[key], all[key+"\n"+hex.EncodeToString(x.SHA256)] = true, true
	}
	return s.Bind(`(verdict <> 'refused' and jsonb_exists_any(?, array[partner_id || ' ' || transport_id,
		partner_id || ' ' || transport_id || e'\t' || message_id, partner_id || ' ' || message_id || e'\n' || encode(payload_sha256, 'hex')]))`, all)
}

// set is sent as a JSON object, whose keys PostgreSQL finds by binary search. An array would be scanned for each row,
// or hashed again for each partition.
type set = map[string]bool

// idSlack exceeds the difference between the timestamp in a delivery's ID and its received_at, which are consecutive
// readings of one clock.
const idSlack = time.Minute

// window expresses the time range and the cursor as bounds on the ID, which orders the indexes. Only the tighter upper
// bound is written, or PostgreSQL might start its scan at the other.
func (f *Filter) window(s *pgbulk.Search) {
	idAt := func(t time.Time) uuid.UUID { return firstID(time.UnixMilli(max(t.UnixMilli(), 0))) }
	s.If(!f.After.IsZero(), `received_at >= ? and delivery_id >= ?`, f.After, idAt(f.After.Add(-idSlack)))
	end := f.From
	if !f.Before.IsZero() {
		s.If(true, `received_at < ?`, f.Before)
		if id := idAt(f.Before.Add(idSlack)); end == nil || bytes.Compare(id[:], end.ID[:]) < 0 {
			end = &Position{ID: id}
		}
	}
	if end != nil {
		s.If(true, `(delivery_id, seq) < (?, ?)`, end.ID, end.Seq)
	}
}

// lookupKeys returns the distinct values to look up in delivery_key.
func (f *Filter) lookupKeys() []string {
	var ids []string
	if f.Keys == nil {
		ids = append(slices.Clone(f.MessageIDs), f.Under)
	}
	for _, k := range f.Keys {
		ids = append(ids, k.ID)
	}
	slices.Sort(ids)
	return slices.DeleteFunc(slices.Compact(ids), func(id string) bool { return id == "" })
}
