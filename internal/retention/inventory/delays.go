package inventory

import (
	"fmt"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/internal/store/undelivered"
)

// keyHolds are the holds that a deduplication key can have.
var keyHolds = []struct {
	reason string
	bit    int16
}{{OpenDrift, dedup.HoldDrift}, {HeldMessage, dedup.HoldMessage}, {Pending, dedup.HoldPending}, {DeadMessage, dedup.HoldDead}}

const (
	legallyHeld = "i.message_id in (select h.message_id from legal_hold h where h.partner_id = $1)"
	openDrift   = "a.state in ('open', 'in_review', 'awaiting_approval')"
)

// keyOf returns the from clause for a message's deduplication key, i.
func keyOf(message string) string {
	return "from inbox i where i.partner_id = $1 and i.message_id = " + message
}

// ofKeys selects a column from every variant of the deduplication keys, i, that meet a condition.
func ofKeys(column, condition string) string {
	return fmt.Sprintf(`
		select i.%[1]s from inbox i where i.partner_id = $1 and %[2]s
		union all
		select v.%[1]s from inbox i join variant v using (partner_id, message_id) where i.partner_id = $1 and %[2]s`,
		column, condition)
}

func legalHoldOn(message string) Delay {
	return Delay{LegalHold, "exists (select from legal_hold h where h.partner_id = $1 and h.message_id = " + message + ")"}
}

// holdsOn returns the delays that a legal hold on a message, or a hold on its key, causes.
func holdsOn(message string) []Delay {
	delays := []Delay{legalHoldOn(message)}
	for _, h := range keyHolds {
		when := fmt.Sprintf("exists (select %s and i.hold <> 0 and i.hold & %d <> 0)", keyOf(message), h.bit)
		delays = append(delays, Delay{h.reason, when})
	}
	return delays
}

// keyDelays returns the delays of a message's deduplication key, and of the rows that are not deleted before it.
func keyDelays(message string) []Delay {
	return slices.Concat(holdsOn(message), []Delay{
		{OpenDrift, "exists (select from drift_alert a where a.partner_id = $1 and a.message_id = " + message + " and " + openDrift + ")"},
		{UndeliveredAcknowledgement, unacknowledged("$1", message)},
	}, eventsKeep(message, undelivered.Keys))
}

// unacknowledged returns the condition that an acknowledgement of a message has not been sent.
func unacknowledged(partner, message string) string {
	return `exists (
		select from functional_acknowledgement f join effect e using (partner_id, event_id)
		where f.partner_id = ` + partner + ` and f.message_id = ` + message + ` and e.state <> 3)`
}

// thePartner is the argument for the queries of package undelivered.
const thePartner = "array[$1::text]"

// eventsKeep returns the delays of an item that a query of package undelivered selects.
func eventsKeep(id string, query func(partners string) string) (delays []Delay) {
	for _, reason := range []string{UndeliveredEffect, UndeliveredEvent, UndeliveredOriginal, UnreadEvent} {
		delays = append(delays, Delay{reason, undelivered.Among(id, query(thePartner), "u.reason = '"+reason+"'")})
	}
	return delays
}

// documentDelays includes the documents with which a held one is compared.
var documentDelays = slices.Concat(holdsOn("t.message_id"), []Delay{
	{OpenDrift, `t.number in (
		select unnest(a.documents) from drift_alert a where a.partner_id = $1 and a.kind = 'document' and ` + openDrift + `)`},
	{OpenDrift, fmt.Sprintf(`exists (
		select from drift_alert a where a.partner_id = $1 and a.kind = 'document' and %s and cardinality(a.documents) >= %d)`,
		openDrift, dedup.NamedAtMost)},
	{OpenDrift, `t.document_id in (
		select d.original_id from drift_alert a join document_decision d using (partner_id, message_id)
		where a.kind = 'document' and d.action = 'hold' and ` + openDrift + `)`},
}, eventsKeep("t.document_id::text", undelivered.Documents))

var payloadDelays = func() []Delay {
	// A legal hold also covers a message whose key has been purged.
	delays := []Delay{{LegalHold, "t.payload_id in (" + ofKeys("payload_id", legallyHeld) + `
		union all
		select d.payload_id from legal_hold h join delivery d using (partner_id, message_id) where h.partner_id = $1)`}}
	for _, h := range keyHolds {
		held := ofKeys("payload_id", fmt.Sprintf("i.hold <> 0 and i.hold & %d <> 0", h.bit))
		delays = append(delays, Delay{h.reason, "t.payload_id in (" + held + ")"})
	}
	for _, d := range eventsKeep("i.message_id", undelivered.Keys) {
		delays = append(delays, Delay{d.Reason, "t.payload_id in (" + ofKeys("payload_id", d.When) + ")"})
	}
	return delays
}()

