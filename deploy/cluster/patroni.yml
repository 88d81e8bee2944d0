# Install as /etc/patroni/config.yml on each database host. See docs/operations/cluster.md.
# Set PATRONI_SUPERUSER_PASSWORD and PATRONI_REPLICATION_PASSWORD in /etc/patroni_env.conf.
scope: edigw
name: "@HOST@"

restapi:
  listen: "@ADDRESS@:8008"
  connect_address: "@ADDRESS@:8008"
  certfile: /etc/patroni/tls/host.pem
  keyfile: /etc/patroni/tls/host.key
  cafile: /etc/patroni/tls/ca.pem
  verify_client: optional # required for every request that changes something

ctl:
  certfile: /etc/patroni/tls/host.pem
  keyfile: /etc/patroni/tls/host.key
  cacert: /etc/patroni/tls/ca.pem

# Replace the placeholder with etcd3. With Patroni 3.0.2 or older (Debian 12), replace it with etcd: the v3 client of
# those versions renews the leader key without checking the owner, so a primary that resumes after a freeze can depose
# its successor, whose commits are then lost.
"@ETCD@":
  hosts: 10.0.0.11:2379,10.0.0.12:2379,10.0.0.13:2379
  protocol: https
  cert: /etc/patroni/tls/host.pem
  key: /etc/patroni/tls/host.key
  cacert: /etc/patroni/tls/ca.pem

# Read only when the cluster is created. Afterwards, use `patronictl edit-config`.
bootstrap:
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums
  dcs:
    # Only a synchronous standby is promoted, and without one, commits wait. Do not turn either setting off:
    # a failover could then lose acknowledged messages.
    synchronous_mode: true
    synchronous_mode_strict: true
    # Both standbys are synchronous while they are healthy, so the more advanced one is promoted. Otherwise the other
    # might be ahead of the new primary, and commits would wait until it has been rewound.
    synchronous_node_count: 2
    # An unresponsive primary is replaced after ttl seconds. Keep loop_wait + 2 * retry_timeout <= ttl.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    # If PostgreSQL crashes, fail over instead of waiting for crash recovery.
    primary_start_timeout: 0
    # Keep the primary running during an etcd outage, as long as it can reach both standbys.
    failsafe_mode: true
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        max_connections: 200
        wal_compression: lz4
        max_wal_size: 4GB
        # A host that has missed more WAL than this needs `patronictl reinit`. A larger value slows down pg_rewind, which
        # copies all retained WAL.
        wal_keep_size: 256MB
        max_slot_wal_keep_size: 32GB
        # After a promotion, commits wait until a standby has connected to the new primary.
        wal_retrieve_retry_interval: 1s
        # Stop waiting for an unresponsive standby, and continue with the other one.
        wal_sender_timeout: 10s
        wal_receiver_timeout: 10s
        # An open transaction withholds events, so end the session of a client whose host has died. Gateways set their own values.
        tcp_keepalives_idle: 15
        tcp_keepalives_interval: 3
        tcp_keepalives_count: 5

postgresql:
  listen: "@ADDRESS@:5432"
  connect_address: "@ADDRESS@:5432"
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/edigw
  pgpass: /var/lib/postgresql/patroni.pgpass
  authentication:
    superuser: {username: postgres, sslmode: verify-full, sslrootcert: /etc/patroni/tls/ca.pem}
    replication: {username: replicator, sslmode: verify-full, sslrootcert: /etc/patroni/tls/ca.pem}
  basebackup:
    checkpoint: fast
  pg_hba:
    - local all postgres peer
    - hostssl all postgres 10.0.0.0/24 scram-sha-256
    - hostssl replication replicator 10.0.0.0/24 scram-sha-256
    - hostssl edigw edigw 10.0.0.0/24 scram-sha-256
  parameters:
    shared_buffers: 512MB # raise to a quarter of the host's memory
    unix_socket_directories: /run/postgresql
    log_timezone: UTC
    ssl: "on"
    ssl_cert_file: /etc/patroni/tls/host.pem
    ssl_key_file: /etc/patroni/tls/host.key

# A deposed primary needs no fencing: the promoted standby no longer follows it, so it cannot confirm a commit.
watchdog:
  mode: "off"
