package header

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"
)

// defaultPorts holds the default port of each scheme (RFC 9110 §4.2).
var defaultPorts = map[string]string{"http": "80", "https": "443"}

// HostPort returns the host of an HTTP or HTTPS URL in lower case, with an explicit port. It returns "" for anything else.
func HostPort(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" || defaultPorts[u.Scheme] == "" {
		return ""
	}
	return net.JoinHostPort(strings.ToLower(u.Hostname()), cmp.Or(u.Port(), defaultPorts[u.Scheme]))
}

// HasHost reports whether an HTTP or HTTPS URL is on one of the hosts. A host without a port has the default port of the
// URL's scheme.
func HasHost(hosts []string, address string) bool {
	wanted := HostPort(address)
	scheme, _, _ := strings.Cut(address, ":")
	return wanted != "" && slices.ContainsFunc(hosts, func(host string) bool { return HostPort(scheme+"://"+host) == wanted })
}
