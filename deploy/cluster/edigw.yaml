# Install as /etc/edigw/edigw.yaml on each gateway host. See docs/operations/cluster.md.
listen: "@ADDRESS@:8443"
tls_cert: /etc/edigw/tls/host.pem
tls_key: /etc/edigw/tls/host.key
ops_listen: "@ADDRESS@:8444"
ops_tls_cert: /etc/edigw/tls/host.pem
ops_tls_key: /etc/edigw/tls/host.key

# The load balancer.
trusted_proxies: 10.0.0.31
client_cert_header: X-SSL-Client-Cert
# Longer than HAProxy needs to notice that the gateway is shutting down.
drain_delay: 10s

# The gateway finds the primary itself. The password file contains one line: *:*:edigw:edigw:PASSWORD
database_url: "postgres://edigw@10.0.0.11:5432,10.0.0.12:5432,10.0.0.13:5432/edigw\
  ?target_session_attrs=read-write&passfile=/etc/edigw/pgpass&sslmode=verify-full&sslrootcert=/etc/edigw/tls/ca.pem"

# Holds the evidence that a failover lost nothing. Keep it on persistent storage, and never restore it from a backup.
data_dir: /var/lib/edigw
log_format: json
