# The order chain on the page of a document or outbound message.
chain.title: Order {0}
chain.title_release: Order {0}, release {1}
chain.documents: Documents of order {0}
chain.items: Quantities of order {0}
chain.document: Document
chain.direction: Direction
chain.direction.received: Received
chain.direction.sent: Sent
chain.direction.erp: From the ERP
chain.result: Result
chain.result.differs: Differs from the order
chain.result.partly: Not fully compared
chain.result.not_compared: Could not be compared
chain.result.matches: Matches
chain.result.awaiting_goods: Waiting for goods
chain.state.superseded: Replaced
chain.state.cancelled: Cancelled
chain.state.held: Held
chain.state.undelivered: Not delivered
chain.order_line: Order line
chain.ordered: Ordered
chain.confirmed: "{0} confirmed"
chain.despatched: Despatched
chain.received: Goods received
chain.invoiced: Invoiced less credits
chain.missing: This document has not been compared with order {0}. The order is not on record, or matching has not finished yet.
chain.unlinked: This invoice is not linked to any order, so its quantities and prices have not been compared.
chain.some_documents: Showing {0} of the order's {1} documents.
chain.some_items: Showing {0} of the order's {1} items.
chain.some_orders: Showing the first {0} orders.
chain.ordered_price: Ordered price
chain.invoiced_price: Invoiced price
chain.per: per {0}
chain.all_lines: Compare all lines with the order
