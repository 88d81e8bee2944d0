-- +goose Up
-- Secrets of subscriptions and sources that were entered in the console or through the API.
create table connection_secret (
  owner        text collate "C" not null,  -- subscription/NAME or source/NAME
  name         text collate "C" not null,
  endpoint     bytea not null,             -- SHA-256 of the settings that determine who receives the secret
  sealed       bytea not null,             -- nonce, then AES-256-GCM
  sealed_under bytea not null,             -- ID of the master key
  primary key (owner, name)
);

-- +goose Down
drop table connection_secret;
