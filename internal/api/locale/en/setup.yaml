# First-run setup, and the steps of connecting a partner.
setup.title: Setup
setup.lead: The answers become the defaults for your organisation's partners. You can return here from the Organisation page.
setup.link: Archive period and second approver
setup.unanswered: Original invoices are kept for ten years after the year of receipt unless you choose another period.
setup.unknown: There is no organisation with the ID {0}.
setup.in_file: "The organisation {0} is managed in a file. In that file, set “originals” under “retention” to the archive period, and add “four_eyes: off” if there is no second approver."
setup.company: Your company
setup.archive: How long must originals be archived?
setup.archive.why: Tax law usually requires invoices to be kept in their original form for several years. By default, they are kept for ten years after the year of receipt (11 years in all), with their signatures and acknowledgements.
setup.archive.choose: Choose a period
setup.archive.hint: Counted from receipt. If your legal period starts at the end of the year, add one year. Choose 90 days only if another system archives the originals.
setup.archive.shorter: a shorter period deletes data, so change the organisation's retention on a partner's YAML tab, which previews the purge
setup.years.one: 1 year
setup.years.other: "{0} years"
setup.approver: Is there a second approver?
setup.approver.why: A second person must then approve a decision that posts, replaces or cancels an invoice that was resent with different content. They also approve assigning an emailed invoice to a partner, taking a partner live, and switching invoice checking on or off.
setup.approver.payments: If you check invoices before payment, they also approve a new bank account, payee or supplier, and the release of an invoice that bills twice, is from a blocked supplier, exceeds an approval limit or was rejected by someone else.
setup.approver.yes: Yes, a colleague will approve
setup.approver.no: No, one person decides
setup.approver_means.yes: These decisions wait until another user with the approver or administrator role approves them.
setup.approver_means.no: These decisions take effect immediately and are recorded in the audit log.
setup.existing.one: Apply this answer to the existing partner too
setup.existing.other: Apply this answer to the {0} existing partners too
setup.continue: Save and add a partner
setup.skip: Skip for now
setup.saved: Originals will be kept for {0}.
setup.saved.yes: Invoice decisions require a second approver; invite that person under Users before the first invoice arrives.
setup.saved.no: Invoice decisions require no second approver.
setup.shorter: "These partners have a shorter period of their own; see their Retention tab: {0}."
setup.differing: "These partners keep their own approval setting; change it on their Settings tab or in their file: {0}."
partners.field.archive: Keep originals for
partners.field.approver: Second approver
partners.field.our.payment_checks: Payment checks

partners.group.acknowledgements: Where 997, 999 and CONTRL are sent
partners.field.acknowledge_by: Send acknowledgements
partners.hint.acknowledge_by: An MDN or AS4 receipt confirms only the transport. The 997, 999 or CONTRL is a separate message.
partners.option.acknowledge_by.response: In the response (plain HTTP only)
partners.option.acknowledge_by.as2: Over AS2
partners.option.acknowledge_by.as4: Over AS4
partners.option.acknowledge_by.webhook: To the partner's webhook
partners.option.acknowledge_by.folder: To the folder set by --acknowledgement-dir
partners.option.acknowledge_by.none: Never (the partner expects none)
partners.add_like: Add to another organisation
partners.like: "This adds {0}, a partner of {1}, to another organisation. Its certificates, message types and reading settings are copied too, but not its tokens, guides, checks or retention. If a hub or source delivers for it, list the new partner there as well."
partners.field.advise_findings: Report broken rules in an APERAK or 824
partners.hint.advise_findings: These give the text of each broken guide rule and rejecting check. Send them only if the partner has agreed.
partners.option.advise_findings.false: "No"
partners.option.advise_findings.true: "Yes"
partners.field.contrl: Send a CONTRL
partners.option.contrl.requested: If the interchange requests it
partners.option.contrl.always: Always
partners.option.contrl.never: Never
partners.field.advise_by: Send APERAK and 824
partners.hint.advise_by: These report held documents and your decisions. Send them only if the partner has agreed.
partners.option.advise_by.none: Never
partners.option.advise_by.as_acknowledged: Like acknowledgements
partners.option.advise_by.as2: Over AS2
partners.option.advise_by.as4: Over AS4
partners.option.advise_by.webhook: To the partner's webhook
partners.option.advise_by.folder: To the folder set by --acknowledgement-dir
partners.field.acknowledge_url: Their webhook URL
partners.hint.acknowledge_url: Only if acknowledgements are sent to the partner's webhook.
partners.field.as2.send.url: Their AS2 URL
partners.hint.as2.send.url: Documents and the 997, 999 or CONTRL are sent to this URL. Without it, the partner receives only the MDN.
partners.field.as2.send.from: Send from our AS2 name
partners.hint.as2.send.from: Required if your organisation has several AS2 names.
partners.field.as2.send.to: Send to their AS2 name
partners.hint.as2.send.to: Required if the partner has several AS2 names.
partners.field.as2.send.encryption: Encrypt with
partners.hint.as2.send.encryption: Requires a partner certificate for AS2 encryption.
partners.option.as2.send.encryption.aes128-cbc: AES-128-CBC
partners.option.as2.send.encryption.aes192-cbc: AES-192-CBC
partners.option.as2.send.encryption.aes256-cbc: AES-256-CBC
partners.option.as2.send.encryption.aes128-gcm: AES-128-GCM
partners.option.as2.send.encryption.aes192-gcm: AES-192-GCM
partners.option.as2.send.encryption.aes256-gcm: AES-256-GCM
partners.option.as2.send.encryption.3des: 3DES (legacy)
partners.option.as2.send.encryption.none: No encryption
partners.field.as4.url: Their AS4 URL
partners.hint.as4.url: The 997, 999 or CONTRL is sent to this URL. Without it, the partner receives only the AS4 receipt.
partners.field.as4.reply.service: Service of acknowledgements
partners.hint.as4.reply.service: The eb:Service agreed for messages to the partner.
partners.field.as4.reply.action: Action of acknowledgements
partners.hint.as4.reply.action: The eb:Action agreed for messages to the partner.
partners.egress: "{0}. Confirm the address with the partner. If it is right, restart the gateway with “--allow-targets {1}”"
partners.unacknowledged: This partner receives no 997, 999 or CONTRL, because they cannot be returned in an AS2 or AS4 response.
partners.unacknowledged.link: Choose where to send them
partners.unencryptable: Nothing can be sent over AS2, because the partner has no certificate for AS2 encryption. Ask the partner for one, and add it on the Certificates tab.
partners.loopback: "{0} is a loopback address, which partners cannot reach. Before sending the connection sheet, set the gateway's external URL with “--public-url”, and make sure that “--listen” or a proxy accepts outside connections."
partners.download.pem: Download as PEM
partners.download.der: Download as DER (.cer)
partners.download.unknown: This certificate is no longer in use. Open the connection sheet again.
partners.sheet.try: Test a sample file
