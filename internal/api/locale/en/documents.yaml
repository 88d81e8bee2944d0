# The list of documents, and a document's page.
section.documents: Documents
documents.lead: Accepted invoices, despatch advices and orders appear here, with their status.
documents.rejected: Show rejected messages
documents.none: No document has arrived yet.
documents.none_found: No document matches.
documents.only_accepted: Only accepted documents are listed.
documents.none_yet: None of the documents examined so far matches. Go to the next page to search older ones.
documents.number: Number
documents.no_number: No number
documents.acknowledgement: Acknowledgement
documents.number_prefix: Number starts with
documents.batch_number: Batch or lot
documents.order_number: Order number
documents.issue_from: Issued on or after
documents.issue_to: Issued on or before
documents.live.true: Live only
documents.class.invoice: Invoice or credit note
documents.class.despatch: Despatch advice
documents.class.order: Order
documents.class.order_change: Order change
documents.class.order_response: Order response
documents.class.generic: Other
documents.type.381: Credit note
documents.type.383: Debit note
documents.type.384: Corrected invoice
documents.type.386: Prepayment invoice
documents.type.389: Self-billed invoice
documents.type.471: Self-billed corrective invoice
documents.type.472: Corrected invoice
documents.type.473: Self-billed corrective invoice
documents.type.500: Self-billed prepayment invoice
documents.type.501: Self-billed invoice
documents.type.502: Self-billed credit note
documents.type.527: Self-billed debit note
documents.type.325: Pro forma invoice
documents.type.81: Credit note
documents.type.83: Credit note
documents.type.261: Self-billed credit note
documents.warnings.one: "{0} warning"
documents.warnings.other: "{0} warnings"
documents.notes.one: "{0} note"
documents.notes.other: "{0} notes"

documents.export: Export this list
documents.export_ubl: UBL, without tests
documents.download: Download
documents.print: Print
documents.format.evidence: Evidence
documents.format.held: Download the new file
documents.format.original: Original
documents.format.pdf: PDF
documents.later_pdfs: "The same XML also arrived in other PDFs, whose pages may differ:"
documents.format.json: JSON
documents.format.jsonl: JSON Lines
documents.format.csv: CSV
documents.format.csv_lines: CSV with lines
documents.format.ubl: UBL
documents.bad_format: "“{0}” is not a download format. Use original, json, csv or ubl."
documents.no_ubl: "This document cannot be converted to UBL: {0}. Download it as JSON instead."

documents.test: This is a test document. It has no business effect.
documents.truncated: This page shows rows {0} to {1} of {2}, with any packages that contain them. The totals cover all lines.
documents.previous: Previous page
documents.next: Next page
documents.show_all: Show the whole document
documents.currency: Currency
documents.account: Bank account
documents.code: Code {0}
documents.terms: Payment terms
documents.terms.net: Net
documents.terms.discount: "{0} % discount"
documents.terms.day: on day {0} of the month
documents.days.one: "{0} day"
documents.days.other: "{0} days"
documents.period.W: weeks
documents.period.M: months
documents.period.WD: working days
documents.period.CD: calendar days
documents.means: Payment method
documents.means.10: Cash
documents.means.20: Cheque
documents.means.30: Credit transfer
documents.means.42: Payment to bank account
documents.means.48: Card
documents.means.49: Direct debit
documents.means.58: SEPA credit transfer
documents.means.59: SEPA direct debit
documents.exchange_rate: Exchange rate
documents.delivery_terms: Delivery terms
documents.equipment: Equipment
documents.seals: Seals {0}
documents.weight: Gross weight
documents.supporting: Supporting documents
documents.attachment: Download the attachment

documents.gtin: GTIN {0}
documents.supplier_item: Supplier's item {0}
documents.buyer_item: Buyer's item {0}
documents.sub_line: Part of line {0}
documents.batch: Batch {0}
documents.best_before: Best before {0}
documents.serials: Serial numbers {0}
documents.order_status: Response
documents.order_status.accepted: Accepted
documents.order_status.changed: Accepted with changes
documents.order_status.rejected: Rejected
documents.order_status.received: Received, not yet decided
documents.order_status.backordered: On back order
documents.order_status.added: Added by the supplier
documents.ordered: "{0} ordered"
documents.gross_price: Gross price {0}
documents.of: of {0}
documents.rate: rate {0}

documents.totals: Totals
documents.derived: derived
documents.derived_note: Amounts marked as derived were calculated by edigw. The sender stated all others.
documents.unexplained_note: An unexplained difference is the part of the next total that does not follow from the amounts above it. Ask the sender about it.
documents.all_values: All stated values
documents.segments: Segments
documents.segments_too_large: The message is too large to show here. Download it as JSON to see its segments.
documents.order_line: Order line {0}
documents.excluded: Not included in the total
documents.foreign: Stated only in another currency
documents.step.line_sum: Sum of the lines
documents.step.lines: Line total
documents.step.allowance: Allowance
documents.step.allowances: Allowance total
documents.step.charge: Charge
documents.step.charges: Charge total
documents.step.tax_exclusive: Total without tax
documents.step.tax: Tax
documents.step.tax_total: Tax total
documents.step.tax_inclusive: Total with tax
documents.step.prepaid: Prepaid
documents.step.rounding: Rounding
documents.step.third_party_payment: Collected for third parties
documents.step.payable: Amount due
documents.step.credited: Amount credited
documents.step.unexplained: Unexplained difference
documents.charge.FC: Freight
documents.charge.HD: Handling
documents.charge.IN: Insurance
documents.charge.PC: Packing
documents.charge.SAA: Shipping and handling
documents.charge.SU: Set-up
documents.allowance.95: Discount
documents.allowance.DI: Discount
documents.allowance.EAB: Early payment allowance

documents.package: Package
documents.package.201: Euro pallet
documents.package.202: Industrial pallet
documents.package.09: Returnable pallet
documents.package.PX: Pallet
documents.package.PLT: Pallet
documents.package.CT: Carton
documents.package.CTN: Carton
documents.package.CS: Case
documents.package.BX: Box
documents.level.S: Shipment
documents.level.O: Order
documents.level.T: Pallet
documents.level.P: Pack
documents.bad_sscc: Invalid SSCC

# A role without a text here is shown by its own name.
documents.other.party: Party
documents.other.date: Date
documents.other.reference: Reference
documents.party.supplier: Supplier
documents.party.buyer: Buyer
documents.party.carrier: Carrier
documents.party.invoicee: Bill to
documents.party.delivery: Ship to
documents.party.ship_to: Ship to
documents.party.ship_from: Ship from
documents.date.delivery: Delivery date
documents.date.despatch: Despatch date
documents.date.order: Order date
documents.date.due: Due date
documents.reference.tax_id: VAT ID
documents.reference.payment: Payment reference
