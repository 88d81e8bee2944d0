# Words of the pages about partners. field, hint and option go by the keys of the YAML.
partners.lead: The partners that may send to this gateway, and the status of each connection.
partners.none: No partners yet. An administrator can add a partner by completing a single form.
partners.none_match: No partner matches these filters.
partners.unknown: There is no partner with the ID {0}.
partners.search: Name, ID or identifier, such as 14:9520001000010
partners.in_all: "{0} in all"
partners.last: Last delivery
partners.kept: Managed in
partners.managed_in.file: File
partners.managed_in.console: Console
partners.managed.file: Managed in a file
partners.managed.console: Managed in the console
partners.in_file: This partner is managed in a file, so its settings are read-only here. Change the file and apply it again, or use the Status tab to manage the partner in the console instead. Administrators can still pause the partner and manage its tokens here.
partners.read_only: The configuration of {0} is managed in a file and cannot be changed here. Change the file and apply it again.
partners.take_over: Manage this partner in the console instead of in a file
partners.take_over.only_organisation: Manage the organisation in the console instead of in a file
partners.take_over.means: The settings stay as they are and become editable in the console. Also remove the entry from your file; otherwise, applying the file again will undo the changes made here.
partners.take_over.partner: Manage this partner in the console
partners.take_over.organisation: Manage the organisation {0} in the console
partners.take_over.done: "{0} is now managed in the console. Remember to remove it from your file."
partners.state.active: Active
partners.state.paused: Paused
partners.health: Health
partners.health.receiving: Receiving
partners.health.paused: Paused
partners.health.blocked: Traffic blocked
partners.health.attention: Needs attention
partners.health.failing: Last attempt failed
partners.health.silent: Unusually silent
partners.health.waiting: No messages yet
partners.health.no_certificate: Lacks a valid certificate
partners.health.ending.one: Certificate expires within a day
partners.health.ending.other: Certificate expires in {0} days
partners.health.gaps.one: 1 gap in control references
partners.health.gaps.other: "{0} gaps in control references"

partners.tab.status: Status
partners.tab.settings: Settings
partners.tab.certificates: Certificates
partners.tab.tokens: Tokens
partners.tab.retention: Retention
partners.tab.sheet: Connection sheet
partners.tab.test: Test
partners.tab.yaml: YAML
partners.tab.revisions: Revisions

