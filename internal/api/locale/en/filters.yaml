# Filters that links set.
lists.result.transport_retry: Retry over the same transport
prevented.credit_filter.true: Only credit notes
prevented.credit_filter.false: Without credit notes
