# The list of outbound messages, a message's page and the upload form.
section.sent: Sent
sent.lead: Documents that you send to partners appear here, with their status.
sent.none: Nothing has been submitted yet.
sent.show: Show
sent.show.all: All messages
sent.show.true: Only those that need attention
sent.submitted: Submitted
sent.control: Control number
sent.documents_count: "{0} documents"
sent.test: Test
sent.replaced: Replaced
sent.closed: Closed
overview.queued.one: "{0} message is queued"
overview.queued.other: "{0} messages are queued"
outbox.target.document: Outbound message

sent.status: Status
sent.status.held: Held
sent.status.queued: Queued
sent.status.sent: Sent
sent.status.delivered: Delivered
sent.status.accepted: Accepted
sent.status.rejected: Rejected
sent.status.overdue: Overdue
sent.status.unknown: Unknown
sent.status.failed: Failed
sent.status.cancelled: Cancelled

sent.sentence.held: This message has not been sent, because it may repeat an earlier document.
sent.sentence.queued: This message is waiting to be sent to {0}.
sent.sentence.retrying: This message has not reached {0} yet, and the gateway will try again.
sent.sentence.sent: This message was transferred, but {0} has not confirmed that it arrived.
sent.sentence.delivered: "{0} has confirmed that this message arrived."
sent.sentence.awaiting: "{0} has confirmed that this message arrived, but has not yet accepted or rejected it."
sent.sentence.accepted: "{0} has accepted this message."
sent.sentence.accepted with errors: "{0} has accepted this message, but reported errors."
sent.sentence.partly accepted: "{0} has rejected part of this message, and may have accepted the rest."
sent.sentence.rejected: "{0} has rejected this message."
sent.sentence.overdue: This message was transferred, but {0} has not confirmed it in time; ask whether it arrived.
sent.sentence.overdue_acknowledgement: This message arrived, but the functional acknowledgement from {0} is late.
sent.sentence.unknown: This message may or may not have arrived; ask {0} before you send it again.
sent.sentence.unknown_acceptance: This message arrived, but the responses from {0} do not show whether it was processed.
sent.sentence.unknown_retrying: This message may have arrived, and the gateway will check or repeat it under the same identifiers.
sent.sentence.failed: This message has not reached {0}, and the gateway has stopped trying.
sent.sentence.cancelled: This message was cancelled before it reached {0}.
sent.sentence.change_rejected.one: "{1} has rejected the change to order {2}. Ask the supplier what it will deliver, and then close this message."
sent.sentence.change_rejected.other: "{1} has rejected the changes to orders {2}. Ask the supplier what it will deliver, and then close this message."
sent.sentence.order_or_change_rejected.one: "{1} has rejected order {2} or a change to it. Ask the supplier what it will deliver before you order again, and then close this message."
sent.sentence.order_or_change_rejected.other: "{1} has rejected orders {2} or changes to them. Ask the supplier what it will deliver before you order again, and then close this message."
sent.sentence.order_rejected.one: "{1} has rejected order {2}. Order the goods elsewhere or agree on a new order, and then close this message."
sent.sentence.order_rejected.other: "{1} has rejected orders {2}. Order the goods elsewhere or agree on new orders, and then close this message."

sent.response.accepted: Order accepted
sent.response.changed: Order accepted with changes
sent.response.rejected: Order rejected
sent.response.received: Order received
sent.response.withdrawn: Order response withdrawn
queue.send.change_rejected: The supplier has rejected the change to the order.
queue.send.order_or_change_rejected: The supplier has rejected the order or a change to it.
queue.send.order_rejected: The supplier has rejected the order.

sent.title: "{0} {1} to {2}"
sent.download: Download content
sent.paused: Nothing is sent while outbound delivery is paused.
sent.due: "Response due by:"
sent.failure: "Last attempt:"
sent.errors: "The partner reported these errors:"
sent.repeats_itself: The message contains document {0} more than once.
sent.earlier: Open the earlier message
sent.replaced_by: Open the message that replaced this one
sent.reissue_of: Open the message of which this is a reissue
sent.closed_at: "Closed by an operator:"
sent.sender: Sender
sent.recipient: Recipient
sent.size: Size
sent.key: Idempotency key
sent.purged: The content and evidence have been purged.
sent.acceptance: Partner's result