partners.add: Add a partner
partners.add_lead: Everything except the partner ID and the organisation ID can be changed later, but a live partner cannot return to testing.
partners.create: Create the partner
partners.created: The partner was created. Complete any missing items listed below, then send the partner its connection sheet.
partners.created_for_source: The partner was created. Next, name it in the source that receives its messages, under Connections.
partners.created_without_token: The partner was created, but its token could not be issued ({0}). Issue a token below.
partners.new_organisation: A new organisation…
partners.first_organisation: This is the first partner, so enter the details of your own company too.
partners.http_certificate: If you leave the certificate field empty, a token will be issued. Add a certificate only if the partner authenticates with a TLS client certificate instead.
partners.certificate_later: While the partner is in testing, you can leave the certificate out and add it later.
partners.other_types: Other types, separated by commas
partners.faults: "Nothing was changed. Please correct the following:"
partners.needed: this is required
partners.taken: "{0} already exists; choose another ID"
partners.as2_name_in_file: "the organisation {0} is managed in a file, so add the new AS2 name to that file (current AS2 names: {1})"
partners.saved: The change has been saved and is now in effect.
partners.unchanged: No settings were changed.
partners.moved: Someone changed this partner after you opened the page, so nothing was saved. Open the tab again and repeat your change.
partners.raced: Someone changed the configuration at the same moment, so nothing was saved. Submit the form again.
partners.bad_day: "{0} is not a valid date. Use the format 2027-12-31."
partners.more_in_yaml: All other settings are on the YAML tab.
partners.file: Alternatively, choose a file or drag one here
partners.file_hint: If you choose a file, the text above is ignored.
partners.group.who: The partner
partners.group.ours: Our company
partners.group.how: How messages arrive
partners.group.handling: How messages are handled
partners.group.network: Network
partners.group.http: HTTP
partners.group.as2: Receiving over AS2
partners.group.as4: AS4
partners.group.sending: Documents sent to the partner
partners.field.send.by: Channel for documents
partners.hint.send.by: How outbound orders, invoices and other documents are sent to the partner.
partners.channel_needed: choose a channel, or clear the format and the types that we send
partners.option.send.by.auto: Their AS2 or AS4 URL, if there is one
partners.option.send.by.none: None
partners.option.send.by.as2: AS2
partners.option.send.by.as4: AS4
partners.option.send.by.http: HTTP POST
partners.option.send.by.sftp: SFTP upload
partners.option.send.by.folder: The folder set by --send-dir
partners.field.send.http.url: URL for documents
partners.hint.send.http.url: Only for HTTP.
partners.field.send.http.token_secret: Secret with the bearer token
partners.hint.send.http.token_secret: The name of a file in --secrets-dir, not the token itself.
partners.field.send.as4.service: Service for documents
partners.hint.send.as4.service: Only for AS4. The eb:Service that the partner expects.
partners.field.send.as4.action: Action for documents
partners.hint.send.as4.action: Only for AS4. The eb:Action that the partner expects.
partners.field.send.format: Format
partners.hint.send.format: Documents submitted as JSON are written in this format.
partners.option.send.format.none: Not chosen
partners.option.send.format.eancom-d96a: EANCOM D.96A
partners.option.send.format.eancom-d01b: EANCOM D.01B
partners.option.send.format.x12-004010: X12 004010
partners.option.send.format.x12-005010: X12 005010
partners.option.send.format.peppol-ubl: Peppol UBL
partners.field.send.first_control_number: First control number
partners.hint.send.first_control_number: Set this to continue the numbers of a previous system, for documents or acknowledgements.
partners.field.send.expect_acknowledgement: Expect a 997, 999 or CONTRL
partners.hint.send.expect_acknowledgement: A missing acknowledgement makes the message overdue.
partners.option.send.expect_acknowledgement.auto: For X12, and if EDIFACT requests one
partners.option.send.expect_acknowledgement.always: Always
partners.option.send.expect_acknowledgement.never: Never
partners.field.send.acknowledge_within: Acknowledgement deadline
partners.hint.send.acknowledge_within: For example 90m, 24h or 3d.
partners.field.send.duplicate_codes: Error codes for a duplicate
partners.hint.send.duplicate_codes: The codes with which the partner rejects a document that it already has, such as 186, Z07.
partners.field.send.repeat_within: Repeat for at most
partners.hint.send.repeat_within: How long the partner recognises a copy, such as 10m or 3d. Leave empty for the default of the channel and format.
partners.field.send.on_unknown: If a response is lost
partners.hint.send.on_unknown: Hold the message if the partner does not detect duplicates.
partners.option.send.on_unknown.retry: Retry with the same identifiers
partners.option.send.on_unknown.hold: Hold for an operator
partners.field.send.on_rejection: If an invoice is rejected
partners.hint.send.on_rejection: Applies when an operator rejects an invoice of this partner, or the ERP refuses it. Notes are never sent.
partners.option.send.on_rejection.none: Send nothing
partners.option.send.on_rejection.notify: Send an APERAK, 824 or Invoice Response
partners.field.send.in_flight: Messages in flight
partners.hint.send.in_flight: From 1 to 32. Raise it if the partner's endpoint is slow and accepts parallel requests.
partners.field.send.order: Order of messages
partners.hint.send.order: Choose strict order if the partner requires ascending control numbers.
partners.option.send.order.dependencies: Only dependent documents stay in order
partners.option.send.order.strict: Strictly as submitted
partners.field.send.batch.max_documents: Documents per interchange
partners.hint.send.batch.max_documents: From 2 to 500. Leave it empty to send each submission by itself.
partners.field.send.batch.max_wait: Longest wait for more documents
partners.hint.send.batch.max_wait: For example 30s or 15m. Despatch advices never wait.
partners.transport.http: HTTP
partners.transport.as2: AS2
partners.transport.as4: AS4
partners.transport.source: Email, SFTP or broker
partners.transport.worker: Deferred processing
partners.transport_means.http: Messages are sent in a POST request and authenticated with a token.
partners.transport_means.as2: Messages are signed, and are acknowledged with an MDN.
partners.transport_means.source: The gateway receives the messages through a source that is set up under Connections.
partners.transport_means.as4: Messages are signed and encrypted, and follow an eDelivery or Peppol profile.

