package doctor

import (
	"net"
	"net/url"
	"slices"

	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/transport/client"
)

// listeners checks that each listen address is free or belongs to the gateway of this data directory. For an address
// that is not configured here, it reports the running gateway's, which may come from its flags or from systemd.
func (d *doctor) listeners(f server.ListenConfig, gateway client.LocalAccess) {
	for _, l := range []struct{ what, key, flag, address, active string }{
		{"ingress port", "listen", "--listen", f.Listen, hostOf(gateway.Ingress)},
		{"operations port", "ops_listen", "--ops-listen", f.OpsListen, hostOf(gateway.URL)},
	} {
		if slices.Contains(d.Unset, l.key) && l.active != "" {
			l.address = l.active
		}
		if l.active != "" && portOf(l.address) == portOf(l.active) {
			d.Pass(l.what, "%s is in use; the gateway for this data directory is running", l.address)
			continue
		}
		socket, err := net.Listen("tcp", l.address)
		if err == nil {
			err = socket.Close()
		}
		if err != nil {
			d.Fail(l.what, "stop the process that uses the port, or choose another address with "+l.flag, "%v", err)
			continue
		}
		d.Pass(l.what, "%s is free", l.address)
	}
}

// hostOf returns the host and port of a URL, or "" if it is invalid.
func hostOf(rawURL string) string {
	u, err := url.Parse(rawURL)
	if err != nil {
		return ""
	}
	return u.Host
}

func portOf(address string) string { return (&url.URL{Host: address}).Port() }
