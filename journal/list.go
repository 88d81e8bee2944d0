package journal

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/columns"
)

// Position is where a page of the journal ends: the delivery and the interchange
// in it that stood last.
type Position struct {
	ID  uuid.UUID
	Seq int32
}

// Key stands for a partner's lines of that interchange key, and for those of that transport
// key that have no interchange key. Without ID it stands for those of Filter.Unkeyed.
type Key struct{ Partner, ID string }

// Subject is what an acknowledgement speaks of: all that came under a transport key, or
// one payload under an interchange key.
type Subject struct {
	Partner, ID string
	SHA256      []byte
	Carried     string // where ID is another's transport key: the interchange key of Partner that came under it
}

// Filter narrows List. Zero fields take everything, but Partners: only theirs is given.
type Filter struct {
	Partners   []string
	Keys       []Key     // only lines under these; nil: any
	MessageIDs []string  // interchange keys, of any of Partners; nil: any
	Under      string    // transport key: with MessageIDs, also what came under it without an interchange
	Named      []string  // only lines whose interchange or transport key is one of these; Keys has to find them
	Unkeyed    [][]byte  // with MessageIDs, also payloads of these digests that came without any key
	SHA256     []byte    // of the line's payload
	Of, NotOf  []Subject // lines of one of the first, and of none of the second; Keys has to find those Of
	Transport  string    // http, as2, as4, worker
	Verdict    string    // of gateway.Verdict
	Outcome    string    // word of gateway.Told
	After      time.Time // received then or later
	Before     time.Time // received earlier than that
	From       *Position // the last one of the page before
	Limit      int
}

// List gives deliveries, the latest first; of one with several interchanges
// each, the last first.
func (r Reader) List(ctx context.Context, f Filter) ([]*Delivery, error) {
	if len(f.Partners) == 0 {
		return nil, nil
	}
	var s columns.Search
	sql := f.statement(&s)
	ds, err := columns.Page(ctx, r.Pool, sql, s.Args, scanDelivery)
	if err != nil {
		return nil, fmt.Errorf("list deliveries: %w", err)
	}
	return ds, nil
}

// lane is what the index delivery_latest begins with; lanes has those that are not 0.
const lane = `case transport when 'as2' then 1 when 'as4' then 2 when 'worker' then 3 else 0 end`

var lanes = map[string]int32{"as2": 1, "as4": 2, "worker": 3}

// lineKey is what the index delivery_key is of.
const lineKey = `coalesce(message_id, left(transport_id, 200))`

// statement chooses the index, that of the condition which leaves least, by writing its
// expression or predicate (migration 00040) and no other's.
func (f *Filter) statement(s *columns.Search) string {
	const lines = `select ` + deliveryColumns + ` from `
	latest := s.Bind(` order by delivery_id desc, seq desc limit ?`, f.Limit)
	f.conditions(s)
	f.window(s)
	source, one := `delivery`, len(f.Partners) == 1
	switch {
	case f.SHA256 != nil:
		source = s.Bind(`(`+lines+`delivery where substr(payload_sha256, 1, 7) = substr(?::bytea, 1, 7) offset 0) as d`, f.SHA256)
	case one && f.Keys == nil && f.MessageIDs != nil:
		// A message's own lines, which programs ask for too: also by the index that months have
		// which still wait for those of an upgrade.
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
		source = s.Bind(`(`+lines+`delivery where `+lineKey+` = any(?::text[]) offset 0)`, f.sought())
		if f.Unkeyed != nil {
			source = s.Bind(`(`+source+` union all (`+lines+`(`+lines+`delivery
				where substr(payload_sha256, 1, 7) = any(array(select substr(unnest(?::bytea[]), 1, 7))) offset 0) as d
				where message_id is null and transport_id is null))`, f.Unkeyed)
		}
		source += ` as d`
	case !one && f.Verdict != "" && f.Verdict != "first" && f.Outcome != "" && f.Outcome != "accepted":
		s.If(true, `verdict <> 'first' and outcome <> 'accepted' and verdict || ' ' || outcome = ?`, f.Verdict+" "+f.Outcome)
	// Duplicates are many beside what is rejected; all of a deferred partner's is received.
	case f.Verdict != "" && f.Verdict != "first" && (f.Verdict != "duplicate" || f.Outcome == "" || f.Outcome == "accepted" || f.Outcome == "received"):
		f.unusual(s, `verdict`, f.Verdict, `'first'`)
		s.Is(`outcome`, f.Outcome)
	case f.Outcome != "" && f.Outcome != "accepted":
		f.unusual(s, `outcome`, f.Outcome, `'accepted'`)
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

// unusual asks for a value by the index of those lines whose column has not the usual one.
func (f *Filter) unusual(s *columns.Search, column, value, usual string) {
	s.If(true, column+` <> `+usual)
	if len(f.Partners) == 1 {
		column, value = `partner_id || ' ' || `+column, f.Partners[0]+" "+value
	}
	s.Is(column, value)
}

// conditions writes what a line has to meet, whichever index finds it. A column that an
// index begins with has an empty text added, so that it chooses none.
func (f *Filter) conditions(s *columns.Search) {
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
	s.If(f.SHA256 != nil, `payload_sha256 = ?`, f.SHA256)
	if len(f.Of) > 0 {
		s.If(true, among(s, f.Of))
	}
	if len(f.NotOf) > 0 {
		s.If(true, `not `+among(s, f.NotOf))
	}
}

// among is the condition that a line is of one of the subjects. What failed verification
// is of none: the key it names may be another's.
func among(s *columns.Search, subjects []Subject) string {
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

// set is sent as a JSON object, whose names PostgreSQL searches by halves. A list it would
// go through for each line, or hash anew for each month.
type set = map[string]bool

// idSlack is more than lies between a delivery's id and its time, which are taken from one
// clock, one after the other.
const idSlack = time.Minute

// window writes time and cursor as bounds of the id, by which the indexes are ordered. Of
// two upper ends only the nearer is written: PostgreSQL might begin at the other.
func (f *Filter) window(s *columns.Search) {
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

// sought gives what is looked up in delivery_key, each once.
func (f *Filter) sought() []string {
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
