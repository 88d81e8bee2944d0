# The row of the work queue about documents that a translator still has.
queue.reversal.one: "1 document must be reversed in {1}."
queue.reversal.other: "{0} documents must be reversed in {1}."
queue.reversal.remedy: The destination has received a document that was later replaced, cancelled or rejected, and no file says so. Reverse it there.
queue.row.to_reverse.other: "{0} documents must be reversed at {1}."
queue.ends.reversed: When you have reversed each document, and dismissed its parked event.
