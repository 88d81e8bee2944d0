# The versions of a document, and their comparison in business terms.
versions.content: Contents of version {0}
versions.copy: Copy
versions.other_number: Possible copy {0}
versions.refused: Refused
versions.revision: Version {0}
versions.same_number: Same number
versions.title: Versions

comparison.absent.new: Missing from the new payload
comparison.absent.original: None to compare with
comparison.differs: (differs)
comparison.elsewhere: The compared values are the same. See Segments for any other difference.
comparison.function.cancel: Cancellation
comparison.function.copy: Copy
comparison.function.original: Original
comparison.function.partial: Partial change
comparison.function.replace: Replacement
comparison.omitted.one: 1 more difference is not listed. See Segments.
comparison.omitted.other: "{0} more differences are not listed. See Segments."
comparison.order: Order {0}
comparison.partial: The decision also covers messages that are not compared here. See Segments.
comparison.party: "{0} details"
comparison.payee: Payee
comparison.percent: "{0} %"
comparison.price: at {0}
comparison.reference: "Reference: {0}"
comparison.scope: Differences are marked and listed first. Segments has the full technical comparison.
comparison.sscc: SSCC {0}
comparison.tax: Tax {0}
comparison.tax_category: Tax category {0}
comparison.text: Text
comparison.total: Total
comparison.type: Document type
comparison.withheld: Withheld
