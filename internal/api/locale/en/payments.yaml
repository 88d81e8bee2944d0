# Payment statuses.
section.payments: Payments
queue.kind.payment: Blocked invoices
queue.item.payment: Blocked invoice
queue.payment.was_released: "It was released earlier. {0}"
queue.response.unsent: "The supplier has not been notified of the rejection. {0}"
timeline.response.failed: The rejection could not be sent to the supplier
timeline.response.submitted: Rejection submitted for sending to the supplier
timeline.response.waiting: The rejection waits to be sent to the supplier
timeline.response.withdrawn: No rejection was sent to the supplier
timeline.response.withheld: The rejection was withheld from the supplier
payments.approved_by: "Approved by {0}."
payments.checked: Mark as checked
payments.confirmed: "Confirmation:"
payments.decide: Release or reject
payments.done.blocked: Invoice {0} is still blocked, because another check has failed since you opened it.
payments.done.pending: Invoice {0} is waiting for its checks.
payments.done.rejected: Invoice {0} is rejected.
payments.done.released: Invoice {0} is released for payment.
payments.effect.released: The invoice is released for payment.
payments.fraud: Changed bank details are the most common form of invoice fraud. Call the supplier on a number that you already had, not one from this invoice or its email.
payments.legal_entity: "Legal entity: {0}"
payments.means.checked: The ERP has not paid it, or the payment has been dealt with.
payments.means.copy: This invoice is rejected as a copy, and must not be paid.
payments.means.reject: It must not be paid.
payments.means.release: You accept the listed reasons. A risky release needs a second person.
payments.means.separate: Both are owed, so this invoice is released for payment. That may need a second person.
payments.means.settled: The money has been recovered, or is not owed.
payments.previous_accounts.one: "Previous account of this supplier:"
payments.previous_accounts.other: "Previous accounts of this supplier:"
payments.proposed_done: The release of invoice {0} awaits approval by a second person.
payments.reason.ended: Replaced or cancelled
payments.reason.invoice-rejected: Concerns a rejected invoice
payments.reason.order-mismatch: Differs from its order
payments.reason.order-not-compared: Not comparable with its order
payments.reason.awaiting-receipt: Waiting for the goods
payments.reason.books-outdated: Waiting for the ERP's books
payments.reason.order-required: No order on record
payments.reason.evidence-lost: Evidence lost in a restore
payments.reason.original-missing: Original missing
payments.reason.other-warning: Other warning
payments.reason.overpaid: Money to recover
payments.reason.possible-duplicate: Possible duplicate
payments.reason.supplier-blocked: Supplier is blocked
payments.reason.supplier-collects: Paid without a transfer
payments.reason.totals-differ: Totals do not add up
payments.reason.totals-unverified: Totals not verified
payments.reason.unconfirmed-account: Unconfirmed bank account
payments.reason.unconfirmed-payee: Unconfirmed payee
payments.reason.unexpected-buyer: Unexpected buyer
payments.reason.unexpected-supplier: Unexpected supplier
payments.reason.unknown-effect: Unknown effect
payments.reject: Reject
payments.rejected_by: "Rejected by {0}."
payments.release: Release for payment
payments.released_by: "Released by {0}."
payments.response.hint: If you reject the invoice, the supplier is notified, unless it could mistake the response for another invoice. Your note is not sent.
payments.response.sent: A rejection has been submitted for sending to the supplier. If you release the invoice, contact the supplier, who may otherwise issue it again.
payments.settled: Mark as settled
payments.status.blocked: Blocked
payments.status.pending: Pending
payments.status.rejected: Rejected
payments.status.released: Released
payments.was_released: This invoice was released earlier. Check in the ERP whether it has been paid.
section.standing_releases: Standing releases
standing.applied: A standing release covered this invoice.
standing.applies: The release also applies to the supplier's later invoices with the same reason and facts.
standing.choose: Also release this supplier's later invoices with the same reason and facts
standing.empty: No release applies to later invoices.
standing.lead: Each of these releases a supplier's invoices that have the same reason and facts. None covers a duplicate.
standing.proposed: "Also for the supplier's later invoices: {0}"
standing.released: Released with
standing.revoke: Revoke
standing.revoke.done: The standing release is revoked. Invoices that it has released stay released.
standing.revoke.why: Reason for revoking it
standing.suspended: Suspended