partners.field.name: Name
partners.hint.name: The name by which the company is commonly known.
partners.field.id: Partner ID
partners.hint.id: Lower-case letters, digits and hyphens, such as acme-foods. It is part of the URL. Leave empty to derive it from the name.
partners.field.identifiers: Identifiers
partners.hint.identifiers: "The sender IDs in UNB or ISA, one per line, as qualifier:ID. For example: 14:9520001000010 (a GLN) or ZZ:ACME."
partners.field.types: Message types
partners.hint.types: Other types are rejected, except those of the optional classes. If none is selected, the defaults apply. Add FILE to accept files that are not parsed, such as CSV.
partners.field.documents.opt_in: Optional document classes
partners.hint.documents.opt_in: The selected classes are accepted and mapped in every format.
partners.option.documents.opt_in.order: Orders and order changes
partners.option.documents.opt_in.order_response: Order responses
partners.field.speaks_for: Delivers on behalf of
partners.hint.speaks_for: The partners whose interchanges this network may deliver. Their own settings apply to those interchanges.
partners.field.preset: Kind of partner
partners.hint.preset: Sets the defaults for how strictly messages are parsed.
partners.option.preset.standard: Standard (suitable for most partners)
partners.option.preset.strict: Strict (rejects any deviation from the syntax)
partners.option.preset.lenient: Lenient (for legacy systems that reuse control references)
partners.option.preset.edelivery: Access point of an eDelivery network
partners.option.preset.van: Value-added network (VAN) that delivers on behalf of other senders
partners.field.organisation: Our organisation
partners.field.our.name: Our company's name
partners.hint.our.name: Shown in the connection sheet.
partners.field.our.id: Organisation ID
partners.hint.our.id: Lower-case letters, digits and hyphens. Leave empty to derive it from the name.
partners.field.our.identifiers: Our identifiers
partners.hint.our.identifiers: "The recipient IDs in UNB or ISA, one per line, as qualifier:ID. For example: 14:9520002000019 (a GLN) or ZZ:NORDHANDEL. Leave empty to accept any recipient."
partners.field.our.as2.names: Our AS2 name
partners.hint.our.as2.names: The value that the partner sends as AS2-To. Leave empty if the organisation already has an AS2 name.
partners.field.silence: Report silence after
partners.hint.silence: Enter a duration (such as “72h”), “auto” to let the gateway learn the partner's usual schedule, or “off” to never report silence.
partners.field.price_tolerance: Price tolerance
partners.hint.price_tolerance: An invoice is reported if a price differs from the order by more than this percentage, such as “2%”.
partners.field.quantity_tolerance: Quantity tolerance
partners.hint.quantity_tolerance: An invoice is reported if it exceeds the ordered or despatched quantity by more than this percentage, such as “5%”.
partners.field.amount_tolerance: Amount tolerance
partners.hint.amount_tolerance: An invoice may add this much to the ordered value, such as postage, in whole units of its currency.
partners.field.on_drift: When a control reference is reused with different content
partners.hint.on_drift: With either option, the message is held for drift review.
partners.option.on_drift.reject: Tell the partner that the message was rejected
partners.option.on_drift.hold: Tell the partner that the message was received
partners.field.absorb: Drift accepted without review
partners.hint.absorb: The drift classes to treat as duplicates. Select none to review every drift.
partners.option.absorb.formatting: Only the formatting differs
partners.option.absorb.envelope: Only the envelope differs
partners.field.four_eyes: Dual approval
partners.hint.four_eyes: Applies to decisions that post, replace or cancel an invoice, to assigning an emailed invoice, and to going live.
partners.hint.four_eyes.payables: Without it, one person can also confirm a new bank account, payee or supplier, and release any blocked invoice.
partners.option.four_eyes.invoices: Required for invoices
partners.option.four_eyes.off: Not required
partners.field.acceptance: When one message is invalid
partners.hint.acceptance: Applies to interchanges with several messages.
partners.option.acceptance.interchange: The whole interchange is rejected
partners.option.acceptance.message: The other messages are accepted
partners.field.control_reference: Interchange references
partners.hint.control_reference: Determines how the retry of an interchange is recognised.
partners.option.control_reference.unique: Never reused
partners.option.control_reference.unique_per_day: Unique within a day
partners.option.control_reference.unreliable: Unreliable (retries are recognised by payload digest)
partners.field.http.credentials: Authentication
partners.hint.http.credentials: The credentials that a plain HTTP request must include.
partners.option.http.credentials.any: Token or client certificate
partners.option.http.credentials.token: Token only
partners.option.http.credentials.certificate: Client certificate only
partners.option.http.credentials.both: Token and client certificate
partners.field.as2.names: Their AS2 names
partners.hint.as2.names: The values that the partner sends as AS2-From, one per line. AS2 is disabled if this field is empty.
partners.field.as2.signature: Signature
partners.hint.as2.signature: Without a signature, anyone who knows the AS2 names can send as this partner.
partners.option.as2.signature.required: Required
partners.option.as2.signature.optional: Optional
partners.field.as2.encryption: Encryption
partners.hint.as2.encryption: Whether the partner must encrypt its messages with our certificate.
partners.option.as2.encryption.optional: Optional
partners.option.as2.encryption.required: Required
partners.option.as2.encryption.authenticated: Required, with GCM or CCM
partners.field.as2.mdn_hosts: Hosts for asynchronous MDNs
partners.hint.as2.mdn_hosts: Separated by commas. The host and port of the partner's AS2 URL are always allowed.
partners.field.as4.profile: Profile
partners.hint.as4.profile: Both sides must use the same profile.
partners.option.as4.profile.edelivery-1.15: eDelivery 1.15
partners.option.as4.profile.edelivery-2.0: eDelivery 2.0
partners.option.as4.profile.peppol: Peppol
partners.field.as4.from.id: Their party ID
partners.hint.as4.from.id: The PartyId in eb:From.
partners.field.as4.from.type: Their party type
partners.hint.as4.from.type: Leave empty for the profile's default.
partners.field.as4.to.id: Our party ID
partners.hint.as4.to.id: The PartyId in eb:To.
partners.field.as4.to.type: Our party type
partners.hint.as4.to.type: Leave empty for the profile's default.
partners.field.certificates: Their certificate
partners.hint.certificates: Paste the certificate as PEM or base64, or upload a .pem, .cer, .crt or .p7b file. A chain is accepted. Do not include a private key.
partners.field.encryption_certificate: Their encryption certificate
partners.hint.encryption_certificate: Only if the partner uses different certificates for signatures and encryption.
partners.field.label: Label
partners.field.purposes: Used for
partners.field.from: First day
partners.field.until: Last day
partners.hint.label: Optional. A name that distinguishes this certificate from others.
partners.field.payload: Interchange
partners.hint.payload: EDIFACT or X12. Pasted text is sent as UTF-8; an uploaded file is sent unchanged.

