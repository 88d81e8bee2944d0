# The search for messages; the pages of a message, a reception and a document.
messages.lead: Every delivery from a partner appears here, with its outcome.
messages.search: Search
messages.clear: Clear
messages.after: From (UTC)
messages.before: Before (UTC)
messages.none: No message has arrived yet.
messages.none_found: No message matches.
messages.none_by_number: Part of a name or number needs at least three characters. Other references must be complete.
messages.first_order_only: If a document has several order numbers, only its first order number is searched.
messages.exact: Exact match
messages.none_by_digest: The search matches the digest of a single interchange. A file has a different digest if it ends with a line break or contains several interchanges. Try searching by control reference.
messages.bad_digest: A SHA-256 digest has 64 hexadecimal digits (0 to 9 and a to f). Paste the full digest.
messages.bad_time: "“{0}” is not a valid time. Use the format 2026-11-27T14:30."
messages.unknown: This partner has no message with this deduplication key. It may have been purged.

messages.message: Message
messages.number: Document number
messages.no_number: No document
messages.key: Deduplication key
messages.interchange_digest: Interchange SHA-256
messages.digest: SHA-256
messages.id: ID
messages.type: Type
messages.type.220: Order (220)
messages.type.231: Order response (231)
messages.type.351: Despatch advice (351)
messages.type.380: Commercial invoice (380)
messages.type.381: Credit note (381)
messages.size: Size
messages.received: Received
messages.from: From
messages.filename: File name
messages.certificate: Certificate
messages.answer: Response
messages.status: HTTP {0}
messages.ms: "{0} ms"
messages.rule: Rule {0} in the outcome table (see the documentation)

messages.transport: Transport
messages.transport.http: HTTP
messages.transport.as2: AS2
messages.transport.as4: AS4
messages.transport.kafka: Kafka
messages.transport.rabbitmq: RabbitMQ
messages.transport.sftp: SFTP
messages.transport.imap: Email
messages.transport.worker: Deferred processing
messages.transport.webhook: Webhook
messages.transport.folder: Folder
messages.transport.source: Reply to the message source
messages.verdict: Recognised as
messages.verdict.first: New
messages.verdict.duplicate: Retry
messages.verdict.retry: New attempt
messages.verdict.re-evaluation: Re-evaluation
messages.verdict.correction: Correction
messages.verdict.completion: Completion
messages.verdict.reuse: Reused number
messages.verdict.drift: Drift
messages.verdict.mixed: Mixed
messages.verdict.refused: Failed verification
messages.outcome: Outcome
messages.outcome.accepted: Accepted
messages.outcome.partly: Partly accepted
messages.outcome.rejected: Rejected
messages.outcome.quarantined: Held
messages.outcome.received: Received for later processing
messages.outcome.dead: Dead letter
messages.outcome.refused: Refused
messages.outcome.superseded: Replaced
messages.outcome.imported: Imported
messages.outcome.recorded: Recorded
messages.outcome.digest-mismatch: Body does not match its digest
messages.outcome.authentication-failed: Sender could not be verified
messages.outcome.decryption-failed: Could not be decrypted or verified
messages.outcome.decompression-failed: Could not be decompressed
messages.outcome.integrity-check-failed: Changed after signing
messages.outcome.insufficient-message-security: Not signed or encrypted as agreed

messages.validation: Acceptance checks
messages.validation.valid: Passed
messages.validation.partly: Partly passed
messages.validation.invalid: Invalid
messages.validation.undecided: Not validated
messages.validation.unverified: Not verified
messages.processing: Processing
messages.processing.processed: Processed
messages.processing.once: Already done
messages.processing.partly: Partly processed
messages.processing.pending: Waiting
messages.processing.held: Held for review
messages.processing.decided: Drift decided
messages.processing.dead: Dead letter
messages.processing.superseded: Replaced
messages.processing.none: Not processed
messages.acknowledgement: Acknowledgement
messages.acknowledgement.delivered: None queued or failed
messages.acknowledgement.refusal: Refusal
messages.acknowledgement.pending: Pending
messages.acknowledgement.failed: Failed

messages.raw: Download raw bytes
messages.request: Download with headers
messages.evidence: Download evidence
messages.open: Open the message
messages.drift: A drift for this message is waiting for a decision.
messages.drift_review: Review the drift
messages.stale: The settings or rules have changed since this message was received. You can re-evaluate the message; the result of a dry run is shown first.
messages.re_evaluate: Re-evaluate…
messages.dead: Processing failed in the gateway. Once the cause is fixed, replay the message from
messages.next_try: "Waiting to be processed. Next attempt:"
messages.variants: Contents
messages.carried: Interchanges
messages.in_all: "{0} in all"
messages.kept: Deduplication key kept until
messages.kept_longer: or later if work on the message is unfinished
messages.withheld: Values from the payload are hidden. An administrator can give you permission to see them.
messages.more: This page is truncated. Download the evidence for the full record.
messages.cut: Only the beginning is shown. Download the evidence for the full text.
messages.keys: Go to the next or previous finding in the content
messages.tabs: Parts of the message
messages.tab.timeline: Timeline
messages.tab.content: Content
messages.tab.receptions: Deliveries
messages.tab.acknowledgements: Acknowledgements
messages.tab.documents: Documents
messages.tab.events: Events
messages.tab.audit: Audit

