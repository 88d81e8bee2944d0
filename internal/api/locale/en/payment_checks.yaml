# The organisation setting payment_checks, and the settings that weaken a check.
payment_checks.title: Payment checks
payment_checks.question: Check invoices before payment?
payment_checks.why: Either way, every invoice is validated, deduplicated and stored, and a changed bank account is flagged in the drift review. You can switch later on the Organisation page.
payment_checks.choice.off: No, only receive and deliver documents
payment_checks.choice.on: Yes, check invoices before payment
payment_checks.means.off: Your own systems read the documents from the event feed or a subscription, and decide what to pay.
payment_checks.means.on: Invoices are compared with orders, earlier invoices and known bank accounts. Those that fail are blocked until a person releases them. An ERP destination needs this.
payment_checks.off_title: Payment checks are off
payment_checks.off_means: This page belongs to accounts payable, which no organisation uses. Invoice statuses, the supplier register, mappings and ERP destinations need payment checks on.
payment_checks.how: "An administrator switches them on from the Organisation page, or with “payment_checks: on” in the organisation's file."
payment_checks.needed: Nothing was changed, because payment checks are off.
payment_checks.documents: Show invoices as documents
payment_checks.erp: An ERP destination needs payment checks on. Organisations that have them off are not offered.
payment_checks.state.on: On. Invoices are checked before payment.
payment_checks.state.off: Off. Invoices are received and delivered like other documents.
payment_checks.switch.on: Switch payment checks on
payment_checks.switch.off: Switch payment checks off
payment_checks.effects: Effects
payment_checks.needs_approval: The switch takes effect when a second person approves it.
payment_checks.request: Request approval
payment_checks.pending: A request for this switch awaits a second person.
payment_checks.requested: Saved. Payment checks stay as they are until a second person approves the switch in the work queue.
payment_checks.moved: The configuration changed after you opened the page, so nothing was switched. Check the effects again.
payment_checks.in_file: "This organisation is managed in a file. Set “payment_checks: {0}” there, and apply it."

checks.skipped.account: new bank accounts and payees
checks.skipped.remit-to: remit-to addresses and assignments to a factor
checks.skipped.duplicate: possible duplicates
checks.skipped.buyer: the buyer
checks.skipped.totals: totals
checks.skipped.content: other warnings about the content
safeguards.account: "partner {0}: with the check new-bank-account off, an invoice that names a new bank account is accepted without a warning"
safeguards.skipped: "partner {0}: invoices are released for payment without these checks: {1}; a supplier register still checks bank accounts"
safeguards.four_eyes.partner: "partner {0}: without dual approval, one person can {1}"
safeguards.four_eyes.organisation: "organisation {0}: for partners that inherit four_eyes, one person can {1}"
safeguards.alone: post, replace or cancel a changed invoice, assign an emailed invoice to a partner, and take a partner live
safeguards.alone.payables: "; and also confirm a new bank account, payee or supplier, and release any blocked invoice, whatever the approval limits"