partners.waiting: Waiting for the first message
partners.over: No longer in the queue
partners.waiting_means: Nothing has arrived from this partner yet. Delivery attempts appear here as they happen, and failed attempts show the cause.
partners.arrived: Latest deliveries
partners.strangers: Attempts that matched no active partner
partners.strangers_means: These attempts were made in the last hour. They may have come from this partner or from anyone else.
partners.times: "{0} times"
partners.unseen: Is a message from this partner missing?
partners.unseen.network: "Requests that fail before they reach the endpoint cannot be shown. Possible causes: DNS, a firewall, a proxy, the TLS handshake, or a wrong path or method. Ask the partner which URL it used and what response it received."
partners.unseen.names: AS2 and AS4 messages that have an unknown sender or recipient are listed as unknown senders on the overview. Check that the partner's AS2 names or party IDs match the connection sheet.
partners.unseen.process: Some failed attempts, such as those with a wrong token, are not stored in the database. They are shown only by the gateway process that refused them, and only until that process restarts. If you run several processes, check the log of each one.
partners.connection: Connection
partners.since: Added on
partners.no_key: "{0} is missing a private key that it needs to sign receipts or to decrypt this partner's messages. An administrator can create the key here. A self-signed certificate for the key, valid for two years, will then appear in the connection sheet."
partners.no_key_import: If your partners already use one of your certificates, import its private key with “edigw keys import” instead.
partners.no_key_peppol: The Peppol network accepts only certificates that it has issued. Import your certificate with “edigw keys import”, or create a key here and generate a certificate request for it with “edigw keys request”.
partners.make_key: Create our private key
partners.key_made: Our private key is ready. Next, download our certificate below and send it to the partner with this sheet.
partners.other_keys: "Our AS4 private keys were created for a different profile: eDelivery 2.0 uses elliptic curve keys, and the other profiles use RSA keys. Add keys of the right type with “edigw keys create”."
partners.no_way: This partner can deliver only by email, SFTP or broker, through a source that names it. To let it connect directly, set up a token, a client certificate, AS2 names for both sides, or an AS4 profile.
partners.pause.title: Pause and resume
partners.pause.means: While a partner is paused, the gateway stores none of its messages and asks it to retry. If its retries run out before you resume it, it must resend them.
partners.reason.receiving: Nothing holds up this partner's messages.
partners.reason.waiting: The partner has not sent a message yet.
partners.reason.silent: The partner has sent nothing for longer than usual.
partners.reason.failing: The partner's latest request was refused or rejected.
partners.reason.paused: Every message of the partner is refused until you resume it.
partners.pause.ask: Pause {0}?
partners.pause.refuses: The gateway refuses every message from this partner, stores none of them, and asks the partner to retry.
partners.pause.resend: If the partner's retries run out before you resume it, it must resend those messages.
partners.pause.counted: The queue counts the refused messages as blocked traffic until they have arrived.
partners.pause.file: You can also pause a partner that is managed in a file, but applying the file again restores the state set in the file.
partners.pause: Pause this partner
partners.resume: Resume this partner
partners.now.paused: "{0} is paused."
partners.now.active: "{0} can send again."
partners.outcome: Outcome
partners.outcome.accepted: Accepted
partners.outcome.received: Received
partners.outcome.partly: Partly accepted
partners.outcome.rejected: Rejected
partners.outcome.quarantined: Held for review
partners.outcome.dead: Processing failed
partners.outcome.refused: Refused

