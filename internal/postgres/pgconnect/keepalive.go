package pgconnect

import (
	"strconv"
	"time"
)

// The bounds of the time after which the server ends the session of a silent host. A shorter one would also end the session
// of a process that is too busy to read a large result.
const (
	minHostTimeout = 10 * time.Second
	maxHostTimeout = 2 * time.Minute // idle_in_transaction_session_timeout
)

// hostTimeoutSettings returns the settings with which the server ends a session whose client has not answered for timeout.
// Keepalives cover a server that waits for data, and tcp_user_timeout one whose own data is not acknowledged.
func hostTimeoutSettings(timeout time.Duration) map[string]string {
	const probes = 5
	seconds := int(min(max(timeout, minHostTimeout), maxHostTimeout) / time.Second)
	interval := seconds / (2 * probes)
	return map[string]string{
		"tcp_keepalives_idle":     strconv.Itoa(seconds - probes*interval),
		"tcp_keepalives_interval": strconv.Itoa(interval),
		"tcp_keepalives_count":    strconv.Itoa(probes),
		"tcp_user_timeout":        strconv.Itoa(seconds * 1000),
	}
}

// SetHostTimeout makes the server end a session once this host has been unreachable for timeout. An open transaction
// withholds all later events, and no session timeout applies while the server is reading a batch, so a host that loses
// power would otherwise stop them for two hours.
//
// Call it after [Config.Detect]. The URL's settings take precedence. It has no effect behind a pooler, which is the
// server's peer.
func (c *Config) SetHostTimeout(timeout time.Duration) {
	if c.Pooled {
		return
	}
	params := c.ConnConfig.RuntimeParams
	for name, value := range hostTimeoutSettings(timeout) {
		if params[name] == "" {
			params[name] = value
		}
	}
}
