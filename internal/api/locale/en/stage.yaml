# The testing stage of a partner: its checklist, the connection test and going live.
stage.any_type: document
stage.item.connection_in: The partner connects to us
stage.item.connection_out: We connect to the partner
stage.item.document_in: The partner sends a valid {0}
stage.item.document_out: We send a valid {0}
stage.item.acknowledgement_out: The partner gets our acknowledgements
stage.item.acknowledgement_in: We get the partner's acknowledgements

stage.waiting.connection_in: Send the partner its connection sheet, and ask it to send a test message.
stage.waiting.connection_out: Test the connection once the partner has registered us.
stage.waiting.document_in: Ask the partner to send a test {0}.
stage.waiting.document_out: Send a sample, or a test {0} from your own system.
stage.waiting.acknowledgement_out: This is checked when the partner's first document has been accepted.
stage.waiting.acknowledgement_in: This is checked when our first document has arrived.
stage.waiting.channel: The partner has no channel for documents. Choose one under Settings, Channel for documents (send.by).
stage.waiting.sending: "{0} is being sent."
stage.waiting.receipt: The receipt for the latest message has not been delivered yet.
stage.waiting.mdn: The host for asynchronous MDNs is now allowed. Ask the partner to send a message again.
stage.waiting.answer: "{0} {1} has arrived, and awaits the partner's acknowledgement."

stage.passed.connection_in: A message arrived over {0} and was authenticated.
stage.passed.connection_out: "{0} {1} reached the partner."
stage.passed.document_in: "{0} {1} was accepted."
stage.passed.document_out: "{0} {1} reached the partner and was not rejected."
stage.passed.acknowledgement_out: Our {0} was delivered.
stage.passed.receipt_only: An accepted message was answered on its own connection. No separate acknowledgement was due.
stage.passed.acknowledgement_in: The partner acknowledged {0} {1}.
stage.passed.receipt_in: The partner returned a receipt for {0} {1}. No further acknowledgement is expected.

stage.failed.acknowledgement_out: "Our {0} did not reach the partner: {1}"
stage.failed.acknowledgement_unconfirmed: "Our {0} was sent, but the partner did not confirm it: {1}"
stage.failed.acknowledgement_rejected: The partner rejected our {0}. Its reasons are under Acknowledgements.
stage.failed.acknowledgement_in: The partner has not acknowledged {0} {1} in time. Ask it whether it returns acknowledgements, and by which channel.
stage.failed.document_out: "{0} {1}: {2}"
stage.failed.guide: "{0} {1} was accepted, but does not meet the partner's guide. Its page lists the violations. Ask for a corrected document."
stage.waiting.guide: The guide has changed since the last {0} arrived. Ask the partner for another.
stage.failed.status: its status is {0}.

stage.gets.mdn: If an AS2 message requests it
stage.gets.signal: For every AS4 message
stage.gets.contrl_always: For every EDIFACT interchange
stage.gets.contrl_requested: If an EDIFACT interchange requests it in UNB 0031
stage.gets.by_version: For an X12 functional group, depending on its version
stage.gets.group: For every X12 functional group
stage.gets.ta1_requested: If ISA14 requests it, or the X12 envelope is rejected
stage.gets.ta1_always: For every X12 interchange
stage.gets.advice: If a document is held for review or cannot be processed, and after the decision
stage.gets.findings: If a message violates our guide, or a check rejects it
stage.gets.rejection: If an invoice in that syntax is rejected after it was received
stage.gets.document: When we submit one

stage.proof.as2: The partner returned a positive MDN for the test message.
stage.proof.as2_rejected: The partner read the test message and returned a valid MDN. It rejected the content, as expected for a message without a document.
stage.proof.as2_without_mdn: The partner's server took the test message. No MDN is requested, so it is not known whether the partner could read it.
stage.proof.as4: The partner's AS4 test service returned a receipt.
stage.proof.http: The partner's server accepted the test request.
stage.proof.http_rejected: The partner's server answered. It rejected the content, as expected for a request without a document.
stage.proof.sftp: The sign-in succeeded, and the directory exists.
stage.proof.folder: The folder is writable.