partners.cause.rejected: The connection works, but the content was rejected.
partners.cause.no-credentials: The request had no token. The partner must send its token in the Authorization header, after the word “Bearer”.
partners.cause.unknown-token: The token is wrong, has expired or has been revoked. Check that it was copied in full, or issue a new one.
partners.cause.other-partner: The token belongs to another partner.
partners.cause.unknown-address: The URL ends in an unknown partner ID.
partners.cause.paused: The partner, or a sender behind it, was paused.
partners.cause.token-needed: This partner must present a token, but did not send a valid one.
partners.cause.certificate-needed: This partner must present a client certificate, but none was received. A proxy may have removed it.
partners.cause.unknown-certificate: The certificate is not configured for this partner and purpose.
partners.cause.expired-certificate: The certificate has expired or was retired.
partners.cause.certificate-not-yet-valid: The certificate is not valid yet.
partners.cause.certificate-not-for-this: The certificate's key usage extension does not allow this purpose.
partners.cause.key-too-short: The certificate's key is too short.
partners.cause.content-too-large: The message is larger than the gateway accepts.
partners.cause.incomplete-body: The connection ended before the whole message had arrived.
partners.cause.request-timeout: The message arrived too slowly.
partners.cause.digest-mismatch: The body does not match the Content-Digest header.
partners.cause.rate-exceeded: The partner exceeded its rate limit.
partners.cause.sender-not-allowed: The interchange's sender or recipient is not among the configured identifiers.
partners.cause.no-as2-names: The AS2-From or AS2-To header is missing or malformed.
partners.cause.unknown-trading-partner: No partner has this pair of AS2-From and AS2-To values. Check that the values are spelled correctly and are not swapped.
partners.cause.authentication-failed: The sender could not be verified. Check that the fingerprint of the partner's signing certificate matches the one configured here.
partners.cause.integrity-check-failed: The content does not match its signature. It may have been modified in transit.
partners.cause.decryption-failed: The message could not be decrypted, or its signature could not be verified.
partners.cause.insufficient-message-security: The message is not signed or encrypted as agreed.
partners.cause.unknown-sender: No active partner has this pair of AS4 party IDs and types.
partners.cause.failed-authentication: The signature could not be verified. Check that the fingerprint of the partner's signing certificate matches the one configured here.
partners.cause.failed-decryption: The message could not be decrypted with any of our private keys.
partners.cause.policy-noncompliance: The message is not signed or encrypted as agreed.
partners.cause.processing-mode-mismatch: The message header does not match the connection sheet.

