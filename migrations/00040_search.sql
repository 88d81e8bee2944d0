-- +goose NO TRANSACTION
-- +goose Up
-- What people list and search by (docs/console/search.md). Those that serve the lists of
-- all partners do not begin with one: else a page costs partners times months.
--
-- Those of the journal are on expressions that journal/list.go alone writes, so that no
-- other statement is planned on them, and none of its own on the primary key.
-- migrations.IndexPartitions gives them to the months that were there.

-- The latest of all partners, in a lane for each transport; any other runs with http.
create index if not exists delivery_latest on only delivery
    ((case transport when 'as2' then 1 when 'as4' then 2 when 'worker' then 3 else 0 end), delivery_id, seq);
create index concurrently if not exists delivery_default_latest on delivery_default
    ((case transport when 'as2' then 1 when 'as4' then 2 when 'worker' then 3 else 0 end), delivery_id, seq);
create index concurrently if not exists delivery_held_latest on delivery_held
    ((case transport when 'as2' then 1 when 'as4' then 2 when 'worker' then 3 else 0 end), delivery_id, seq);
alter index delivery_latest attach partition delivery_default_latest;
alter index delivery_latest attach partition delivery_held_latest;

-- A partner's by one transport.
create index if not exists delivery_transport on only delivery
    ((partner_id || ' ' || transport), delivery_id, seq);
create index concurrently if not exists delivery_default_transport on delivery_default
    ((partner_id || ' ' || transport), delivery_id, seq);
create index concurrently if not exists delivery_held_transport on delivery_held
    ((partner_id || ' ' || transport), delivery_id, seq);
alter index delivery_transport attach partition delivery_default_transport;
alter index delivery_transport attach partition delivery_held_transport;

-- Entries fall anywhere in this one, so they are short.
create index if not exists delivery_digest on only delivery
    (substr(payload_sha256, 1, 7));
create index concurrently if not exists delivery_default_digest on delivery_default
    (substr(payload_sha256, 1, 7));
create index concurrently if not exists delivery_held_digest on delivery_held
    (substr(payload_sha256, 1, 7));
alter index delivery_digest attach partition delivery_default_digest;
alter index delivery_digest attach partition delivery_held_digest;

-- What is first and accepted has no entry in these four. Their last columns spare a
-- search with more conditions the table.
create index if not exists delivery_verdict on only delivery
    (verdict, delivery_id, seq, transport, outcome) where verdict <> 'first';
create index concurrently if not exists delivery_default_verdict on delivery_default
    (verdict, delivery_id, seq, transport, outcome) where verdict <> 'first';
create index concurrently if not exists delivery_held_verdict on delivery_held
    (verdict, delivery_id, seq, transport, outcome) where verdict <> 'first';
alter index delivery_verdict attach partition delivery_default_verdict;
alter index delivery_verdict attach partition delivery_held_verdict;

create index if not exists delivery_outcome on only delivery
    (outcome, delivery_id, seq, transport, verdict) where outcome <> 'accepted';
create index concurrently if not exists delivery_default_outcome on delivery_default
    (outcome, delivery_id, seq, transport, verdict) where outcome <> 'accepted';
create index concurrently if not exists delivery_held_outcome on delivery_held
    (outcome, delivery_id, seq, transport, verdict) where outcome <> 'accepted';
alter index delivery_outcome attach partition delivery_default_outcome;
alter index delivery_outcome attach partition delivery_held_outcome;

create index if not exists delivery_partner_verdict on only delivery
    ((partner_id || ' ' || verdict), delivery_id, seq, transport, outcome) where verdict <> 'first';
create index concurrently if not exists delivery_default_partner_verdict on delivery_default
    ((partner_id || ' ' || verdict), delivery_id, seq, transport, outcome) where verdict <> 'first';
create index concurrently if not exists delivery_held_partner_verdict on delivery_held
    ((partner_id || ' ' || verdict), delivery_id, seq, transport, outcome) where verdict <> 'first';
alter index delivery_partner_verdict attach partition delivery_default_partner_verdict;
alter index delivery_partner_verdict attach partition delivery_held_partner_verdict;

create index if not exists delivery_partner_outcome on only delivery
    ((partner_id || ' ' || outcome), delivery_id, seq, transport, verdict) where outcome <> 'accepted';
create index concurrently if not exists delivery_default_partner_outcome on delivery_default
    ((partner_id || ' ' || outcome), delivery_id, seq, transport, verdict) where outcome <> 'accepted';
create index concurrently if not exists delivery_held_partner_outcome on delivery_held
    ((partner_id || ' ' || outcome), delivery_id, seq, transport, verdict) where outcome <> 'accepted';
alter index delivery_partner_outcome attach partition delivery_default_partner_outcome;
alter index delivery_partner_outcome attach partition delivery_held_partner_outcome;

-- The other lists. Of a text of any length an index takes the beginning.
drop index concurrently if exists drift_alert_latest;
create index concurrently drift_alert_latest on drift_alert (alert_id, state, severity, class, kind);
drop index concurrently if exists drift_alert_waiting;
create index concurrently drift_alert_waiting on drift_alert (alert_id) where state in ('open', 'in_review', 'awaiting_approval');
drop index concurrently if exists audit_entry_who;
create index concurrently audit_entry_who on audit_entry (left(who, 200), at, entry_id);
drop index concurrently if exists audit_entry_action;
create index concurrently audit_entry_action on audit_entry (action, at, entry_id);
drop index concurrently if exists audit_entry_subject;
create index concurrently audit_entry_subject on audit_entry (left(subject, 200), at, entry_id);

-- No id is null: "nulls first" is an order that only the lists of all partners ask for, so
-- that nothing else walks these in place of the primary key.
drop index concurrently if exists effect_latest;
create index concurrently effect_latest on effect (event_id nulls first, partner_id, target);
drop index concurrently if exists functional_acknowledgement_latest;
create index concurrently functional_acknowledgement_latest on functional_acknowledgement (event_id nulls first, partner_id);
drop index concurrently if exists functional_acknowledgement_acceptance;
create index concurrently functional_acknowledgement_acceptance on functional_acknowledgement (acceptance, event_id nulls first, partner_id) where acceptance <> '';

-- +goose Down
drop index delivery_latest;
drop index delivery_transport;
drop index delivery_digest;
drop index delivery_verdict;
drop index delivery_outcome;
drop index drift_alert_latest;
drop index drift_alert_waiting;
drop index audit_entry_who;
drop index audit_entry_action;
drop index audit_entry_subject;
drop index effect_latest;
drop index functional_acknowledgement_latest;
drop index functional_acknowledgement_acceptance;
drop index delivery_partner_verdict;
drop index delivery_partner_outcome;
