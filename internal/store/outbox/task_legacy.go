package outbox

import "github.com/jackc/pgx/v5"

// This file keeps tasks compatible with the releases before migration 00057, which may run beside this one. They do
// not know effect.kind or effect.data: they leave the kind 0, and keep the task's data in the body of its outbox row.
// When no such release can run any more, delete queueLegacyData and let effect.data take precedence in taskDataSQL.

// taskKindSQL is the TaskKind of effect e. The earlier releases have a fixed set of targets, which gives the kind of
// their tasks; only AcknowledgementSource sends two kinds.
const taskKindSQL = `(case
	when e.kind <> 0 then e.kind
	when e.target = '` + MDNTarget + `' then 2
	when e.target = '` + AcknowledgementSource + `' and '` + ReceiptType + `' = (
		select f.type from functional_acknowledgement f where f.partner_id = e.partner_id and f.event_id = e.event_id) then 2
	when e.target in ('` + AcknowledgementWebhook + `', '` + AcknowledgementFolder + `', '` + AcknowledgementAS2 + `', '` +
	AcknowledgementAS4 + `', '` + AcknowledgementSource + `') then 1
	else 0 end)::int2`

// hasLegacyData selects the outbox rows o in which the earlier releases keep task data. Subscribers never see them.
const hasLegacyData = `o.type in ('` + AcknowledgementDue + `', '` + ReceiptDue + `')`

// taskDataSQL is the taskData of effect e, whose event is o. Where both copies exist, the body is the newer one,
// because every release updates it.
const taskDataSQL = `case when ` + hasLegacyData + `
	then coalesce(e.data, '{}') || jsonb_strip_nulls(jsonb_build_object(
		'checks', o.body->'checks', 'refusals', o.body->'refusals', 'address', o.body->'address'))
	else e.data end`

// queueLegacyData copies a change of task data to where the earlier releases read it. Without the copy they would
// ignore the MDN for a 997 that this release sent, and would send a receipt to an outdated address.
func queueLegacyData(b *pgx.Batch, r EffectRef, change taskData) {
	b.Queue(`
		update outbox o set body = o.body || $4
		from effect e where `+taskAndEvent+` and `+hasLegacyData+` and o.body || $4 <> o.body`,
		r.Partner, r.Event, r.Target, change)
}
