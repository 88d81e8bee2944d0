package pgconnect

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/internal/platform/periodic"
)

const (
	// watchInterval is the interval between checks for stalled connections.
	watchInterval = time.Second
	// stallChecks is the number of consecutive checks without a response after which a connection counts as stalled.
	stallChecks = 3
)

// watchdog closes the connections to a primary that has been replaced.
//
// A frozen server keeps its sockets open and its kernel acknowledges every packet, so neither TCP keepalives nor
// statement_timeout end the wait. A read timeout cannot tell such a server from a slow statement. The watchdog therefore
// treats a stall only as a reason to open a new connection. Whenever a new connection reaches a different primary, the
// connections to the previous one are closed, which fails the statements that are waiting on them.
type watchdog struct {
	dialer        *net.Dialer
	log           *slog.Logger
	probeConfig   *pgx.ConnConfig
	beforeConnect func(context.Context, *pgx.ConnConfig) error // that of the pool

	mu         sync.Mutex
	sockets    map[*socket]struct{}
	dials      int64
	registered int                 // sockets whose server is known
	stop       context.CancelFunc  // ends the goroutine, which runs while registered is positive
	primary    string              // address at which the primary was last reached
	server     string              // serverID of that primary
	resolved   map[string][]string // IP addresses by host name
}

// newWatchdog returns a watchdog for the connections that are opened with config or a copy of it.
func newWatchdog(config *pgx.ConnConfig, dialer *net.Dialer, log *slog.Logger) *watchdog {
	w := &watchdog{dialer: dialer, log: log, sockets: map[*socket]struct{}{}, resolved: map[string][]string{}}
	config.DialFunc = w.dial
	config.AfterNetConnect = func(_ context.Context, _ *pgconn.Config, conn net.Conn) (net.Conn, error) {
		socketOf(conn).expiry.Stop()
		return conn, nil
	}
	lookup := config.LookupFunc
	config.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		addresses, err := lookup(ctx, host)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.resolved[host] = addresses
		return addresses, err
	}
	return w
}

// socket is a network connection that the watchdog can observe and close.
type socket struct {
	net.Conn
	watchdog *watchdog
	address  string
	expiry   *time.Timer // closes the socket unless it becomes a session

	// waiting is 0 if the server has sent something since the last write, and otherwise 1 plus the checks since then.
	waiting   atomic.Int32
	abandoned atomic.Bool

	// Guarded by watchdog.mu.
	dial   int64  // position in the order of dials
	server string // value of serverID; empty until registered
}

func socketOf(conn net.Conn) *socket {
	if secured, ok := conn.(*tls.Conn); ok {
		conn = secured.NetConn()
	}
	return conn.(*socket)
}

func (s *socket) Write(p []byte) (int, error) {
	s.waiting.CompareAndSwap(0, 1)
	return s.Conn.Write(p)
}

func (s *socket) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	if n > 0 {
		s.waiting.Store(0)
	}
	return n, err
}

func (s *socket) Close() error {
	w := s.watchdog
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.close(s)
}

// RemoteAddr returns an address that cannot be dialled once the socket is abandoned. After a failed read, pgx sends a
// cancel request to this address, and the connection keeps its place in the pool until the server responds.
func (s *socket) RemoteAddr() net.Addr {
	if s.abandoned.Load() {
		return abandonedAddr(s.address)
	}
	return s.Conn.RemoteAddr()
}

type abandonedAddr string

func (abandonedAddr) Network() string  { return "abandoned" }
func (a abandonedAddr) String() string { return string(a) }

// dial opens a socket for a session or a cancel request. pgx would wait 15 seconds for a frozen server to handle a
// cancel request, so a socket that does not become a session is closed after the connection timeout.
func (w *watchdog) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := w.dialer.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	s := &socket{Conn: conn, watchdog: w, address: address}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dials++
	s.dial, w.sockets[s] = w.dials, struct{}{}
	// The margin lets a connection attempt fail with its own timeout, which is the more useful error.
	s.expiry = time.AfterFunc(w.dialer.Timeout+100*time.Millisecond, func() { _ = s.Close() }) // its user sees the error
	return s, nil
}

