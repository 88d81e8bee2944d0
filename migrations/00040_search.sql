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

-- By its interchange key, whoever's it is; a line that has none, by its transport key.
create index if not exists delivery_key on only delivery
    (coalesce(message_id, left(transport_id, 200)));
create index concurrently if not exists delivery_default_key on delivery_default
    (coalesce(message_id, left(transport_id, 200)));
create index concurrently if not exists delivery_held_key on delivery_held
    (coalesce(message_id, left(transport_id, 200)));
alter index delivery_key attach partition delivery_default_key;
alter index delivery_key attach partition delivery_held_key;

-- Entries fall anywhere in this one, so they are short.
create index if not exists delivery_digest on only delivery
    (substr(payload_sha256, 1, 7));
create index concurrently if not exists delivery_default_digest on delivery_default
    (substr(payload_sha256, 1, 7));
create index concurrently if not exists delivery_held_digest on delivery_held
    (substr(payload_sha256, 1, 7));
alter index delivery_digest attach partition delivery_default_digest;
alter index delivery_digest attach partition delivery_held_digest;

-- What is first and accepted has no entry in these five. Their last columns spare a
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

create index if not exists delivery_pair on only delivery
    ((verdict || ' ' || outcome), delivery_id, seq) where verdict <> 'first' and outcome <> 'accepted';
create index concurrently if not exists delivery_default_pair on delivery_default
    ((verdict || ' ' || outcome), delivery_id, seq) where verdict <> 'first' and outcome <> 'accepted';
create index concurrently if not exists delivery_held_pair on delivery_held
    ((verdict || ' ' || outcome), delivery_id, seq) where verdict <> 'first' and outcome <> 'accepted';
alter index delivery_pair attach partition delivery_default_pair;
alter index delivery_pair attach partition delivery_held_pair;

-- The other lists. Of a text of any length an index takes the beginning.
drop index concurrently if exists drift_alert_latest;
create index concurrently drift_alert_latest on drift_alert (alert_id, state, severity, class, kind);
drop index concurrently if exists drift_alert_waiting;
create index concurrently drift_alert_waiting on drift_alert (alert_id, severity, class, kind) where state in ('open', 'in_review', 'awaiting_approval');
drop index concurrently if exists audit_entry_who;
create index concurrently audit_entry_who on audit_entry (left(who, 200), at, entry_id);
drop index concurrently if exists audit_entry_action;
create index concurrently audit_entry_action on audit_entry (action, at, entry_id);
drop index concurrently if exists audit_entry_subject;
create index concurrently audit_entry_subject on audit_entry (left(subject, 200), at, entry_id);

-- An empty text or a 0 is added where only a list is to be planned on the index.
drop index concurrently if exists drift_alert_partner_waiting;
create index concurrently drift_alert_partner_waiting on drift_alert ((partner_id || ''), alert_id) where state in ('open', 'in_review', 'awaiting_approval');
drop index concurrently if exists drift_alert_state;
create index concurrently drift_alert_state on drift_alert ((state || ''), alert_id);
drop index concurrently if exists drift_alert_severity;
create index concurrently drift_alert_severity on drift_alert ((severity || ''), alert_id);
drop index concurrently if exists drift_alert_class;
create index concurrently drift_alert_class on drift_alert ((class || ''), alert_id);
drop index concurrently if exists drift_alert_kind;
create index concurrently drift_alert_kind on drift_alert ((kind || ''), alert_id);
drop index concurrently if exists drift_alert_assignee;
create index concurrently drift_alert_assignee on drift_alert (left(lower(assignee), 200), alert_id) where assignee <> '';
drop index concurrently if exists drift_alert_any_key;
create index concurrently drift_alert_any_key on drift_alert ((message_id || ''), alert_id);
drop index concurrently if exists document_any_number;
create index concurrently document_any_number on document ((number || ''), document_id nulls first);
drop index concurrently if exists functional_acknowledgement_any_reference;
create index concurrently functional_acknowledgement_any_reference on functional_acknowledgement ((reference || ''));

-- No id is null: "nulls first" is an order that only the lists of all partners ask for, so
-- that nothing else walks these in place of the primary key.
drop index concurrently if exists effect_latest;
create index concurrently effect_latest on effect (event_id nulls first, partner_id, target);
drop index concurrently if exists functional_acknowledgement_latest;
create index concurrently functional_acknowledgement_latest on functional_acknowledgement (event_id nulls first, partner_id);
drop index concurrently if exists functional_acknowledgement_acceptance;
create index concurrently functional_acknowledgement_acceptance on functional_acknowledgement (acceptance, event_id nulls first, partner_id) where acceptance <> '';
drop index concurrently if exists effect_open;
create index concurrently effect_open on effect (event_id nulls first, partner_id, target) where state + 0 <> 3;
drop index concurrently if exists effect_target;
create index concurrently effect_target on effect ((target || ''), event_id nulls first, partner_id);

-- The condition holds of all. It keeps a stretch of one partner's ids from being read here.
drop index concurrently if exists document_latest;
create index concurrently document_latest on document (document_id nulls first) where octet_length(partner_id) > 0;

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
drop index delivery_key;
drop index delivery_pair;
drop index drift_alert_partner_waiting;
drop index drift_alert_state;
drop index drift_alert_severity;
drop index drift_alert_class;
drop index drift_alert_kind;
drop index drift_alert_assignee;
drop index drift_alert_any_key;
drop index document_any_number;
drop index functional_acknowledgement_any_reference;
drop index document_latest;
drop index effect_open;
drop index effect_target;