// OutlastsLimit is a condition on the audit entry t. It selects the entries that prove who took a partner live or placed it
// under legal hold. These belong with the partner's settings, so retention.records ends them, but retention.at_most does not.
const OutlastsLimit = `(t.action in ('partner.go_live_requested', 'partner.went_live', 'legal_hold.partner_added', 'legal_hold.partner_ended')
	and exists (select from partner p where p.partner_id = t.partner_id and p.spec #>> '{retention,at_most}' is not null
		and (t.at < now() - rtrim(p.spec #>> '{retention,records}', 'd')::integer * interval '24 hours') is not true))`

// auditDelays covers the entries about a message under legal hold, its deliveries, drifts and documents.
var auditDelays = []Delay{{LegalHold, `t.subject in (
	select h.message_id from legal_hold h where h.partner_id = $1
	union all
	select 'delivery:' || d.delivery_id from legal_hold h join delivery d using (partner_id, message_id) where h.partner_id = $1
	union all
	select a.alert_id::text from legal_hold h join drift_alert a using (partner_id, message_id) where h.partner_id = $1
	union all
	select d.document_id::text from legal_hold h join document d using (partner_id, message_id) where h.partner_id = $1)`}}

// An audit entry about an applied file names no partner. It lists its changes, and stays for the longest of their periods.
const (
	changesPartner   = `t.partner_id is null and t.detail->'changes' @> jsonb_build_array(jsonb_build_object('kind', 'Partner', 'id', $1::text))`
	changesOthers    = `jsonb_array_length(t.detail->'changes') > 1`
	withSharedChange = `
		select change->>'id', at from audit_entry, jsonb_path_query(detail, '$ ? (@.changes.size() > 1).changes[*] ? (@.kind == "Partner")') as change
		where partner_id is null`
)

// packDelays relies on the purge, which marks every expired pack that neither a lock nor a legal hold keeps.
var packDelays = []Delay{
	{ObjectLock, "t.locked_until > now()"},
	{LegalHold, `not t.expired and exists (select from legal_hold h where h.partner_id = $1)`},
}

var eventDelays = func() (delays []Delay) {
	for _, reason := range []string{UndeliveredEffect, UndeliveredEvent, UnreadEvent, UndeliveredOriginal} {
		events := "select partner_id, event_id::text as id, reason from (" + undelivered.Events(thePartner) + ") as e"
		delays = append(delays, Delay{reason, undelivered.Among("t.event_id::text", events, "u.partner_id = $1 and u.reason = '"+reason+"'")})
	}
	return delays
}()

// Conditions on a row of hub_copy. A file can have data of several partners, so a legal hold of any of them keeps it.
const (
	hubCopyOnHold = `exists (select from legal_hold h where h.partner_id = t.hub_id and h.message_id = t.message_id)
		or t.delivery_id in (select d.delivery_id from legal_hold h join delivery d using (partner_id, message_id))
		or t.hub_id in (
			select hub.partner_id from partner hub,
				jsonb_array_elements_text(coalesce(nullif(hub.spec -> 'speaks_for', 'null'), '[]') || to_jsonb(hub.partner_id)) as p (id)
			where p.id in (select partner_id from partner where spec #> '{retention,legal_hold}' = 'true'))`
	hubCopyInReview = `exists (select from inbox i where i.partner_id = t.hub_id and i.message_id = t.message_id and i.hold <> 0)`
)

var hubCopyUnacknowledged = unacknowledged("t.hub_id", "t.message_id")

// HubCopyIsKept is the condition under which the purge keeps an expired row t of hub_copy.
var HubCopyIsKept = hubCopyOnHold + " or " + hubCopyInReview + " or " + hubCopyUnacknowledged

// Queries for Rule.Suspects.
const (
	withLegalHold   = "select partner_id, timestamptz 'epoch' from legal_hold"
	withKeyHold     = "select partner_id, first_at from inbox where hold <> 0"
	withUndelivered = `
		select s.partner_id, timestamptz 'epoch' from purge_run r join purge_step s using (run_id)
		where r.started_at > now() - interval '35 days'
			and s.reason in ('undelivered_effect', 'undelivered_event', 'undelivered_original', 'unread_event')`
	withUnfinishedMessage = `
		select partner_id, created_at from outbound_message where needs_attention
		union all
		select partner_id, created_at from outbound_message where due_at is not null
		union all
		select partner_id, created_at from effect where state <> 3`
)

// withUndeliveredEvent finds the events that outlast a limit in a month that has not ended, which no purge reports.
var withUndeliveredEvent = "select partner_id, " + expiry.TimeOf("event_id") +
	" from (" + undelivered.Events("array(select partner_id from partner)") + ") as e"

// keptByPurge selects the partners of which a recent purge has kept expired rows of a kind. The purge reports a kept row
// again at least once a month.
func keptByPurge(kind string) string {
	return `
		select s.partner_id, timestamptz 'epoch' from purge_run r join purge_step s using (run_id)
		where r.started_at > now() - interval '35 days' and s.kind = '` + kind + `' and s.reason not in ('', 'window_in_force')`
}
