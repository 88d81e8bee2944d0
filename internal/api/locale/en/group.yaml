# An interchange that is addressed to another organisation than that of its partner.

group.summary: The message is addressed to {0}, and no other organisation may post it.
group.summary.unknown: Several organisations know the sender, and the recipient {0} is none of them.
group.summary.shared: The recipient {0} belongs to several organisations ({1}), and no other address in the message selects one.
group.remedy.add: Add the sender to {0} with “edigw partners add ID --like {1} --organisation {2}”, and take the new partner live.
group.remedy.allow: If {0} may deliver for partner {1}, add {1} to its speaks_for, and re-evaluate the message. Otherwise, ask the sender to use the connection of {1}; if it changes the envelope, dismiss this problem afterwards.
group.remedy.then_allow: If {0} may deliver for the new partner, list that in its speaks_for, and re-evaluate the message.
group.remedy.reevaluate: Re-evaluate the message, so that it is posted under partner {0}.
group.remedy.resend: Ask the sender to send the message again, so that it is posted under partner {0}. Then dismiss this problem.
group.remedy.then_resend: Then ask the sender to send the message again, and dismiss this problem.
group.remedy.unknown: Add the address to the identifiers of the organisation that it belongs to, and re-evaluate the message. Otherwise, ask the sender to correct the recipient.
group.remedy.shared: If the message has another address of its recipient, add that to the organisation’s identifiers, and re-evaluate the message. Otherwise, ask the sender to resend it with the organisation’s own address, and dismiss this problem.
group.open: Open the settings
queue.row.other_organisation.one: An interchange for {1}, which does not accept it on this connection
queue.row.other_organisation.other: "{0} interchanges for {1}, which does not accept them on this connection"
