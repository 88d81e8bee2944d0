package httpin_test

import (
	"bufio"
	"net"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/edigw/edigw/internal/transport/httpin"
)

// inVirtualTime runs test under synctest, with one in-memory connection to an ingress.
func inVirtualTime(t *testing.T, change func(*ingress), test func(*testing.T, *wire)) {
	synctest.Test(t, func(t *testing.T) {
		client, accepted := net.Pipe()
		listener := make(pipeListener, 1)
		listener <- accepted
		server := &http.Server{Handler: httpin.Routes(newIngress(t, change).Handler)}
		go func() { _ = server.Serve(listener) }() // it ends with ErrServerClosed
		defer server.Close()
		defer client.Close()
		test(t, &wire{client, t, bufio.NewReader(client)})
	})
}

// pipeListener accepts the connections that are sent to it.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if c, open := <-l; open {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error {
	close(l)
	return nil
}

func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }
