package pgtx

import (
	"sync"

	"github.com/jackc/pgx/v5/pgconn"
)

// Notices records the connections on which the server sent a warning. PostgreSQL reports a cancelled wait for a
// synchronous standby only as a warning beside a successful COMMIT. The zero value is ready to use.
type Notices struct{ m sync.Map }

// Note records a notice. Set it as the OnNotice handler of every connection in the pool.
func (n *Notices) Note(c *pgconn.PgConn, notice *pgconn.Notice) {
	if notice.Code == "01000" && notice.SeverityUnlocalized == "WARNING" {
		n.m.Store(c, true)
	}
}

// takeWarning reports whether c received a warning since the last call.
func (n *Notices) takeWarning(c *pgconn.PgConn) (warned bool) {
	if n != nil {
		_, warned = n.m.LoadAndDelete(c)
	}
	return warned
}
