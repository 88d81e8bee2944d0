# The overview, its charts, and the report of prevented duplicates.

overview.calm: Nothing needs your attention.
overview.queue_empty: The work queue is empty.
overview.needs: Needs attention
overview.blocked.one: 1 problem blocks traffic
overview.blocked.other: "{0} problems block traffic"
overview.open_queue.one: Open the queue
overview.open_queue.other: Open the queue ({0} rows)
overview.all_failures: Causes of failures
overview.prevented: Prevented
overview.open_report: Open the report
overview.deliveries: Deliveries
overview.invoices_in: "Invoices in {0}"
overview.series.invoice: Invoices
overview.series.credit_note: Credit notes
overview.no_deliveries: Nothing arrived in this period.
overview.no_invoices: No invoices were posted in this period.
overview.no_figures: No messages yet
overview.no_figures_yet: Duplicates, refused changes and volumes will appear here.
overview.healthy: All system checks pass
overview.purged: Last purge

chart.by_day: "Bar chart: {0}, by day. The same data is in the table below."
chart.by_hour: "Bar chart: {0}, by hour. The same data is in the table below."
chart.step.day: Day (UTC)
chart.step.hour: Hour (UTC)
chart.table: Show as a table

prevented.title: Prevented duplicates
prevented.counting: Earlier messages are still being counted, so these figures are incomplete.
prevented.duplicates: Duplicate invoices
prevented.duplicates.hint: Not posted a second time
prevented.duplicates.credit_notes.one: "Includes {0} credit note, which is not in the amounts"
prevented.duplicates.credit_notes.other: "Includes {0} credit notes, which are not in the amounts"
prevented.changes: Refused changes
prevented.changes.hint: Changed invoices that an operator refused
prevented.changes.bank_accounts.one: "Includes {0} change of bank account or payee"
prevented.changes.bank_accounts.other: "Includes {0} changes of bank account or payee"
prevented.retries: Transport retries
prevented.retries.hint: Answered again, without a second effect
prevented.period: Period
prevented.period.24h: 24 hours
prevented.period.7d: 7 days
prevented.period.30d: 30 days
prevented.period.90d: 90 days
prevented.period.month: This month
prevented.period.last_month: Last month
prevented.from: First day (UTC)
prevented.to: Last day (UTC)
prevented.partner: Partner
prevented.all_partners: All partners
prevented.currency: Currency
prevented.all_currencies: All currencies
prevented.apply: Apply
prevented.export: Export CSV
prevented.export_invoices: Export invoices
prevented.by_partner: By partner
prevented.amount: Amount
prevented.credit_notes: Duplicate credit notes
prevented.credit_amount: Credit amount
prevented.increase: Refused increase
prevented.invoices: Invoices
prevented.category: Category
prevented.all: All
prevented.supplier: Supplier
prevented.number: Number
prevented.amount_or_increase: Amount or increase
prevented.credit_note: Credit note
prevented.bank_account: Bank account
prevented.when: Prevented
prevented.reason: What happened
prevented.reason.resent: Resent in another interchange
prevented.reason.other_format: Resent in another format
prevented.reason.other_channel: Resent over another transport
prevented.reason.confirmed: Confirmed as a duplicate
prevented.reason.increase: Increase refused
prevented.reason.decrease: Decrease refused
prevented.reason.currency: Change of currency refused
prevented.reason.cancellation: Cancellation refused
prevented.reason.bank_account: Change of bank account refused
prevented.reason.other: Other change refused
prevented.no_invoices: No invoices match in this period.
prevented.none: Nothing was prevented in this period
prevented.none_hint: A held invoice is counted once an operator has refused it.
prevented.rules: Days are in UTC. An invoice counts once per category, on the day it was first stopped. Open reviews are not counted.

automation.title: Invoices that needed no person
automation.share.one: "{1} of {0} invoice in this period"
automation.share.other: "{1} of {0} invoices in this period"
automation.sampled: "{0} of the latest {1} invoices"
automation.cause: Why the others did
automation.remedy: Remedy
automation.remedy.books: Load orders and goods receipts from the ERP
automation.remedy.buyer: Add your company's VAT identifier and legal entities
automation.remedy.by_admin: "{0} (needs an administrator)"
automation.remedy.content: Ask these suppliers to correct their invoices
automation.remedy.erp: Check the ERP destination
automation.remedy.failures: Fix the causes of failures
automation.remedy.mappings: Add the missing mappings
automation.remedy.other: Look for a common supplier or note
automation.remedy.resends: Find the suppliers that resend or change invoices
automation.remedy.standing: Release one invoice together with the supplier's later ones
automation.remedy.suppliers: Load or update the supplier register
automation.remedy.tolerances: Review the matching tolerances in the partner's settings