partners.purposes: Used for
partners.purpose.tls_client: TLS client authentication
partners.purpose.as2_sign: AS2 signatures
partners.purpose.as2_encrypt: AS2 encryption
partners.purpose.as2_decrypt: AS2 encryption
partners.purpose.as4_sign: AS4 signatures
partners.purpose.as4_encrypt: AS4 encryption
partners.purpose.as4_decrypt: AS4 encryption
partners.subject: Subject
partners.fingerprint: SHA-256
partners.certificate.none: This partner has no certificates. No certificate is needed to send messages over HTTP with a token.
partners.certificate.covered: For each purpose listed below, the partner has a valid certificate from now until
partners.certificate.uncovered: The partner has no valid certificate for at least one of the purposes listed below. Ask the partner for a new certificate.
partners.certificate.valid: Valid
partners.certificate.coming: Not in use yet
partners.certificate.ended: Ended
partners.certificate.ending.one: Expires within a day
partners.certificate.ending.other: Expires in {0} days
partners.certificate.today: Today
partners.certificate.horizon: In two years
partners.certificate.window: In use
partners.certificate.overlaps: The validity period overlaps with that of {0}, so the partner can switch without interruption.
partners.certificate.add: Add a certificate
partners.certificate.add_means: Add the replacement before the old certificate expires. Both are accepted while their validity periods overlap.
partners.certificate.first_day: First day (UTC)
partners.certificate.when_valid: Leave empty to use the certificate as soon as it is valid.
partners.certificate.last_day: Last day (UTC)
partners.certificate.at_once: Leave empty to retire the certificate now. A retired certificate stays in this list; a removed one does not.
partners.certificate.no_successor: This certificate has no replacement.
partners.certificate.retire_or_remove: Retire or remove
partners.certificate.retire: Retire
partners.certificate.remove: Remove
partners.certificate.remove_now: Remove now

partners.token.lead: A token lets the partner send messages over HTTP. To replace a token, issue the new one first, and revoke the old one after the partner has switched.
partners.token.none: This partner has no tokens.
partners.token.issue: Issue a token
partners.token.issued: Issued
partners.token.declared: This token is declared in a YAML file. If you revoke it, remove it from the file too.
partners.token.revoked: The token “{0}” has been revoked.
partners.token.title: Token for {0}
partners.token.once: Copy the token now and share it securely. It will not be shown again.
partners.token.try: How to send a message with this token
partners.token.command: "curl -H \"Authorization: Bearer {0}\" --data-binary @invoice.edi {1}"
partners.token.watch: Watch for messages

