# Queue items after a restore.
restore.lost: A restore has removed acknowledged messages. Ask {0} to resend them. Without them, a document that reuses one of their numbers is not held.
restore.all_partners: All partners
restore.unlogged: A restore may have removed acknowledged messages, and no receipt log shows which. Ask all partners to resend. If a partner gives a document a new date, your programs may take it twice without a warning.
restore.unlogged_request: "We had to restore our EDI gateway from a backup. Messages that you sent between {0} and {1} UTC may have been lost. Please resend everything from that period except tests, unchanged and with the same references and message IDs."
restore.unwitnessed: A new data directory replaced all earlier ones, so no receipt log covers {0} to {1} UTC. If the database was restored in that period, acknowledged messages may be missing, and you must restart a gateway with --hold-outgoing. Otherwise dismiss this item.
restore.request: Resend request
restore.uncertain.one: 1 file is withheld, because {1} may have taken it before the restore. It may also be new.
restore.uncertain.other: "{0} files are withheld, because {1} may have taken them before the restore. Some may be new."
restore.version: Your programs may have the wrong version of {0}, because its messages may have changed order after a restore. Confirm it with the partner.
restore.unnumbered: Your programs may have skipped or repeated documents without a number after a restore. Compare this one and the later ones with the partner's records.
restore.new_event_ids: A restore has gone back to before the upgrade. Documents that the earlier release published after the backup return under new event IDs, so your programs may take them again. Look for repeated document keys in their records.
restore.new_document_ids: A program reads payment statuses apart from document events, and invoices return from a restore under new document IDs. Have it match statuses by document key.
