-- +goose Up
alter table account
    add column amounts_withheld boolean not null default false,
    add column provisioned boolean not null default false; -- created by a single sign-on

-- The OpenID Connect identity of a user. Only the issuer and subject are stable, so only they identify a person.
create table account_identity (
    person  text collate "C" primary key,
    issuer  text collate "C" not null,
    subject text collate "C" not null,
    makers  jsonb not null default '{}', -- of the password with which the user linked the identity
    unique (issuer, subject)
);

-- An authorization request that is waiting for its response. Any gateway can complete it, once.
create table account_authorization (
    sha256     bytea primary key, -- of the secret in the browser's cookie
    person     text collate "C" not null, -- the user to link; empty for a sign-in
    next       text not null,
    expires_at timestamptz not null
);

-- Set for a single sign-on session. Other sessions have the makers of the password.
alter table account_session add column makers jsonb;

-- +goose Down
alter table account_session drop column makers;
drop table account_authorization;
drop table account_identity;
alter table account drop column provisioned, drop column amounts_withheld;