stage.failure.private: The partner's address is in a private network. Check the address; if it is right, an administrator must add it to --allow-targets.
stage.failure.unknown_host: The partner's host name does not exist. Ask the partner to confirm its address.
stage.failure.untrusted: The certificate of the partner's server is not trusted, or is for another name. Ask the partner for a valid one, or for its CA certificate.
stage.failure.refused: The partner's server refused the connection. Ask the partner to confirm the address and port, and that the server is running.
stage.failure.as2_unexplained: The partner's AS2 server answered, but rejected the test message without showing that it could read it. It may accept only EDI, so send a sample document instead.
stage.failure.timeout: The partner's server did not answer. Ask the partner to let our public IP address through its firewall.

stage.refused.live: Partner {0} is already live.
stage.refused.incomplete: "The checklist is incomplete: {0}. Complete it, or give a reason for going live anyway."
stage.refused.role: Only an approver can decline a request to go live.
stage.refused.moved: The partner or the request has just changed. Review the checklist, and try again.

partners.stage.testing: Testing
partners.stage.marked: "{0} (testing)"
partners.stage.choice.testing: Test first
partners.stage.choice.live: Live at once
partners.stage.means.testing: Everything exchanged is test data until you choose Go live. No document reaches your own systems.
partners.stage.means.live: Its first invoice is a real one. A live partner cannot return to testing. Available only if your organisation has no second approver.
partners.stage.needs_approval: going live needs a second approver. Choose “Test first” and then “Go live”, or answer in Setup that there is no second approver
partners.group.stage: Testing and agreed documents
partners.field.stage: Stage
partners.field.agreed_types.receive: The partner sends us
partners.hint.agreed_types.receive: Each selected type is accepted from the partner, and must be tested before going live. If you select none for a new partner, invoices and despatch advices are accepted in any format.
partners.field.agreed_types.send: We send the partner
partners.hint.agreed_types.send: Each selected type must be tested before going live. XML is not offered, because it cannot be marked as test data.
partners.awaits_certificate: No message can be exchanged until the partner's certificate is added. Ask the partner for it, and confirm its fingerprint by phone.
partners.awaits_certificate.link: Add the certificate
partners.sheet.testing: This connection is being tested. Documents have no business effect until we tell you that it is live.

checklist.title: Checklist for going live
checklist.lead: Everything exchanged with this partner is test data. No document reaches your own systems.
checklist.progress: "{0} of {1} passed"
checklist.state.passed: Passed
checklist.state.waiting: Waiting
checklist.state.failed: Failed
checklist.gets: The partner gets
checklist.details: Details
checklist.test: Test the connection
checklist.test_passed: The connection test passed.
checklist.test_failed: The connection test failed. The cause is shown below.
checklist.send_sample: Send a sample {0}
checklist.send_file: Send your own file
checklist.sample_queued: The sample {0} {1} has been queued.
checklist.outbound: Sending
checklist.outbound.untested: Not tested since the channel was set up.

go_live.title: Go live
go_live.ready: Every test has passed.
go_live.not_ready: Complete the tests first, or give a reason for going live without them.
go_live.pending: "{0} has asked to go live. A second person with the approver role must approve."
go_live.review: Review the request
go_live.means.production: From then on, this partner's documents are real, and reach your own systems.
go_live.means.tests: Documents from the testing stage remain test data. The partner must send any real ones again.
go_live.means.final: A live partner cannot return to testing.
go_live.open_items: "These tests have not passed:"
go_live.reason: Reason for going live anyway
go_live.reason_hint: Recorded in the audit log, with the open tests.
go_live.needs_approval: Dual approval applies, so the partner stays in testing until a second person approves.
go_live.no_approver: Going live needs a second person, and nobody could approve yet. Invite an approver first, and return when they have set their password. To work alone, turn dual approval off in the partner's settings.
go_live.invite: Invite an approver
go_live.settings: Open the settings
go_live.stuck: Nobody can approve this request, because an approver needs access from before it was made. Invite one if there is none, then withdraw the request and make it again.
go_live.admin_only: An administrator can take this partner live.
go_live.confirm: Go live now
go_live.request: Request approval
go_live.requested: Going live has been requested. The request is in the queue for an approver.
go_live.done: The partner is live.
go_live.tell: Tell the partner now, and ask it to send any real documents from the testing stage again.
