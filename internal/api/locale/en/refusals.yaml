# The rows of the work queue about refused requests. A title begins with the cause.
queue.row.refusal.one: "{1}: 1 message was refused"
queue.row.refusal.other: "{1}: {0} messages were refused"
queue.partner_paused: Partner {0} was paused by {1}
queue.unknown_user: an unknown user
queue.refused.other: Faulty request ({0})
queue.refused.no-credentials: No token
queue.refused.token-needed: No valid token
queue.refused.unknown-token: Wrong or revoked token
queue.refused.other-partner: Another partner's token
queue.refused.certificate-needed: No client certificate
queue.refused.unknown-certificate: Unknown client certificate
queue.refused.expired-certificate: Expired certificate
queue.refused.certificate-not-yet-valid: Certificate not yet valid
queue.refused.certificate-not-for-this: Wrong key usage
queue.refused.key-too-short: Key too short
queue.refused.unknown-sender: Unknown sender or recipient ID
queue.refused.authentication-failed: Signature not verified
queue.refused.failed-authentication: Signature not verified
queue.refused.integrity-check-failed: Content does not match its signature
queue.refused.digest-mismatch: Content does not match its digest
queue.refused.decryption-failed: Decryption or signature failed
queue.refused.failed-decryption: Decryption failed
queue.refused.insufficient-message-security: Not signed or encrypted as agreed
queue.refused.policy-noncompliance: Not signed or encrypted as agreed
queue.refused.processing-mode-mismatch: Header differs from the connection sheet
queue.refused.message-expired: Expired timestamp
queue.refused.empty: No content
queue.refused.content-too-large: Too large
queue.refused.too-large: Too large
queue.refused.incomplete-body: Broken upload
queue.refused.request-timeout: Upload timed out
queue.refused.rate-exceeded: Rate limit exceeded
queue.refused.crowded: The gateway was overloaded
queue.refused.spool-share: The partner's share of the spool was full
queue.refused.spool-full: The spool was full
queue.refused.memory: Not enough memory
queue.refused.busy: An earlier copy was in progress
queue.refused.disk-low: Low disk space
queue.refused.not-durable: The database is not durable
queue.refused.internal-error: Internal error
queue.refused.processing-failed: Internal error
queue.refused.partner-paused: The sender was paused
queue.refused.unknown-partner: Unknown partner
queue.resend.paused: Resume the partner, and ask it to resend the messages that it no longer retries. If it is retired, dismiss the row, which then stays away during this pause.
queue.resend.all.one: The message is not stored. Ask the partner to resend it, unless it retries by itself.
queue.resend.all.other: The messages are not stored. Ask the partner to resend them, unless it retries by itself.
queue.resend.stored.one: 1 message is stored. If a change of our settings removes the cause, re-evaluate it; otherwise the partner must resend it.
queue.resend.stored.other: "{0} messages are stored. If a change of our settings removes the cause, re-evaluate them; otherwise the partner must resend them."
queue.row.unstored.one: 1 message is not stored, so the partner must resend it in any case.
queue.row.unstored.other: "{0} messages are not stored, so the partner must resend them in any case."
queue.ends.verified: When each message has arrived, under the same message ID or with the same content. If some have arrived in another form or are not the partner's, dismiss it.
partners.cause.resumed: The partner, or a sender behind it, was paused, and has been resumed.
remedy.resumed: Ask the partner to resend the refused messages.
queue.requests: Refused messages
queue.requests.count.one: 1 message
queue.requests.count.other: "{0} messages"
queue.requests.from: from {0}
queue.requests.any_address: from several addresses
queue.requests.id: Message ID
queue.requests.no_id: No ID
queue.requests.beyond: "{0} requests that were only counted"
queue.requests.size: Size
queue.requests.stored: Stored
queue.requests.resend: Must be resent
queue.requests.omitted.one: 1 further message is not listed.
queue.requests.omitted.other: "{0} further messages are not listed."
queue.resume: Resume
queue.add_certificate: Add certificate
