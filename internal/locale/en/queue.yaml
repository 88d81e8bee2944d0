# The work queue.
queue.dead_letter.one: A message of interchange {1} could not be processed.
queue.dead_letter.other: "{0} messages of interchange {1} could not be processed."
queue.task.given_up: Delivery to {0} has failed and is no longer retried.
queue.task.unknown: Delivery to {0} has an unknown result.
queue.parked.one: 1 event for {1} is parked.
queue.parked.other: "{0} events for {1} are parked."
queue.send.held: Not sent, because it may repeat an earlier document.
queue.send.overdue: Sent, but the partner's confirmation is overdue.
queue.send.failed: Sending has failed and is no longer retried.
queue.send.rejected: Rejected by the partner.
queue.send.unknown: It is unknown whether the message arrived.
queue.send.other: The partner's response needs a review.
queue.mail: "Email waiting in {0}: {1}."
queue.certificate.expires: Certificate {0} expires on {1}.
queue.certificate.expired: Certificate {0} expired on {1}.
queue.silent: An expected delivery is overdue.
queue.gap.one: 1 control reference is missing between {1} and {2}.
queue.gap.other: "{0} control references are missing between {1} and {2}."
