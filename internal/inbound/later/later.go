// Package later finds the messages about a drift's documents that arrived after its held payload. They may withdraw
// the held content even if they changed nothing, as a repeat of the live version does.
package later

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Limit is the number of messages that Find returns at most.
const Limit = 50

// SharedNumberRule holds a document that may be from another supplier than the one with which it was compared.
const SharedNumberRule = "number-of-other-supplier"

// Subject identifies a held payload and the documents that it concerns.
type Subject struct {
	Key     dedup.Ref
	Variant [32]byte

	Originals  []uuid.UUID // stored documents; their other revisions are found too
	StoredKeys [][]byte    // of the messages of a document alert; see lineage.Ref
	Test       bool

	classes, numbers, issuers []string // of the held documents
}

// AddHeld adds a document of the held payload.
func (s *Subject) AddHeld(d *model.Document) {
	s.classes = append(s.classes, d.Class)
	s.numbers = append(s.numbers, d.Number)
	s.issuers = append(s.issuers, d.Issuer.Value)
}

// Message is a message about a drift's document that arrived after the held payload.
type Message struct {
	Partner   string    `json:"partner"`
	MessageID string    `json:"message_id"`
	SHA256    string    `json:"payload_sha256"`
	Index     int       `json:"message_index"`
	Received  time.Time `json:"received_at"`
	Number    string    `json:"number"`
	Purpose   string    `json:"purpose"`
	Action    string    `json:"action"`
}

// ID identifies the message. It is stored with proposals, so it must not change.
func (m Message) ID() string {
	sum := sha256.Sum256(fmt.Appendln(nil, m.Partner, m.MessageID, m.SHA256, m.Index))
	return hex.EncodeToString(sum[:8])
}

// Find returns the latest messages about the subject, newest first. A retry of an interchange is not a message of its
// own. A message that was only compared with one of the documents, and is a separate document, is left out. A repeat
// counts also if it follows the held message within its payload.
func Find(ctx context.Context, q pgrows.Querier, s Subject) ([]Message, error) {
	// With "offset 0", each lateral subquery is one index lookup. A key's first payload is stored in its inbox row,
	// and delivery IDs sort by time of arrival. The subselects hide the array lengths, so that PostgreSQL keeps the
	// generic plan: planning takes several times as long as executing, and a row of the queue can have many drifts.
	list, err := pgrows.All(ctx, q, scan, `
		with recursive payloads as not materialized (
			select partner_id, message_id, payload_sha256, variant_epoch, first_at, delivery_id, payload_offset from inbox
			union all
			select partner_id, message_id, payload_sha256, variant_epoch, first_at, delivery_id, payload_offset from variant
		), version (id) as (
			select unnest((select $4::uuid[]))
			union
			select d.document_id
			from unnest((select $9::text[]), (select $6::text[]), (select $10::text[])) as held (class, number, issuer), lateral (
				select document_id, class, issuer_id, test from document
				where partner_id = $1 and `+pgrows.Seek("number", "held.number")+`) as d
			where held.number <> '' and d.class = held.class collate "C" and coalesce(d.issuer_id, '') = held.issuer and d.test = $11
			union
			select linked.id from version, lateral (
				select unnest(array[supersedes, superseded_by, cancelled_by]) from document
				where octet_length(partner_id) > 0 and document_id between version.id and version.id
				order by document_id nulls first offset 0) as linked (id)
			where linked.id is not null
		), decided as (
			select d.* from version, lateral (select * from document_decision where original_id = version.id offset 0) as d
			where d.stored_key = any((select $5::bytea[])::bytea[]) or d.action <> 'post' and d.held_by <> $7
			union
			select d.* from (select distinct unnest((select $6::text[]))) as held (number), lateral (
				select * from document_decision
				where partner_id = $1 and action = 'hold' and `+pgrows.Seek("number", "held.number")+`) as d
			where d.stored_key = any((select $5::bytea[])::bytea[])
		), message as (
			select partner_id, message_id, payload_sha256, message_index, class, number, function_code, action from decided
			union all
			select d.partner_id, d.message_id, first.payload_sha256, d.message_index, d.class, d.number, d.function_code, 'post'
			from version, lateral (
				select partner_id, message_id, epoch, message_index, class, number, function_code from document
				where octet_length(partner_id) > 0 and document_id between version.id and version.id
				order by document_id nulls first offset 0) as d, lateral (
				select payload_sha256 from payloads
				where partner_id = d.partner_id and message_id = d.message_id and variant_epoch = d.epoch
				order by delivery_id limit 1) as first
			where not exists (
				select from decided
				where partner_id = d.partner_id and message_id = d.message_id and message_index = d.message_index)
		)
		select m.partner_id, m.message_id, encode(m.payload_sha256, 'hex'), m.message_index, v.first_at,
			m.number, m.class, m.function_code, m.action
		from payloads as held, message as m, lateral (
			select first_at, delivery_id, payload_offset from payloads
			where partner_id = m.partner_id and message_id = m.message_id and payload_sha256 = m.payload_sha256 offset 0) as v
		where held.partner_id = $1 and held.message_id = $2 and held.payload_sha256 = $3
			and ((v.delivery_id, v.payload_offset) > (held.delivery_id, held.payload_offset)
				or (m.partner_id, m.message_id, m.payload_sha256, m.action) = ($1, $2, $3, 'absorb') and exists (
					select from decided d
					where (d.partner_id, d.message_id, d.payload_sha256, d.action) = ($1, $2, $3, 'hold')
						and d.number = m.number and d.message_index < m.message_index))
		order by v.delivery_id desc, v.payload_offset desc, m.message_index desc limit (select $8::int)`,
		s.Key.Partner, s.Key.ID, s.Variant[:], s.Originals, s.StoredKeys, s.numbers, SharedNumberRule, Limit,
		s.classes, s.issuers, s.Test)
	if err != nil {
		return nil, fmt.Errorf("find the messages that followed %s: %w", s.Key.ID, err)
	}
	return list, nil
}

func scan(row pgx.CollectableRow) (Message, error) {
	var m Message
	var d model.Document
	err := row.Scan(&m.Partner, &m.MessageID, &m.SHA256, &m.Index, &m.Received, &m.Number, &d.Class, &d.Function, &m.Action)
	m.Received = m.Received.UTC()
	m.Purpose = d.Revision().String()
	return m, err
}
