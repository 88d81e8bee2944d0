# Signing in, users, tokens and the audit log.
signin.title: Sign in
signin.wrong: The name or password is incorrect.
signin.too_many: Too many attempts. Wait a minute, then try again.
signin.not_done: Your session had ended, so nothing was changed. Sign in and repeat the last step.
signin.out: You are signed out.
signin.lost: Forgot your password, or never set one?
signin.lost_how: "An administrator can create a link that lets you set a password. The link for the first administrator is shown when the gateway first starts in a terminal. If you do not have that link, run these commands on the gateway's machine:"
signin.lost_commands: "edigw access users add NAME --role admin\nedigw access users link NAME"

welcome.title: Choose your password
welcome.first: Set up the console
welcome.first_lead: You will be the first administrator. This link can be used only once.
welcome.name_hint: You sign in with this name, and it appears in the audit log.
welcome.submit: Save and sign in
welcome.done: Your password has been saved, and you are signed in.
welcome.gone: This link has been used or has expired. Ask an administrator for a new one, or run “edigw access users link NAME” on the gateway's machine.

password: Password
password.old: Current password
password.new: New password
password.again: New password again
password.hint: At least {0} characters. A phrase of several words makes a good password.
password.differs: The two new passwords do not match. Type them again.
password.wrong: The current password is incorrect.
password.change: Change password
password.changed: Your password has been changed, and your other sessions have ended.

account.title: Your account
theme: Appearance
theme.system: Use the device setting
theme.light: Light
theme.dark: Dark

role.viewer: Viewer
role.consumer: Consumer
role.operator: Operator
role.approver: Approver
role.admin: Administrator
role_means.viewer: Can view messages, drifts and the contents of documents, but cannot change anything.
role_means.consumer: A viewer who can also export documents and report their status. Intended for the API token of a system that reads documents.
role_means.operator: A consumer who can also read payloads, make decisions on drifts and replay dead letters.
role_means.approver: An operator who can also approve decisions proposed by another user.
role_means.admin: An approver who can also manage partners, retention, users and tokens.
right.by_role: By role
right.granted: Granted
right.withheld: Withheld

users.lead: People who may use the console and the API. The user “local” represents commands run on the gateway's own machine.
users.alone: A decision that posts an invoice requires two people, one of whom must be an approver or administrator. Too few users with the required roles can currently sign in.
users.name: Name
users.role: Role
users.documents: Sees documents
users.payloads: Sees payloads
users.rule: Every role sees the contents of documents, including bank accounts, unless payloads or amounts are withheld from the user. Payloads are the files as they were received. The same rule applies in the console and to API tokens.
users.added: Added
users.active: Can sign in
users.no_password: No password
users.disabled: Disabled
users.add: Add a user
users.add_submit: Add the user and create a password link
users.unknown: There is no user “{0}”.
users.unchanged: Nothing was changed.
users.changed: The changes for {0} have been saved and take effect immediately.
users.tokens.one: "{0} API token"
users.tokens.other: "{0} API tokens"
users.rights: Role and rights
users.rights_hint: With “By role”, the user sees the contents of documents, but sees payloads only as an operator, approver or administrator. “Withheld” hides both. The audit log records each time a payload is opened or downloaded in the console.
users.access: Access
users.link: Create a password link
users.link_hint: The user opens the link to set or reset their password.
users.link_title: Password link for {0}
users.link_once: Share this link only with the user named above. It can be used only once and will not be shown again.
users.link_url: Link
users.back: Back to users
users.disable: Disable this user
users.disable_hint: The user's sessions, password and API tokens are revoked immediately and permanently. Their name stays in the audit log.
users.disable_now: Disable now
users.enable: Enable
users.enable_hint: After you enable the user, they will need a new password link and new tokens.

tokens.lead: API tokens give programs and the command line access to the API. Partner tokens are managed on each partner's page.
tokens.label: Label
tokens.label_hint: For example, the name of the program that will use the token.
tokens.role_hint: The token's role must not be higher than the user's role.
tokens.expires: Expires
tokens.used: Last used
tokens.create: Create a token
tokens.once: Copy the token now. It will not be shown again.
tokens.none: No token matches.
tokens.revoke: Revoke
tokens.revoke_now: Revoke permanently
tokens.revoked: The token has been revoked.
token_state.valid: Valid
token_state.expired: Expired
token_state.revoked: Revoked
token_days.7: In 7 days
token_days.30: In 30 days
token_days.90: In 90 days
token_days.365: In a year
token_days.never: Never

audit.lead: All user actions, newest first. Entries cannot be changed. They are deleted only if a partner's retention has a period for lasting records, or an upper limit.
audit.action: Action
audit.subject: Subject
audit.from: From (UTC)
audit.to: To (UTC)
audit.none: No entry matches.
audit.shortened: This is the beginning of {0}. GET /api/v1/audit returns the whole entry.
audit.bad_day: “{0}” is not a valid date. Use the format 2026-11-28.
