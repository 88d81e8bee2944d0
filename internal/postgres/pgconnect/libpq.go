package pgconnect

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

var tlsVersions = map[string]uint16{
	"tlsv1": tls.VersionTLS10, "tlsv1.1": tls.VersionTLS11, "tlsv1.2": tls.VersionTLS12, "tlsv1.3": tls.VersionTLS13,
}

// applyLibpqParameters handles the connection parameters of libpq that pgx does not know and would send to the server
// as settings. A parameter that asks for protection which cannot be given is an error, never ignored.
func applyLibpqParameters(c *pgconn.Config, dialer *net.Dialer) error {
	keepAlive := &dialer.KeepAliveConfig
	keepAlive.Enable = true
	for _, name := range slices.Sorted(maps.Keys(c.RuntimeParams)) {
		value := c.RuntimeParams[name]
		var n int
		var err error
		switch name {
		case "keepalives":
			if n, err = nonNegative(value); n == 0 {
				keepAlive.Enable, dialer.KeepAlive = false, -1
			}
		case "keepalives_idle":
			n, err = nonNegative(value)
			keepAlive.Idle = time.Duration(n) * time.Second
		case "keepalives_interval":
			n, err = nonNegative(value)
			keepAlive.Interval = time.Duration(n) * time.Second
		case "keepalives_count":
			keepAlive.Count, err = nonNegative(value)
		case "hostaddr":
			err = useHostAddresses(c, strings.Split(value, ","))
		case "ssl_min_protocol_version":
			err = setTLSVersion(c, value, func(t *tls.Config, version uint16) { t.MinVersion = version })
		case "ssl_max_protocol_version":
			err = setTLSVersion(c, value, func(t *tls.Config, version uint16) { t.MaxVersion = version })
		case "gssencmode":
			if value != "disable" && value != "prefer" {
				err = errors.New("GSSAPI encryption is not supported: use sslmode=verify-full instead")
			}
		case "load_balance_hosts": // only one host is writable, so their order makes no difference
		case "fallback_application_name", "sslcompression", "gsslib", "gssdelegation":
		case "sslcrl", "sslcrldir", "requirepeer", "requiressl", "sslkeylogfile", "replication", "scram_client_key",
			"scram_server_key", "oauth_issuer", "oauth_client_id", "oauth_client_secret", "oauth_scope":
			err = errors.New("not supported: remove this parameter from the URL")
		default:
			continue // a server setting
		}
		if err != nil {
			return fmt.Errorf("parameter %s: %w", name, err)
		}
		delete(c.RuntimeParams, name)
	}
	return nil
}

func nonNegative(value string) (int, error) {
	n, err := strconv.ParseUint(value, 10, 31)
	if err != nil {
		return 0, fmt.Errorf("%q is not a non-negative integer", value)
	}
	return int(n), nil
}

// targets returns the connection attempts of c in order. A host has several if sslmode allows more than one transport.
func targets(c *pgconn.Config) []*pgconn.FallbackConfig {
	return append([]*pgconn.FallbackConfig{{Host: c.Host, Port: c.Port, TLSConfig: c.TLSConfig}}, c.Fallbacks...)
}

func setTLSVersion(c *pgconn.Config, value string, set func(*tls.Config, uint16)) error {
	version, ok := tlsVersions[strings.ToLower(value)]
	if !ok {
		return fmt.Errorf("%q is not one of TLSv1, TLSv1.1, TLSv1.2 or TLSv1.3", value)
	}
	for _, target := range targets(c) {
		if target.TLSConfig != nil {
			set(target.TLSConfig, version)
		}
	}
	return nil
}

// useHostAddresses replaces name resolution with one address per host. The names are still used to verify certificates.
func useHostAddresses(c *pgconn.Config, addresses []string) error {
	var hosts []string
	for _, target := range targets(c) {
		if network, _ := pgconn.NetworkAddress(target.Host, target.Port); network == "unix" {
			return errors.New("a host name is required: specify one, or use the address as the host")
		}
		if !slices.Contains(hosts, target.Host) {
			hosts = append(hosts, target.Host)
		}
	}
	if len(hosts) != len(addresses) {
		return fmt.Errorf("%d addresses for %d host names: specify one address per host", len(addresses), len(hosts))
	}
	for _, address := range addresses {
		if _, err := netip.ParseAddr(address); err != nil && address != "" {
			return fmt.Errorf("%q is not an IP address", address)
		}
	}
	lookup := c.LookupFunc
	c.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		if i := slices.Index(hosts, host); i >= 0 && addresses[i] != "" {
			return []string{addresses[i]}, nil
		}
		return lookup(ctx, host)
	}
	return nil
}
