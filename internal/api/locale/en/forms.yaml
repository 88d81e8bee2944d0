# What all forms say about a repeated or late submission.
form.unfinished: This form has already been submitted, and its result is not known yet. It was not carried out again. Open the page again to see whether it has taken effect.
form.overtaken: "{0} has {1} since you opened the page, at {2} UTC."
form.overtaken.reason: "Reason: {0}."
form.overtaken.note: "Note: “{0}”"
form.nothing_left: Nothing was changed, because the items have left the queue.
go_live.lapsed: The request by {1} to take {0} live has lapsed, because the partner's settings have changed. Request it again.

# The audit actions that can overtake a form.
did.acknowledgement.sent: sent the acknowledgement
did.document.reported: reported its status in the ERP
did.drift.approved: approved the proposal
did.drift.decided: decided the drift
did.drift.messages_approved: approved the proposal
did.drift.messages_decided: decided its messages
did.drift.proposed: proposed a decision
did.drift.settled: settled the drift
did.drift.declined: declined the proposal
did.drift.withdrawn: withdrawn the proposal
did.effect.resolved: resolved the delivery
did.erp.arrived: confirmed that the ERP has it
did.erp.check: had the ERP checked again
did.erp.done: marked it as done in the ERP
did.erp.manual: marked it as entered by hand
did.erp.proposed: proposed to send it again
did.erp.resend: sent it to the ERP again
did.erp_destination.applied: saved the destination
did.erp_destination.deleted: removed the destination
did.erp_destination.recovered: ended the destination's recovery
did.event.dismissed: dismissed the event
did.events.resent: sent the events again
did.gap.dismissed: dismissed the gap
did.legal_hold.added: added the legal hold
did.legal_hold.ended: ended the legal hold
did.mappings.changed: changed the mappings
did.message.discarded: discarded the message
did.message.re-evaluated: re-evaluated the message
did.message.replayed: replayed the message
did.organisation.switch_declined: declined the switch
did.outbound.cancel: cancelled the message
did.outbound.close: closed the message
did.outbound.queue_resumed: resumed the queue
did.outbound.reissue: reissued the message
did.outbound.release: released the message
did.outbound.resend: sent the message again
did.outgoing.confirmed: resumed outbound delivery
did.outgoing.held: paused outbound delivery
did.partner.changed: changed the partner's settings
did.partner.go_live_requested: requested to take the partner live
did.partner.go_live_declined: declined the request to go live
did.partner.go_live_withdrawn: withdrawn the request to go live
did.partner.restored: restored a revision of the partner
did.partner.went_live: taken the partner live
did.partner_token.issued: issued the token
did.partner_token.revoked: revoked the token
did.partners.applied: saved the settings
did.payment.declined: declined the release
did.payment.proposed: proposed to release the invoice
did.payment.rejected: rejected the invoice
did.payment.released: released the invoice
did.payment.standing_revoked: revoked the standing release
did.queue.dismissed: dismissed it
did.retention.clock_confirmed: confirmed the clock
did.retention.paused: paused the purge
did.retention.purge_asked: started a purge
did.retention.resumed: resumed the purge
did.source.applied: saved the source
did.source.deleted: removed the source
did.source.mail_assigned: assigned the email
did.source.mail_declined: declined the assignment
did.source.mail_proposed: proposed an assignment
did.source.paused: paused the source
did.source.record_dismissed: dismissed the record
did.source.resumed: resumed the source
did.subscription.applied: saved the subscription
did.subscription.deleted: removed the subscription
did.subscription.paused: paused the subscription
did.subscription.resumed: resumed the subscription
did.token.created: created the token
did.token.revoked: revoked the token
did.user.added: added the user
did.user.disabled: disabled the user
