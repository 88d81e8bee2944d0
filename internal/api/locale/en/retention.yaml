# Partners' windows, the purge and legal holds.
retention.admin_only: Only an administrator can save this change.
retention.advice: "Suggested: {0}, because {1}."
retention.anyway: Data due to be purged even without this change
retention.bad_days: "{0}: “{1}” is not a period. Enter up to 100 years, such as 30 days or 10 years."
retention.by_partner: Retention by partner
retention.change: "Change retention for {0}"
retention.choose: These periods are in force. Choose a partner to see all of its periods, or to preview a change.
retention.column.in_force: In force
retention.column.origin: Set by
retention.column.own: Value for this partner
retention.column.seen: Observed traffic
retention.column.window: Period
retention.years.one: "{0} year"
retention.years.other: "{0} years"
retention.days.one: "{0} day"
retention.days.other: "{0} days"
retention.deletes.originals: "The only originals of documents exchanged with {0} are deleted after {1}. Check how long the law requires you to keep them."
retention.for_good: Forever
retention.from_file: This partner is managed in a file. You can preview a change here, but you must make it in the file.
retention.grace.one: "The purge continues to use the old values for a grace period of at least {0} day. During that time, you can undo the change without losing data."
retention.grace.other: "The purge continues to use the old values for a grace period of at least {0} days. During that time, you can undo the change without losing data."
retention.held: "A legal hold is in force: this partner's messages, documents and records are not purged."
retention.hint: Enter a period such as 30 days or 10 years. Leave a field empty to use the inherited value. Type “off” to keep documents or lasting records forever.
retention.hold_needs_reason: Enter the reason for the legal hold.
retention.hold_reason: Reason for the legal hold
retention.hours.one: "{0} hour"
retention.hours.other: "{0} hours"
retention.in_grace: A change is in its grace period and can still be undone. It takes full effect on
retention.more: Other periods, retention class and legal hold
retention.inherited: Inherited
retention.lead: How long data is kept, and what the purge has removed. Data that is still waiting to be processed, reviewed or delivered is never purged.
retention.limit_warning: "A document that is sent again after {0} is not recognised as a duplicate and may get its former event ID, so consumers must forget IDs by then. Audit entries are deleted at that age too, except those of going live and of a legal hold on the partner."
retention.means.acknowledgements: The stored responses that are sent again when a retry arrives.
retention.means.at_most: Everything about this partner is deleted at this age, even if another period is longer. Only the audit entries of going live and of a legal hold on the partner remain.
retention.means.class: A named set of retention periods defined by the organisation. Leave empty if no class applies.
retention.means.dedup_window: How long retries are recognised after the last delivery of a message.
retention.means.deliveries: The journal entry recorded for each delivery.
retention.means.documents.despatch: Despatch advices, including their lines and packages.
retention.means.documents.invoice: Invoices and credit notes, including their lines.
retention.means.documents.other: Orders, order responses and documents of any other type.
retention.means.grace: How long the old value still applies after a retention period is shortened.
retention.means.legal_hold: Prevents any of this partner's data from being purged.
retention.means.originals: The original files of all documents, with their evidence. They are kept in the archive, or in the database if there is no archive.
retention.means.payloads: The messages exactly as they were received. They are needed to compare payloads when a drift occurs.
retention.means.quarantine: Payloads of refused drifts, and requests that failed verification. A rejected file has the period for payloads.
retention.means.records: Audit entries, earlier settings, known bank accounts and the other records that outlast messages and documents.
retention.means.retry_window: How long the partner may keep resending a message.
retention.means.reuse_after: How long a control reference must be unused before it may be reused for a new interchange.
retention.minutes.one: "{0} minute"
retention.minutes.other: "{0} minutes"
retention.moved: Someone changed this partner after your preview, so nothing was saved. Preview your change again.
retention.no_limit: None
retention.no_partners: There are no partners yet.
retention.of: "Retention for {0}"
retention.origin.class: "Class {0}"
retention.origin.default: Default
retention.origin.organisation: Organisation
retention.origin.partner: This partner
retention.other: Try other values
retention.preview: Preview the change
retention.rests: "Suggestions are based on this partner's traffic ({0})."
retention.save: Save the change
retention.same_as_payloads: Same as payloads
retention.saved: The retention settings have been saved.
retention.seen.no_repeat: No retries have been seen.
retention.seen.no_reuse: No reuse of control references has been seen.
retention.seen.repeat: "The longest time between a message and its retry was {0}."
retention.seen.reuse: "The shortest time before a control reference was reused was {0}."
retention.then: "{0} from {1}"
retention.to_runs: Purge runs
retention.too_short: "“{0}” would be set to {1}, but this partner has resent messages up to {2} after the original."
retention.unchanged: These are the current values. Change a value to see a preview.
retention.window.acknowledgements: Stored responses
retention.window.at_most: Upper limit
retention.window.class: Retention class
retention.window.dedup_window: Duplicate detection
retention.window.deliveries: Journal
retention.window.documents.despatch: Despatch advices
retention.window.documents.invoice: Invoices
retention.window.documents.other: Other documents
retention.window.grace: Grace period
retention.window.legal_hold: Legal hold
retention.window.originals: Archived originals
retention.window.payloads: Payloads
retention.window.quarantine: Quarantine
retention.window.records: Audit entries and other records
retention.window.retry_window: Retry window
retention.window.reuse_after: Reference reuse
retention.would: Data due to be purged under the new periods

