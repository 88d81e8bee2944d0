package doccheck

import (
	"hash/fnv"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
)

// An unmapped X12 message, or any unmapped message without a number, is identified by its content, so it has no candidates by
// number. It is compared with two earlier messages of its series instead: one with the same values, which it may repeat in
// another notation, and one with the same control reference, from which it may have drifted. The interchange key finds that
// drift only under control_reference: unique, and if the sender has not changed its address.

// A control reference is no evidence if constantUses of the partner's last 50 interchanges have it, or if two live messages
// of the series do: the partner then sends one reference always, or every day.
const constantUses = 3

// unmappedLookup finds those messages for a message or a group, which is a T.
type unmappedLookup[T any] struct {
	series []unmappedSeries[T]
	index  map[seriesOfInterchange]int
}

type seriesOfInterchange struct {
	documents.Series
	*Interchange
}

type unmappedSeries[T any] struct {
	seriesOfInterchange
	reference string
	keyed     bool // the interchange key detects a drift from the same sender
	issuer    model.Identifier
	messages  []unmappedMessage[T]
	found     []*documents.Candidate // newest first
}

type unmappedMessage[T any] struct {
	asker  T
	index  int
	values int64
}

// unmappedLocks returns the locks that keep concurrent messages from missing each other in the lookup.
func (x *message) unmappedLocks(scope string) []dedup.NumberLock {
	if x.unmapped == 0 {
		return nil
	}
	locks := []dedup.NumberLock{{Partner: scope, Hash: uint64(x.unmapped)}}
	if reference := x.checkedReference(); reference != "" {
		h := fnv.New64a()
		_, _ = h.Write([]byte(x.Owner.ID + reference + x.facts.TypeCode + "/" + x.facts.Number)) // a hash never fails
		locks = append(locks, dedup.NumberLock{Partner: scope, Hash: h.Sum64()})
	}
	return locks
}

func (l *unmappedLookup[T]) add(asker T, x *message) {
	if x.unmapped == 0 {
		return
	}
	if l.index == nil {
		l.index = map[seriesOfInterchange]int{}
	}
	key := seriesOfInterchange{x.series(), x.Interchange}
	i, known := l.index[key]
	if !known {
		i = len(l.series)
		l.index[key] = i
		l.series = append(l.series, unmappedSeries[T]{seriesOfInterchange: key, reference: x.stampedReference(),
			keyed: x.checkedReference() == "", issuer: x.profile.Issuer})
	}
	l.series[i].messages = append(l.series[i].messages, unmappedMessage[T]{asker, x.i, x.unmapped})
}

// queue calls found with the earlier messages of each asker.
func (l *unmappedLookup[T]) queue(b *pgx.Batch, found func(T, *documents.Candidate)) {
	if len(l.series) == 0 {
		return
	}
	var partners, types, numbers, references []string
	var tests []bool
	var values []int64
	isConstant := map[*Interchange]bool{}
	for i := range l.series {
		s := &l.series[i]
		partners = append(partners, s.Partner)
		types = append(types, s.TypeCode)
		numbers = append(numbers, s.Number)
		tests = append(tests, s.Series.Test)
		references = append(references, s.reference)
		for _, m := range s.messages {
			values = append(values, m.values)
		}
		if _, asked := isConstant[s.Interchange]; !asked && !s.keyed {
			isConstant[s.Interchange] = false
			queueReferenceUses(b, s.Partner, s.reference, func(n int) { isConstant[s.Interchange] = n >= constantUses })
		}
	}
	// The branches are ranges of the indexes document_any_number and document_unnumbered.
	b.Queue(`
		select k.place::int, d.document_id, coalesce(to_char(d.issue_date::timestamp, 'YYYY-MM-DD'), ''), d.function_code,
			d.message_type, coalesce(d.issuer_id, ''), coalesce(d.issuer_scheme, ''), d.message_id, d.message_index,
			d.message_sha256, d.stamp, d.received_at, coalesce(d.erp_key, d.document_id), d.lineage_key,
			d.superseded_by is null and d.cancelled_by is null, coalesce(d.values_hash, 0)
		from unnest((select $1::text[]), $2::text[], $3::text[], $4::bool[], $5::text[])
			with ordinality as k (partner, type, number, test, reference, place)
		cross join lateral (
			(select * from document where k.number <> '' and number || '' = k.number collate "C" and partner_id || '' = k.partner
				order by document_id desc nulls last limit 200)
			union all
			(select * from document where k.number = '' and number = '' and class = 'generic' and lineage_key is not null
				and partner_id = k.partner and type_code = k.type order by document_id desc limit 200)) d
		where d.number = k.number and d.class = 'generic' and d.type_code = k.type and d.test = k.test
			and d.lineage_key is not null
			and (d.values_hash = any ($6::int8[]) or k.reference <> '' and strpos(d.stamp, k.reference) > 0)
		order by d.document_id desc`,
		partners, types, numbers, tests, references, values,
	).Query(func(rows pgx.Rows) error {
		if err := l.scan(rows); err != nil {
			return err
		}
		for i := range l.series {
			l.series[i].report(isConstant[l.series[i].Interchange], found)
		}
		return nil
	})
}