messages.step.first: First seen
messages.step.received: Received over {0}
messages.step.worked: Deferred processing started
messages.step.from: "{0} from {1}"
messages.step.signed: Signature verified with certificate “{0}”
messages.step.document: "{0} {1} stored"
messages.step.drift: Drift found
messages.step.decided: Drift decided by {0}
messages.step.queued: "{0} queued"
messages.step.sent: "{0} delivered"
messages.step.unsent: The gateway stopped trying to deliver the {0}
messages.step.answered: "Partner's answer to the {0}: {1}"

messages.findings: Findings
messages.findings_told: Findings in the response
messages.findings_show: Show the findings in the content
messages.findings_more: And {0} more.
messages.severity.error: Error
messages.severity.warning: Warning
messages.severity.note: Note
messages.place: Segment {0} {1}
messages.xml_place: Line {0}, column {1}
messages.byte: Byte {0}
messages.content_lead: The content is parsed with the partner’s current settings. Each view is recorded in the audit log.
messages.unfold: Show all values
messages.fold: Hide the values
messages.parsed: Parsed
messages.text: Raw text
messages.unparsed: This payload ({0}) is too large to parse here, so it is shown as text. To see its structure, download it and run “edigw inspect”.
messages.so_far: Up to {0} of {1}
messages.no_content: No payload is stored under this deduplication key. The payload has been purged or was never stored here.

messages.reception: Delivery
messages.refused: Delivery that failed verification
messages.refused_cause: Error sent to the partner
messages.refused_agreed: View this partner's connection sheet
messages.refused_lead: Nothing was processed. Once the cause is fixed, the partner can resend the message with the same ID.
messages.all_receptions: Only the latest deliveries are listed. Show all deliveries
messages.no_receptions: No deliveries of this message are recorded in the journal.
messages.receipt: Receipt as sent
messages.receipt_part: Stored result for this interchange
messages.queued: Queued
messages.last_attempt: Last attempt
messages.failure: Last failure
messages.acceptance: The partner’s answer
messages.leaving.pending: Pending
messages.leaving.started: Being sent
messages.leaving.done: Delivered
messages.leaving.given_up: Failed
messages.leaving.withdrawn: Withdrawn
messages.leaving.unknown: Delivery uncertain
messages.to_acknowledgements: Open in Acknowledgements
messages.no_acknowledgements: No acknowledgement is stored for this message.
messages.event: Event
messages.attempts: Deliveries to subscribers
messages.no_attempts: No attempts have been logged.
messages.no_events: No events were found for this message.
messages.more_events: Only the first {0} events are shown. The rest are available from the event feed.
messages.no_audit: The audit log has no entries for this message.
messages.no_documents: No document is stored for this message.

messages.class.invoice: Invoice
messages.class.despatch: Despatch advice
messages.class.order: Order
messages.class.order_change: Order change
messages.class.order_response: Order response
messages.class.generic: Document
messages.document.live: Live
messages.document.held: Held
messages.document.state.replaced: Replaced
messages.document.state.cancelled: Cancelled
messages.document.state.cancellation: Cancellation
messages.document.test: Test
messages.document.superseded: A later version has replaced this document.
messages.document.cancelled: This document was cancelled.
messages.document.revision: Version
messages.document.kept: Kept until
messages.document.issued: Issue date
messages.document.due: Due date
messages.document.order: Order
messages.document.lines: Lines
messages.document.line: Line
messages.document.item: Item
messages.document.quantity: Quantity
messages.document.price: Price
messages.document.amount: Amount
messages.document.packages: Packages
messages.document.sscc: SSCC

parts.title: Attachments and other parts
parts.part: Part
parts.reason: Reason
parts.unnamed: (no name)
parts.outcome.opened: Opened
parts.outcome.posted: Posted
parts.outcome.copy: Copy
parts.outcome.ignored: Ignored
parts.outcome.unread: Not read
parts.outcome.held: Held
parts.outcome.pending: Received for later processing
parts.outcome.rejected: Rejected
messages.decisions: Rules applied
messages.decision.rule: Rule
messages.decision.original: Compared with
messages.decision.held_by: First held by
messages.decision.earlier: Earlier document
