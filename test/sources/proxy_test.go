//go:build integration

package sources_test

import (
	"io"
	"net"
	"sync"
	"testing"
)

// proxy forwards TCP connections to a broker, and can cut them.
type proxy struct {
	address string

	mu    sync.Mutex
	conns []net.Conn
}

func newProxy(t *testing.T, target string) *proxy {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	p := &proxy{address: listener.Addr().String()}
	t.Cleanup(func() {
		check(t, listener.Close())
		p.cut()
	})
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // either side may hang up at any time
		_ = to.Close()
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", target)
			if err != nil {
				_ = client.Close() // the client sees the failure
				continue
			}
			p.mu.Lock()
			p.conns = append(p.conns, client, server)
			p.mu.Unlock()
			go pipe(client, server)
			go pipe(server, client)
		}
	}()
	return p
}

// cut closes all current connections.
func (p *proxy) cut() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, conn := range p.conns {
		_ = conn.Close() // it may be closed already
	}
	p.conns = nil
}