func (l *unmappedLookup[T]) scan(rows pgx.Rows) error {
	var place int
	var row documents.Candidate
	var digest, lineage []byte
	_, err := pgx.ForEachRow(rows, []any{&place, &row.ID, &row.IssueDate, &row.Function, &row.MessageType, &row.Issuer.Value,
		&row.Issuer.Scheme, &row.MessageID, &row.MessageIndex, &digest, &row.Stamp, &row.Received, &row.Key, &lineage, &row.Live,
		&row.ValuesHash}, func() error {
		s, c := &l.series[place-1], row
		c.Partner = s.Partner
		c.Class = msgtype.Generic
		c.TypeCode = s.TypeCode
		c.Number = s.Number
		c.Test = s.Series.Test
		copy(c.MessageSHA256[:], digest)
		copy(c.Lineage[:], lineage)
		s.found = append(s.found, &c)
		return nil
	})
	return err
}

// report calls found for each message with the newest that has its values or, failing that, one that has its reference.
func (s *unmappedSeries[T]) report(constantReference bool, found func(T, *documents.Candidate)) {
	byValues := map[int64]*documents.Candidate{}
	var sameReference []*documents.Candidate
	for _, c := range slices.Backward(s.found) {
		byValues[c.ValuesHash] = c
		undetected := c.MessageID != s.MessageID && (!s.keyed || c.Issuer != s.issuer)
		if s.reference != "" && strings.Contains(c.Stamp, s.reference) && c.Live && undetected {
			sameReference = append(sameReference, c)
		}
	}
	recurs := slices.ContainsFunc(sameReference, func(c *documents.Candidate) bool { return c.MessageID != sameReference[0].MessageID })
	for _, m := range s.messages {
		if c := byValues[m.values]; c != nil {
			found(m.asker, c)
		} else if len(sameReference) > 0 && !constantReference && !recurs {
			samePlace := slices.IndexFunc(sameReference, func(c *documents.Candidate) bool { return c.MessageIndex == m.index })
			found(m.asker, sameReference[max(samePlace, 0)])
		}
	}
}

// queueReferenceUses counts those of a partner's last 50 interchanges that have a reference and end with a live document. The
// IDs of an interchange's documents differ only in their last four bytes.
func queueReferenceUses(b *pgx.Batch, partner, reference string, uses func(int)) {
	b.Queue(`
		with recursive recent (id, uses, n) as (
			select 'ffffffff-ffff-ffff-ffff-ffffffffffff'::uuid, false, 0
			union all
			select d.document_id, d.superseded_by is null and d.cancelled_by is null and strpos(d.stamp, $2) > 0, n + 1
			from recent cross join lateral (
				select document_id, stamp, superseded_by, cancelled_by from document
				where partner_id = $1 and document_id < (left(recent.id::text, 28) || '00000000')::uuid
				order by document_id desc limit 1) d
			where n < 50)
		select count(*) from recent where uses`, partner, reference,
	).QueryRow(func(row pgx.Row) error {
		var n int
		err := row.Scan(&n)
		uses(n)
		return err
	})
}
