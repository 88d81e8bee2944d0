# The row of an interchange of which only some messages were rejected.
queue.rejected_message: "A message was rejected: {0}"
queue.row.rejected_messages.one: "Part of an interchange was rejected: {1}"
queue.row.rejected_messages.other: "Messages in {0} interchanges were rejected: {1}"