// close closes s and forgets it. The caller holds mu.
func (w *watchdog) close(s *socket) error {
	if _, open := w.sockets[s]; !open {
		return nil
	}
	delete(w.sockets, s)
	s.expiry.Stop()
	if s.server != "" {
		if w.registered--; w.registered == 0 {
			w.stop()
		}
	}
	return s.Conn.Close()
}

// setPrimary makes later connections try the address of conn first.
func (w *watchdog) setPrimary(conn *pgconn.PgConn) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.primary = socketOf(conn.Conn()).address
}

// register records that conn has reached the primary with the given ID, and closes older connections to any other.
func (w *watchdog) register(conn *pgconn.PgConn, server string) {
	s := socketOf(conn.Conn())
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, open := w.sockets[s]; !open {
		return
	}
	s.server = server
	if w.registered++; w.registered == 1 {
		ctx, stop := context.WithCancel(context.Background())
		w.stop = stop
		go periodic.RunDelayed(ctx, watchInterval, func() { w.check(ctx) })
	}
	// Several addresses may lead to one server, so a new address alone says nothing about the previous one.
	previous, moved, closed := w.primary, w.server != "" && w.server != server && w.primary != s.address, 0
	w.primary, w.server = s.address, server
	for other := range w.sockets {
		replaced := other.server != "" && other.server != server
		// Connection attempts and cancel requests that wait for the previous primary also hold places in the pool.
		pending := moved && other.server == "" && other.address == previous
		if other.dial < s.dial && (replaced || pending) {
			other.abandoned.Store(true)
			_ = w.close(other) // its user sees the error
			closed++
		}
	}
	if closed > 0 {
		w.log.Warn("the database server was restarted or replaced; closed the connections to the previous one",
			"address", s.address, "connections", closed)
	}
}

// check looks for the current primary if a connection is stalled.
func (w *watchdog) check(ctx context.Context) {
	stalled := w.stalled()
	if len(stalled) == 0 {
		return
	}
	config := w.probeConfig.Copy()
	_ = w.beforeConnect(ctx, config) // it never fails
	conn, err := pgconn.ConnectConfig(ctx, &config.Config)
	if err != nil {
		w.log.Debug("the database is not responding, and no other primary was found", "err", err)
		return
	}
	_ = conn.Close(ctx) // connecting has registered the server
	// Any connection that is still open is merely slow. Start its count again, so that probes are infrequent.
	for _, s := range stalled {
		if n := s.waiting.Load(); n > 0 {
			s.waiting.CompareAndSwap(n, 1)
		}
	}
}

// stalled counts one check against each connection that awaits a response, and returns those that have reached the limit.
func (w *watchdog) stalled() (list []*socket) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for s := range w.sockets {
		if n := s.waiting.Load(); s.server != "" && n > 0 && s.waiting.CompareAndSwap(n, n+1) && n >= stallChecks {
			list = append(list, s)
		}
	}
	return list
}

// tryPrimaryFirst moves the host at which the primary was last reached to the front. Otherwise every new connection
// would wait for the timeout of an unresponsive host that the URL lists earlier.
func (w *watchdog) tryPrimaryFirst(_ context.Context, config *pgx.ConnConfig) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	var first, rest []*pgconn.FallbackConfig
	for _, target := range targets(&config.Config) {
		isPrimary := func(host string) bool {
			_, address := pgconn.NetworkAddress(host, target.Port)
			return address == w.primary
		}
		if isPrimary(target.Host) || slices.ContainsFunc(w.resolved[target.Host], isPrimary) {
			first = append(first, target)
		} else {
			rest = append(rest, target)
		}
	}
	all := append(first, rest...)
	config.Host, config.Port, config.TLSConfig, config.Fallbacks = all[0].Host, all[0].Port, all[0].TLSConfig, all[1:]
	return nil
}
