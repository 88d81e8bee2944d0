# The drifts of one partner that have one cause, and the action that resolves them.
cause.title.reformatted: Reformatted values
cause.title.new_envelope: Regenerated envelope
cause.title.counter_reset: Counter reset
cause.title.reused_reference: Reused control references
cause.title.constant_transport_id: Constant transport ID
cause.summary.reformatted: "Reformatted values: the same documents were resent in another notation"
cause.summary.new_envelope: "Regenerated envelope: the same documents were resent with new times or references"
cause.summary.counter_reset: "Counter reset: other documents arrived under control references that were used before"
cause.summary.reused_reference: "Reused control references: the originals were imported or purged, so they were not compared"
cause.summary.constant_transport_id: "Constant transport ID: different files arrived under one message ID or file name"
cause.explained.reformatted: The partner resent interchanges that you already have, and wrote them differently, for example with 14.00 for 14 or with other line breaks. Every value is equal.
cause.explained.new_envelope: The partner resent interchanges that you already have, with a new preparation time or other message references. The documents are unchanged.
cause.explained.counter_reset: The partner has used control references again for other documents, usually because its counter has restarted. These interchanges have not been processed.
cause.explained.reused_reference: The partner has used control references again, perhaps because its counter has restarted. The earlier interchanges were imported or purged, so they could not be compared. If the partner may have regenerated old files, ask it first.
cause.explained.constant_transport_id: The partner sends different files under one transport ID, such as a fixed Idempotency-Key or file name. These files have not been processed, and its next ones will be held too.
cause.means.transport_id: From now on, a known transport ID does not hold a file. A retry is still recognised by its control reference and bytes, and a known document by its number.
cause.means.absorb: From now on, such a resend is acknowledged as a duplicate. One with a changed value is still held.
cause.means.key_includes_application: From now on, each application reference of the partner has its own control references. A known document is still recognised by its number.
cause.means.unique_per_day: From now on, the partner may use a control reference again on another day. A known document is still recognised by its number, and an unmapped message that changes under its reference is still held.
cause.means.unreliable: Dates do not tell these interchanges apart, so control references are ignored from now on. A retry is still recognised by its bytes, and a known document by its number.
cause.interchanges.one: 1 interchange
cause.interchanges.other: "{0} interchanges"
cause.partial: partial sum
cause.period: Period
cause.between: "{0} to {1} UTC"
cause.none: No open drift of this partner has this cause.
cause.offer: "{0}: one action resolves all such drifts of this partner."
cause.setting: "The partner gets the setting “{0}”."
cause.keep: The partner's settings already allow these interchanges, so they only need to be re-evaluated.
cause.no_remedy: No setting releases these interchanges, for example because they are invalid or change known documents. Decide them one by one.
cause.sample: The preview covers the oldest {0} of {1} items. The action covers all of them.
cause.accepted.one: 1 interchange is accepted, and its retries get a positive response.
cause.accepted.other: "{0} interchanges are accepted, and their retries get a positive response."
cause.stay.one: 1 interchange stays in the queue.
cause.stay.other: "{0} interchanges stay in the queue."
cause.apply: Change the setting and re-evaluate
cause.reevaluate: Re-evaluate
cause.needs_admin: Changing a partner's setting requires the Administrator role. Send the address of this page to an administrator.
cause.in_file: This partner is managed in a file. Add the setting to the file and apply it. Then reload this page to re-evaluate the interchanges.
cause.progress: "{0} of {1} interchanges re-evaluated"
cause.interrupt: If you leave this page, the rest stay in the queue, and you can repeat the action.
cause.continue: Continue
