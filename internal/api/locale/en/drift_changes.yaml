# Many held documents, grouped by their changes.
changes.documents: Documents
changes.count.one: 1 document
changes.count.other: "{0} documents"
changes.credit_note: credit note {0}
changes.exception: Exception
changes.difference: Difference in total
changes.total: Total difference
changes.more_values.one: and 1 more
changes.more_values.other: and {0} more
changes.omitted.one: 1 more drift of this row is not in this table. It is listed once these are decided.
changes.omitted.other: "{0} more drifts of this row are not in this table. They are listed once these are decided."
changes.side_by_side: Compare the first documents side by side
changes.all: Show all held documents
changes.whole_document.added: document added
changes.whole_document.removed: document omitted
changes.unlisted: changes that were not compared by segment
changes.unlike: "{0}, with other values,"

drift.declined: "{0} declined the proposal “{1}”"
drift.declined_by: "Proposed by {0}"
drift.partial: Decisions so far
drift.unconfirmed: "nothing was changed: new bank details are stated in {0}. Confirm them with the supplier, and record how you did in the confirmation."
drift.unconfirmed.withheld: "nothing was changed: new bank details are stated in {0}. Only a user who may view payloads can confirm and accept them."
drift.unconfirmed.proposal: "the proposal does not record how the new bank details in {0} were confirmed; decline it, and propose the decision again with a confirmation"
drift.unconfirmed.needs: "the new bank details in {0} need a confirmation"
