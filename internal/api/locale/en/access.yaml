# Withheld amounts and single sign-on.
users.amounts: Sees amounts
users.amounts_hint: Withholding amounts also denies payloads, the content of all documents (including despatch advices), downloads, exports, events and dry runs, and masks numbers in findings. It applies to the user's tokens too. An administrator can then no longer change users, tokens, sources or destinations.
users.payloads_overridden: Amounts are withheld from {0}, so they see no payloads or document content, whatever “Sees payloads” is set to. Restore “Sees amounts” first.
users.saved_without_effect: The setting is saved, but has no effect while amounts are withheld.
messages.withheld_amounts: Amounts are withheld from you. This hides the content of all messages and documents, including despatch advices, because any text can contain an amount. An administrator can restore “Sees amounts”.

sso.title: Single sign-on
sso.sign_in: Sign in with single sign-on
sso.or_password: "Or use a password:"
sso.issuer: Provider
sso.subject: Subject
sso.role_hint: Each single sign-on resets the role to match the user's groups at the provider.
sso.unlink: Unlink this identity
sso.unlink_hint: Use this to link the identity to another user. It does not deny the person access; to do that, disable the user.
sso.unlink_now: Unlink now
sso.linked: This account is linked to your identity at {0}.
sso.link_hint: Link this account before you use single sign-on, so that you keep one name for the audit log and for dual approval. Your groups will then determine your role.
sso.link: Link my account
sso.link_continue: Continue to the provider
sso.link_done: Your account is linked. You can now use single sign-on.
sso.off: Single sign-on is not configured. Sign in with a password.
sso.unreachable: The identity provider cannot be reached or is misconfigured. Try again or sign in with a password. The gateway's log has the cause.
sso.state: This sign-in was already used, has expired or was started in another browser. Start again.
sso.denied: The identity provider did not sign you in. Try again, or ask its administrator for access to this application.
sso.invalid: The identity provider's response was not accepted. Ask an administrator to check the client ID and secret; the gateway's log has the cause.
sso.disabled: Your account is disabled. Ask an administrator to enable it.
sso.no_role: None of your groups has access to this gateway. Ask an administrator to add you to a group that is listed in --oidc-roles.
sso.overage: You belong to too many groups for the identity provider to list them. Your role is unchanged. Ask an administrator to switch to app roles.
sso.no_claim: The identity provider sent no groups. Either you have none, or it is not set up to send them. Ask an administrator; the gateway's log has the details.
sso.unverified: The identity provider has not verified your address. Verify it there, and sign in again.
sso.name_taken: A user named “{0}” already exists. If that is you, sign in with your password and link the account under “Your account”. Otherwise, ask an administrator to create a user for you to link.
sso.already_linked: That identity already belongs to another user, or your account has a different one. Ask an administrator to unlink it under “Users”.

# Drifts that lack an approver, and decisions that cannot be applied.
drift.alone.title: No second approver exists
drift.alone.lead: A decision that changes an invoice needs another person's approval, and nobody can give it for this drift. You can still keep the original or reject the new payload.
drift.alone.add: Add an approver instead
drift.alone.invite: "To keep dual approval, run these commands for a colleague on the gateway's machine; a link from the proposer does not count for a drift that is already open. A colleague who uses single sign-on can approve once the proposer's account is linked."
drift.alone.commands: "edigw access users add NAME --role approver\nedigw access users link NAME"
drift.alone.off: To decide alone, turn off dual approval for {0}. It stays off until you turn it on in the partner's settings, and the change is audited.
drift.alone.effects: One person can then also assign an emailed invoice to the partner.
drift.alone.effects.payables: They can confirm a new bank account, payee or supplier, and release any blocked invoice.
drift.alone.turn_off: Turn off dual approval
drift.alone.ask_admin: To decide alone, ask an administrator to turn off dual approval for {0}. Then withdraw any proposal and decide again.
drift.alone.in_file: "To decide alone, add this line to the YAML file of {0} and apply it. Then withdraw any proposal and decide again."
drift.alone.no_longer: An approver is now available, so dual approval was left on.
drift.alone.withdrawn: Dual approval was turned off because no second approver exists.
drift.alone.done: Dual approval is off for {0}. You can now make the decision.
drift.approvers: "Can approve:"
drift.unavailable.one: 1 decision cannot be applied
drift.unavailable.other: "{0} decisions cannot be applied"
drift.numbers: Document