partners.sheet.lead: "The details that the partner needs in order to connect. They contain no secrets, so you can copy them into an email or print this page to PDF."
partners.sheet.title: Sending from {0} to {1}
partners.sheet.sender: Your ID in UNB or ISA
partners.sheet.recipient: Our ID in UNB or ISA
partners.sheet.speaks_for: You may also send on behalf of
partners.sheet.qualifier: with qualifier {0}
partners.sheet.size: Largest message
partners.sheet.size_as2: "{0} over AS2, and {1} otherwise"
partners.sheet.acknowledgements: CONTRL, 997 or 999
partners.sheet.by.response: Returned in the response (plain HTTP only)
partners.sheet.by.webhook: Sent to your webhook
partners.sheet.by.folder: Written to a folder
partners.sheet.by.as2: Sent to you over AS2
partners.sheet.by.as4: Sent to you over AS4
partners.sheet.by.none: Not sent
partners.sheet.gets: We send you
partners.sheet.refusing: Checks that cause a message to be rejected
partners.sheet.retries: If you get no response
partners.sheet.retries_mean: Resend the message unchanged within {0} days. Retries are recognised for {1} days and are not processed twice.
partners.sheet.server: Our TLS certificate
partners.sheet.url: URL
partners.sheet.example: Example
partners.sheet.token: You will receive the token separately.
partners.sheet.as2_from: Your AS2 ID (AS2-From)
partners.sheet.as2_to: Our AS2 ID (AS2-To)
partners.sheet.rsa: RSA keys must be at least {0} bits long.
partners.sheet.old: Old algorithms accepted
partners.sheet.mdn: MDN
partners.sheet.mdn_sync: Synchronous
partners.sheet.mdn_async: Synchronous, or sent asynchronously to {0}
partners.sheet.we_send: We send to
partners.sheet.as4_receiving: If you receive from us
partners.sheet.as4_requirements: "Eliminate duplicates by eb:MessageId for at least {0} h, return a signed receipt in the HTTP response, and accept the ebMS test service."
partners.sheet.as4_from: Your party (eb:From)
partners.sheet.as4_to: Our party (eb:To)
partners.sheet.type: "Type: {0}"
partners.sheet.role: "Role: {0}"
partners.sheet.agreement: Agreement
partners.sheet.mpc: MPC
partners.sheet.services: Services and actions
partners.sheet.encrypted: Encryption required
partners.sheet.yours: Your certificate “{0}”
partners.sheet.ours: Our certificate “{0}”

partners.test.lead: See what would happen if this partner sent an interchange or presented a certificate now. Nothing is stored or sent.
partners.preview.title: Preview a document to send
partners.preview.lead: See the exact file that the partner would receive, with its envelope. Nothing is stored or sent.
partners.preview.run: Show the preview
partners.preview.result: The partner would receive
partners.preview.cut: Only the first {0} are shown.
partners.field.document: Document
partners.hint.document: JSON, EDIFACT, X12 or XML, as your system would submit it.
partners.test.run: Run the test
partners.test.nothing: Provide an interchange, a certificate or both.
partners.test.payload: Expected result for this interchange
partners.test.certificate: Purposes for which this certificate would be accepted
partners.test.disposition: MDN disposition
partners.test.status: HTTP status
partners.test.answer: The response that the partner would get

partners.yaml.label: All settings as YAML
partners.yaml.hint: This is the format that “edigw partners apply” reads. If you apply these settings from a file, the partner and its organisation become read-only here.
partners.yaml.preview: Preview the changes
partners.yaml.changes: What would change
partners.yaml.apply: Apply these changes
partners.yaml.again: Nothing was applied, because the text or the configuration changed after the preview. Review the updated preview.
partners.yaml.moved: Someone changed this partner after you opened the editor. Check that the changes listed below do not undo that person's changes.
partners.yaml.retention: If a retention period is shortened or a legal hold is released, the purge uses the old value until the grace period is over.
partners.yaml.private_key: The text contained a private key, which has been removed. Nothing was saved. Supply only the certificate, and ask its owner to replace the key.
partners.yaml.other: This editor changes only the partner {0} and its organisation {1}. Their IDs must not be changed.
partners.kind.Partner: Partner
partners.kind.Organisation: Organisation
partners.setting: Setting
partners.before: Before
partners.after: After
partners.long_value: Show the value
partners.revision: Revision {0}
partners.revision.current: Current
partners.revision.created: Created with these settings
partners.revision.stored: Stored
partners.revision.effective: Effective
partners.revision.effective_means: An earlier release stored this revision with its own defaults. The effective values apply while the revision is current, and when it is restored.
partners.revision.back: Restore this revision
partners.revision.again: Nothing was restored, because the configuration changed after the preview. Review the updated preview.
partners.revision.back_means: Restoring this revision undoes every later change, including pauses and retention changes, and creates a new revision. Certificates and tokens stay as they are now.
partners.revision.restore: Restore revision {0}
