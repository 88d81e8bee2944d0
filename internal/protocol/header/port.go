package header

import (
	"net/url"
	"strconv"
)

// PortRule is the fault of an address for which HasInvalidPort is true.
const PortRule = "must have a port from 1 to 65535"

// HasInvalidPort reports whether a URL states a port that cannot exist. url.Parse accepts any digits.
func HasInvalidPort(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Port() == "" {
		return false
	}
	port, err := strconv.ParseUint(u.Port(), 10, 16)
	return err != nil || port == 0
}
