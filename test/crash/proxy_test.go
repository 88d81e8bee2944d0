//go:build integration && linux

package crash_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"net/url"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// proxy stands between a gateway and PostgreSQL and knows when a COMMIT passes.
type proxy struct {
	listener net.Listener
	socket   string // of the server

	mu       sync.Mutex
	atCommit func(*passage) // at the next COMMIT of a delivery; nil lets it through
	resumed  chan struct{}  // closed by resume
	closed   bool           // new connections are refused
	open     map[net.Conn]bool
	muted    map[net.Conn]bool // gateways that hear nothing any more
}

// passage is a COMMIT that has come from the gateway and not gone on yet.
type passage struct {
	proxy           *proxy
	gateway, server net.Conn
	held            []byte
	resumed         <-chan struct{}
	drained         <-chan struct{} // closed when the server has closed the connection
}

// newProxy gives a proxy of the site's server, and the URL to reach that through
// it.
func newProxy(t *testing.T, s *site) (*proxy, string) {
	t.Helper()
	u, err := url.Parse(s.url)
	if err != nil {
		t.Fatal(err)
	}
	q := u.Query()
	p := &proxy{socket: filepath.Join(q.Get("host"), ".s.PGSQL."+q.Get("port")), open: map[net.Conn]bool{}, muted: map[net.Conn]bool{}}
	if p.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.listener.Close(); err != nil {
			t.Error(err)
		}
		p.cutAll()
	})
	go func() {
		for {
			c, err := p.listener.Accept()
			if err != nil {
				return
			}
			go p.serve(c)
		}
	}()
	u.Host, u.RawQuery = p.listener.Addr().String(), "sslmode=disable&connect_timeout=60" // the machine may be overloaded
	return p, u.String()
}

// next sets the fault for the next COMMIT of a delivery. Transactions of background jobs pass unharmed.
func (p *proxy) next(do func(*passage)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.atCommit, p.resumed = do, make(chan struct{})
}

// resume ends the fault once the sender has its answer: it accepts connections again and releases a delayed COMMIT.
func (p *proxy) resume() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = false
	if p.atCommit == nil && p.resumed != nil {
		close(p.resumed)
		p.resumed = nil
	}
}

// refuse takes no new connections, or takes them again.
func (p *proxy) refuse(yes bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = yes
}

func (p *proxy) cutAll() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for c := range p.open {
		_ = c.Close() // it may be closed already
	}
}

func (p *proxy) serve(gateway net.Conn) {
	server, err := net.Dial("unix", p.socket)
	if err != nil {
		_ = gateway.Close() // refused, then
		return
	}
	p.mu.Lock()
	refused := p.closed
	p.open[gateway], p.open[server] = true, true
	p.mu.Unlock()
	if !refused {
		drained := make(chan struct{})
		go func() {
			defer close(drained)
			_, _ = io.Copy(p.ear(gateway), server) // ends when either side is closed
			if !p.isMuted(gateway) {
				_ = gateway.Close() // it may be closed already
			}
		}()
		p.pump(gateway, server, drained)
	}
	_ = gateway.Close() // it may be closed already
	_ = server.Close()  // it may be closed already
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.open, gateway)
	delete(p.open, server)
	delete(p.muted, gateway)
}

// mute makes the server's answers get lost on their way to a gateway.
func (p *proxy) mute(gateway net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.muted[gateway] = true
}

func (p *proxy) isMuted(gateway net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.muted[gateway]
}

// ear writes to a gateway until that is muted.
func (p *proxy) ear(gateway net.Conn) io.Writer {
	return writer(func(b []byte) (int, error) {
		if p.isMuted(gateway) {
			return len(b), nil
		}
		return gateway.Write(b)
	})
}

type writer func([]byte) (int, error)

func (w writer) Write(b []byte) (int, error) { return w(b) }

// cancelRequest is the code that a CancelRequest message has in place of the protocol version.
const cancelRequest = 80877102

// pump forwards the gateway's messages (PostgreSQL documentation, Message Formats). If a fault is set, it holds back
// the COMMIT of a delivery, from its Bind to Sync, and applies the fault.
func (p *proxy) pump(gateway, server net.Conn, drained <-chan struct{}) {
	startup, err := message(gateway, 0)
	// pgx cancels its statement when it loses a connection. That request is lost too, or it would race with a late COMMIT.
	if err != nil || binary.BigEndian.Uint32(startup[4:]) == cancelRequest {
		return
	}
	if _, err := server.Write(startup); err != nil {
		return
	}
	statements := map[string]string{} // by their names
	c := &passage{proxy: p, gateway: gateway, server: server, drained: drained}
	var fault func(*passage)
	var hasDelivery bool
	for {
		m, err := message(gateway, 1)
		if err != nil {
			return
		}
		switch m[0] {
		case 'P': // Parse: name, query
			name, rest, _ := bytes.Cut(m[5:], []byte{0})
			query, _, _ := bytes.Cut(rest, []byte{0})
			statements[string(name)] = string(query)
		case 'B': // Bind: portal, statement
			_, rest, _ := bytes.Cut(m[5:], []byte{0})
			name, _, _ := bytes.Cut(rest, []byte{0})
			switch sql := statements[string(name)]; {
			case strings.Contains(sql, "insert into delivery ("):
				hasDelivery = true
			case strings.EqualFold(sql, "commit") && hasDelivery:
				hasDelivery = false
				fault, c.resumed = p.takeFault()
			}
		}
		if fault == nil {
			if _, err := server.Write(m); err != nil {
				return
			}
			continue
		}
		if c.held = append(c.held, m...); m[0] == 'S' { // Sync: all of it is here
			fault(c)
			return
		}
	}
}

func (p *proxy) takeFault() (fault func(*passage), resumed <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	fault, p.atCommit = p.atCommit, nil
	return fault, p.resumed
}

// message reads one message whose length follows after that many bytes.
func message(r io.Reader, kind int) ([]byte, error) {
	head := make([]byte, kind+4)
	if _, err := io.ReadFull(r, head); err != nil {
		return nil, err
	}
	m := make([]byte, kind+int(binary.BigEndian.Uint32(head[kind:])))
	copy(m, head)
	_, err := io.ReadFull(r, m[len(head):])
	return m, err
}

// cut closes the gateway's side: whatever the server answers is lost.
func (c *passage) cut() { _ = c.gateway.Close() } // it may be closed already

// forward hands the COMMIT to the server.
func (c *passage) forward() {
	_, _ = c.server.Write(c.held) // a server that is gone does not commit
}

// silence drops what the server says from now on.
func (c *passage) silence() { c.proxy.mute(c.gateway) }

// settle waits until the server has executed everything that it was sent. Call silence first.
func (c *passage) settle() {
	_, _ = c.server.Write([]byte{'X', 0, 0, 0, 4}) // Terminate; a server that is gone has closed the connection
	<-c.drained
}