archive.current: Last up to date
archive.damaged: Objects in the archive are missing or altered. An operator can list them with “edigw archive verify”.
archive.database: No archive is configured, so the originals stay in the database.
archive.failing: "Archiving is failing, and nothing unarchived will be purged: {0}"
archive.location: Location
archive.title: Archive

inventory.count: Count
inventory.delays: Older than the period
inventory.empty: Nothing is stored about this partner, apart from its current settings.
inventory.kind.acknowledgements: Responses and acknowledgements
inventory.kind.audit_entries: Audit entries
inventory.kind.deliveries: Journal entries
inventory.kind.document_keys: Document keys
inventory.kind.documents: Documents
inventory.kind.drift_copies: Keys of held copies
inventory.kind.earlier_settings: Earlier settings
inventory.kind.events: Events
inventory.kind.hub_copies: Deliveries stored under a hub
inventory.kind.keys: Deduplication keys, with their drifts
inventory.kind.leftovers: Leftover rows
inventory.kind.legal_holds: Legal holds
inventory.kind.originals: Archived originals
inventory.kind.outbound_content: Content of sent messages
inventory.kind.outbound_messages: Sent messages
inventory.kind.payloads: Payloads
inventory.kind.payment_records: Payment records
inventory.kind.purge_reports: Purge reports
inventory.kind.receipt_log: Lines in this gateway's receipt log
inventory.kind.recovery_records: Records from a restore
inventory.kind.source_records: Rejected records and emails
inventory.kind.statistics: Statistics
inventory.kind.supplier_digests: Digests of suppliers and their bank accounts
inventory.lead: The data that is stored about this partner, apart from its current settings. Dates are in UTC.
inventory.next: Next deletion
inventory.next_period: "{0} from {1}"
inventory.of: "Stored data for {0}"
inventory.oldest: Oldest
inventory.overdue: "The latest purge kept data beyond its retention period:"
inventory.partners: "({0} partners)"
inventory.since: "{0}, the oldest from {1}"
inventory.title: Stored data
inventory.until_released: Until released

