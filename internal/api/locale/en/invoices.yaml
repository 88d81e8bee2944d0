# Invoice statuses, and the Invoices list.
section.invoices: Invoices
lists.search.invoices: Supplier, invoice number, order number or amount
invoices.all_organisations: All organisations
invoices.all_time: All time
invoices.calculate: Calculate the totals of this period, which may take a minute
invoices.cause.decision: Decided by hand
invoices.cause.failure: Invalid or not processed
invoices.cause.review: Held for review
invoices.cause_label: Cause
invoices.currency: Currency
invoices.due: Due
invoices.due_from: Due from
invoices.due_to: Due by
invoices.earlier_version: "An earlier version needs attention. {0}"
invoices.explanation: Explanation
invoices.export: Export CSV
invoices.from: Received from (UTC)
invoices.lead: Every invoice and credit note appears here with its status, including held and rejected ones.
invoices.needs_period: Choose a period to see the totals.
invoices.next: Next
invoices.next_actor.accounts_payable: Accounts payable
invoices.next_actor.administrator: Administrator
invoices.next_actor.approver: Approver
invoices.next_actor.erp: ERP
invoices.next_actor.gateway: Automatic
invoices.next_actor.nobody: Nobody
invoices.next_actor.supplier: Supplier
invoices.none: No invoices yet
invoices.none_found: No invoices match
invoices.none_recent: None of the latest invoices match. Choose a period, or continue with older invoices.
invoices.period: Period
invoices.periods.24h: 24 hours
invoices.periods.30d: 30 days
invoices.periods.7d: 7 days
invoices.periods.90d: 90 days
invoices.periods.last_month: Last month
invoices.periods.month: This month
invoices.received: Received (UTC)
invoices.repeats.one: Sum omits {0} changed invoice
invoices.repeats.other: Sum omits {0} changed invoices
invoices.sentence: "{0}."
invoices.sentence_with_cause: "{0}: {1}."
invoices.situation.awaits-reversal: It waits for the reversal of the version that it replaces
invoices.situation.booked: The ERP has booked it, and it awaits payment
invoices.situation.booked-blocked: The ERP has booked it, but it is blocked from payment
invoices.situation.booked-ended: The ERP has booked it, but it has been replaced or cancelled
invoices.situation.booked-rejected: The ERP has booked it, but it is rejected and must not be paid
invoices.situation.cancellation: This message only cancels an invoice
invoices.situation.cancelled: It has been cancelled
invoices.situation.check-failed: A payment check has not passed
invoices.situation.checking: It is being checked
invoices.situation.discarded: It could not be processed and was discarded, so it must be sent again
invoices.situation.drift: It arrived under the ID of an earlier file, and awaits review
invoices.situation.erp-problem: Its hand-over to the ERP needs a person
invoices.situation.failed: The gateway failed to process it
invoices.situation.information: A document of this type requests no payment
invoices.situation.invalid: It or its file is invalid, and must be corrected and sent again
invoices.situation.paid: The ERP has reported it as paid
invoices.situation.paid-blocked: The ERP has paid it, although it is blocked
invoices.situation.paid-ended: The ERP has paid it, but it has been replaced or cancelled
invoices.situation.paid-rejected: The ERP has paid it, although it is rejected
invoices.situation.refused-by-erp: The ERP has refused or reversed it
invoices.situation.refused-in-review: This copy was refused in a review, and will not be paid
invoices.situation.rejected: It was rejected, and must not be paid
invoices.situation.released: It is cleared for payment, and awaits booking
invoices.situation.removed: It is cleared for payment, but its entry was removed from the ERP
invoices.situation.replaced: A later version has replaced it
invoices.situation.sending: It is cleared for payment, and is on its way to the ERP
invoices.situation.sent: It was sent to the ERP, which has not reported a booking
invoices.situation.set-aside: The payment checks have failed with an error, and it is set aside until it is retried or rejected
invoices.situation.suspected: It repeats or conflicts with an earlier invoice, and awaits review
invoices.situation.test: It is a test
invoices.situation.unchecked: It arrived before payment checks began, and the ERP has not reported a booking
invoices.situation.waiting: Its checks are not complete
invoices.status.blocked: Blocked
invoices.status.booked: Booked
invoices.status.held: Held
invoices.status.not_payable: Not payable
invoices.status.paid: Paid
invoices.status.received: Received
invoices.status.rejected: Rejected
invoices.status.released: Released
invoices.status.unbooked: Not yet booked
invoices.status_label: Status
invoices.to: Received by (UTC)
invoices.totals: Totals by status
invoices.unreadable: A file that could not be read at all is listed under Messages.
