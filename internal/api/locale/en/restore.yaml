# Queue items after a restore.
restore.lost: "A restore has removed acknowledged messages."
restore.lost.remedy: Ask {0} to resend them. Without them, a document that reuses one of their numbers is not held.
restore.all_partners: All partners
restore.unlogged: "A restore may have removed acknowledged messages."
restore.unlogged.remedy: No receipt log shows which. Ask all partners to resend. If a partner gives a document a new date, your programs may take it twice without a warning.
restore.unlogged_request: "We had to restore our EDI gateway from a backup. Messages that you sent between {0} and {1} UTC may have been lost. Please resend everything from that period except tests, unchanged and with the same references and message IDs."
restore.unwitnessed: "No receipt log covers {0} to {1} UTC."
restore.unwitnessed.remedy: A new data directory replaced all earlier ones. If the database was restored in that period, acknowledged messages may be missing, and you must restart a gateway with --hold-outgoing. Otherwise dismiss this item.
restore.request: Resend request
restore.uncertain.one: "1 file that {1} may have taken before the restore is withheld."
restore.uncertain.other: "{0} files that {1} may have taken before the restore are withheld."
restore.version: "Your programs may have the wrong version of {0}."
restore.version.remedy: Its messages may have changed order after a restore. Confirm the version with the partner.
restore.unnumbered: "Your programs may have skipped or repeated documents without a number."
restore.unnumbered.remedy: A restore is the cause. Compare this document and the later ones with the partner's records.
restore.new_event_ids: "Documents return from a restore under new event IDs."
restore.new_event_ids.remedy: The backup dates from before the upgrade, so your programs may take again the documents that the earlier release published after it. Look for repeated document keys in their records.
restore.new_document_ids: "Invoices return from a restore under new document IDs."
restore.new_document_ids.remedy: A program reads payment statuses apart from document events. Have it match statuses by document key.