purge.all: All runs
purge.back: Back to retention
purge.blind: Purge without a preview
purge.by: Started by
purge.clock: Confirm the clock
purge.clock.done: The clock has been confirmed as correct.
purge.clock.why: How did you verify that the database clock is correct?
purge.counted: These counts are based on the retention periods currently in force. Nothing has been removed.
purge.due: Purge due date of the oldest expired deduplication key
purge.ended: Ended
purge.excluded: Expired data that is kept, and why
purge.final: Purged data cannot be recovered.
purge.jumped: The database clock has jumped, or no gateway has been running for a long time. Nothing will be purged until an administrator confirms that the clock is correct.
purge.kind.acknowledgements: Stored responses
purge.kind.alerts: Decided drifts
purge.kind.answers: Partners' answers
purge.kind.deliveries: Journal entries
purge.kind.document_lines: Document lines
purge.kind.document_packages: Document packages
purge.kind.document_decisions: Document decisions
purge.kind.documents: Documents
purge.kind.drift_copies: Drift fingerprints
purge.kind.events: Events
purge.kind.evidence: Signature evidence
purge.kind.guards: Document keys
purge.kind.hub_copies: Deliveries stored under a hub
purge.kind.keys: Deduplication keys
purge.kind.message_states: Message states
purge.kind.originals: Archived originals
purge.kind.payloads: Payloads
purge.kind.outbound_content: Content of sent messages
purge.kind.outbound_messages: Sent messages
purge.kind.records: Audit entries and other records
purge.kind.sent_acknowledgements: Sent acknowledgements
purge.kind.variants: Variants
purge.no_runs: The purge has not run yet.
purge.node: Process
purge.nothing: nothing
purge.now: Purge now
purge.pause: Pause the purge
purge.pause.done: The purge is paused.
purge.pause.why: Reason for pausing (only an administrator can resume the purge)
purge.preview: Preview a purge
purge.previewed: Preview of a purge
purge.reason.dead_message: A dead letter is waiting to be replayed or discarded
purge.reason.grace_period: The shorter period is in its grace period
purge.reason.held_message: A message is held for review
purge.reason.key_stands: The related deduplication key has not been purged yet
purge.reason.legal_hold: Under a legal hold
purge.reason.month_not_ended: The data is deleted by the month
purge.reason.next_purge: Due for the next purge
purge.reason.object_lock: The archive has locked the object
purge.reason.open_drift: A drift is open
purge.reason.open_gap: A sequence gap is open
purge.reason.open_recovery: The recovery after a restore is unfinished
purge.reason.pending: A message is waiting to be processed
purge.reason.purge_blocked: The purge is blocked
purge.reason.purge_overdue: No purge has completed for two days
purge.reason.purge_paused: The purge is paused
purge.reason.scheduled: A later date applies, such as that of the quarantine period or of the purge's next check
purge.reason.shared_record: The entry also concerns a partner with a longer period
purge.reason.undelivered_acknowledgement: An acknowledgement has not been delivered
purge.reason.undecided_invoice: The invoice is in the work queue or awaits its checks
purge.reason.undelivered_effect: An outbound task is unfinished
purge.reason.undelivered_event: A subscriber rejected the event
purge.reason.undelivered_original: A subscription has not yet delivered the original
purge.reason.unfinished_message: A sent message is unfinished
purge.reason.unresolved_record: A rejected record is unresolved
purge.reason.unread_event: The event has not yet been sent to a subscriber
purge.reason.window_in_force: A longer retention period is in force
purge.removed: Removed
purge.resume: Resume the purge
purge.resume.done: The purge has been resumed.
purge.resumes: continues an interrupted run
purge.rows: Rows
purge.run: Purge run
purge.runs: Runs
purge.schedule: Schedule
purge.size: Size
purge.stale: Nothing was purged, because your preview was out of date. Review the updated preview.
purge.started: Started
purge.state.done: Complete
purge.state.failed: Failed
purge.state.none: Has not run yet
purge.state.paused: Paused
purge.state.refused: Refused
purge.state.running: Running
purge.state.stopped: Stopped
purge.success: Last complete run
purge.sum.one: "{0} row, {1}"
purge.sum.other: "{0} rows, {1}"
purge.title: Purge
purge.what: What
purge.why: Reason for keeping
purge.would: Would be removed

holds.add: Place a legal hold on a message
holds.add.done: The message is under a legal hold.
holds.empty: No message or partner is under a legal hold.
holds.whole_partner: All of the partner's data
holds.end: Release
holds.end.done: The hold has been released. The message will be purged when its retention period ends.
holds.end.why: Reason for releasing the hold (the next purge may then remove the message)
holds.key: Deduplication key
holds.key_hint: Copy the deduplication key from the message's page.
holds.submit: Place the hold
holds.unfilled: Enter the deduplication key and a reason.
holds.title: Legal holds
