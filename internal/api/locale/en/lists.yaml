# The parts that the Messages, Documents and Sent lists share, and the timeline of a document.
lists.search.search: Name, part of a number, or amount
lists.search.messages: Supplier, number, amount, file name or ID
lists.search.documents: Supplier, part of a number, amount or order number
lists.search.sent: Recipient, part of a number, or amount
lists.more: More filters
lists.apply: Apply
lists.filters: Filters
lists.filter: "{0}: {1}"
lists.remove: Remove this filter
lists.elsewhere: Search everywhere
lists.reference: Reference
lists.match: Match
lists.match.exact: Exact
lists.match.prefix: Prefix
lists.all: All
lists.no_partners: There are no partners yet.
lists.held: Held
lists.told: Response to the partner
lists.rejected: Rejected
lists.retries: Retries
lists.unverified: Not verified
lists.invoices: Invoices
lists.despatches: Despatch advices
lists.orders: Orders
lists.responses: Order responses
lists.attention: Needs attention
lists.whole_number: The filter by document number needs the whole number.

lists.supplier: Supplier
lists.recipient: Recipient
lists.change_awaits: Change awaits review
lists.version_count: "{0} versions"
lists.versions: Each version separately
lists.versions_shown.true: shown
lists.conflict: Conflict to review
lists.via: via {0}
lists.of_count: 1 of {0}
lists.remarks: Remarks
lists.acknowledgement_failed: Not acknowledged

lists.duplicate_of: Duplicate of {0}
lists.result.accepted: Accepted
lists.result.partly: Partly accepted
lists.result.duplicate: Duplicate
lists.result.partly_duplicate: Partly duplicate
lists.result.retry: Retry
lists.result.held: Held for review
lists.result.decided: Held, then decided
lists.result.deferred: Deferred
lists.result.rejected: Rejected
lists.result.dead: Dead letter
lists.result.unverified: Not verified

lists.erp: "To your systems:"
lists.erp.taken: Imported
lists.erp.posted: Booked
lists.erp.paid: Paid
lists.erp.refused: Refused by ERP
lists.erp.delivered: Passed on
lists.erp.pending: Pending
lists.erp.retrying: Failing
lists.erp.paused: Paused
lists.erp.failed: Failed
lists.erp.not_sent: Not sent
lists.erp.no_destination: No subscription
lists.erp.unknown: Unknown
lists.erp_means.taken: The ERP system reported that it has imported the document.
lists.erp_means.posted: The ERP system reported that it has booked the document.
lists.erp_means.paid: The ERP system reported that the document is paid.
lists.erp_means.refused: The ERP system reported that it has refused or reversed the document.
lists.erp_means.delivered: The destination has the document or its event, and has not reported a status.
lists.erp_means.pending: The document or its event is waiting to be delivered.
lists.erp_means.retrying: Delivery is failing, and is retried.
lists.erp_means.paused: The subscription is paused.
lists.erp_means.failed: Delivery failed, and is no longer retried.
lists.erp_means.not_sent: The document was withheld or is older than its destination, or its event was dismissed.
lists.erp_means.no_destination: No subscription takes this document. It can be read from the feed and the API.
lists.erp_means.unknown: The result was not recorded, or has been purged.

timeline.title: Timeline
timeline.more: Show all deliveries
timeline.retry: Retry over {0}
timeline.duplicate: Duplicate over {0}
timeline.not_posted: Not processed again
timeline.stored: Stored
timeline.revision: Stored as version {0}
timeline.replaced: Replaced by a later version
timeline.cancelled: Cancelled
timeline.suspected: Conflicts with an earlier document
timeline.proposed: "Proposed: {0}"
timeline.decided: "Decided: {0}"
timeline.approved: "{0}, approved by {1}"
timeline.receipt: Transport receipt {0}
timeline.functional: Acknowledgement {0}
timeline.erp.delivered: Delivered to {0}
timeline.erp.pending: Waiting for delivery to {0}
timeline.erp.retrying: Delivery to {0} is failing
timeline.erp.paused: Delivery to {0} is paused
timeline.erp.failed: Delivery to {0} failed
timeline.erp.not_sent: Not sent to {0}
timeline.erp.unknown: Delivery to {0} is not recorded
timeline.erp_unknown: Delivery to destinations is not recorded
timeline.report.taken: Imported by the ERP
timeline.report.posted: Booked by the ERP
timeline.report.paid: Reported as paid by the ERP
timeline.report.refused: Refused by the ERP
timeline.no_report: No status reported by the ERP