sent.timeline: Timeline
sent.origin.api: API
sent.origin.console: Console
sent.origin.folder: Folder
sent.origin.reissue: Reissue
sent.origin.rejection: Rejection of an invoice
sent.attempt.sent: Transferred
sent.attempt.delivered: Delivered
sent.attempt.rejected: Rejected by the partner
sent.attempt.unknown: Attempt with an unknown result
sent.attempt.failed: Attempt failed
sent.receipt.delivered: Positive MDN received
sent.receipt.rejected: Negative MDN received
sent.receipt.unknown: Inconclusive MDN received
sent.transport_id: AS2 or AS4 message ID
sent.evidence: Download the partner's response
sent.evidence_signed: Download the signed receipt
sent.answer: "{0} received"
sent.open_answer: Open the {0}
sent.level.interchange: Interchange
sent.level.group: Group
sent.level.message: Message
sent.level.document: Document
sent.warning: "Warning in the receipt:"
sent.test_mismatch: Not applied, because only one of the two is test data.
sent.forgotten.link: Show the submissions that a restore removed
sent.forgotten.title: Forgotten submissions
sent.forgotten.lead: A restore removed these submissions from the database. A new one with the same key or document number is held; ask the partner before you release it.
sent.forgotten.empty: The receipt log shows no forgotten submissions.
sent.forgotten.incomplete: The receipt log is disabled or incomplete, so more submissions may have been forgotten.
sent.forgotten.count: "Forgotten submissions: {0}"
sent.forgotten.documents: "Documents: {0}"
sent.forgotten.attempt: First attempt

sent.action.release: Release the message
sent.action.cancel: Cancel the message
sent.action.resend: Resend (same identifiers)
sent.action.reissue: Reissue (new identifiers)
sent.action.close: Close the message
sent.explain.release: The message is sent as a new interchange. Release it only if the partner should process it in addition to the earlier one.
sent.explain.cancel: The message is never sent. If it already has a control number, that number remains unused.
sent.explain.resend: The same bytes are sent again with the same control number and message ID, so a partner that already has them can recognise the copy. Choose this if the message may not have arrived.
sent.explain.reissue: The documents are sent as a new message with new identifiers, so the partner will process them even if it has processed the original. Choose this only if the partner has rejected the original or confirmed that it is lost. Otherwise, resend.
sent.explain.close: The gateway makes no further attempts, and the message no longer needs attention. Its status does not change.
sent.confirm.release: Release and send
sent.confirm.cancel: Cancel the message
sent.confirm.resend: Resend now
sent.confirm.reissue: Reissue and send
sent.confirm.close: Close the message
sent.done.release: The message is queued.
sent.done.cancel: The message was cancelled.
sent.done.resend: The message is queued to be sent again.
sent.done.reissue: The documents were reissued as this new message.
sent.done.close: The message was closed.
sent.did.release: Released
sent.did.cancel: Cancelled
sent.did.resend: Resend requested
sent.did.reissue: Reissued
sent.did.close: Closed
sent.payable: The partner could pay this document twice. State why it is safe to send.
sent.note: Note for the audit log
sent.note_optional: Note for the audit log (optional)

sent.all.release: Release all matching messages
sent.all.cancel: Cancel all matching messages
sent.all.resend: Resend all matching messages
sent.all.reissue: Reissue all matching messages
sent.all.close: Close all matching messages
sent.all.scope: This applies to every message that matches the filter, including those on later pages.
sent.all.done: "Messages changed: {0}. Skipped because of their status: {1}."
sent.all.none: "Nothing was changed, because the action applies to no message that matches the filter now. Skipped because of their status: {0}."
sent.all.more: Only the oldest {0} messages were handled. Repeat the action, or use the command line.

sent.queue.badge: Paused
sent.queue.paused: Sending to {0} is paused after repeated failures.
sent.queue.waiting.one: "{0} message is waiting."
sent.queue.waiting.other: "{0} messages are waiting."
sent.queue.explain: The gateway tries one message from time to time, and whenever the partner's settings change. Sending resumes when one succeeds.
sent.queue.next: "Next attempt:"
sent.queue.resume: Try now
sent.queue.resumed: The gateway is trying the queue of {0} now.
sent.set_aside: This message keeps failing while others succeed. It is still retried, and only messages that depend on it wait.
sent.collected: This interchange was collected from {0} submissions. An action applies to all of them.

sent.new: Send a document
sent.new.lead: Submit a finished EDIFACT or X12 interchange, an XML or JSON document, or bare messages, for which the gateway writes the envelope.
sent.new.by_envelope: The recipient in the envelope
sent.new.partner_hint: Choose the partner if the document has no envelope.
sent.new.file: File
sent.new.file_hint: Up to {0}. Send larger files with the command line or the API.
sent.new.text: Or paste the content
sent.new.key: Idempotency key (optional)
sent.new.key_hint: Without a key, the same content is sent only once. Enter a new key to submit it again, for example after cancelling it.
sent.new.submit: Validate and send
sent.new.empty: Choose a file or paste the content.
sent.new.invalid: Nothing was sent. Correct these errors and submit the document again.
sent.new.done: The document was submitted.
sent.new.repeated: This content was already submitted, so nothing new is sent. This is the existing message.
sent.new.warning: "Warning: {0}"
sent.at.element: Segment {0} ({1}), element {2}
sent.at.segment: Segment {0} ({1})
sent.at.byte: Byte {0}
