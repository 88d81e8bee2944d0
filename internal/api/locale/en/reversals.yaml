# The row of the work queue about documents that a translator still has.
queue.reversal.one: 1 document that {1} received has been replaced, cancelled or rejected, and no file says so. Reverse it there.
queue.reversal.other: "{0} documents that {1} received have been replaced, cancelled or rejected, and no file says so. Reverse them there."
queue.row.to_reverse.other: "{0} documents must be reversed at {1}."
queue.ends.reversed: When you have reversed each document, and dismissed its parked event.
