-- +goose Up
-- People sign in to the console. Of passwords, links and sessions only digests are kept.
alter table account
    add column password text, -- argon2id, as a PHC string; null: the person cannot sign in
    add column payloads text not null default 'by_role'; -- by_role, granted, withheld

-- A link that sets a password, once. That of the first administrator has no person yet, and
-- its row stays when it is used: there is never a second one.
create table account_link (
    person     text collate "C" primary key,
    sha256     bytea not null,
    made_by    text not null default '',
    expires_at timestamptz not null
);

create table account_session (
    sha256       bytea primary key,
    person       text collate "C" not null,
    created_at   timestamptz not null,
    last_used_at timestamptz not null -- to the minute
);

-- +goose Down
drop table account_session;
drop table account_link;
alter table account drop column payloads, drop column password;
