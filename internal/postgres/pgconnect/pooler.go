package pgconnect

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgproto3"
)

// poolerAccepts reports whether a startup parameter is sent to a pooler. PgBouncer restores these settings whenever it
// assigns a server connection, and rejects or drops all others. Some proxies route by "options".
func poolerAccepts(name string) bool {
	return slices.Contains([]string{
		"user", "database", "options", "application_name", "client_encoding", "datestyle", "timezone",
		"standard_conforming_strings",
	}, name)
}

// pooledStream gives a connection through a pooler the behaviour of a direct one. It sits between pgx and the socket,
// so it covers every statement, including those outside an explicit transaction, and adds no round trip.
//
//   - It removes the parameters that a pooler does not accept from the startup message.
//   - It starts each transaction with a prologue that sets them for that transaction only, and hides the prologue's
//     results from pgx. Nothing is left behind in the server session, which other clients share.
//   - It ends the connection if a transaction reaches another server than the first one did. The checks that run on
//     each new connection, such as restore detection, rely on that.
//
// Each write must consist of whole messages, and a request must not continue after it has ended a transaction. Both are
// true of pgx, except for pgconn.ExecBatch, which bypasses the stream; usePooler rules out the query mode that calls it.
type pooledStream struct {
	r *bufio.Reader
	w io.Writer

	// Used only by Read.
	forward, discard int    // bytes that remain of the current message
	substitute       []byte // a message to return instead of the server's

	mu       sync.Mutex // pgx reads and writes concurrently during COPY
	started  bool       // the startup message has been sent
	idle     bool       // the server is ready, and no transaction is open
	hidden   int        // statements of the prologue that have not completed
	settings string     // calls of set_config, each preceded by a comma
	server   string     // value of serverID; empty before the first transaction
	// readCommitted is true once the server's default isolation level is known to be READ COMMITTED.
	readCommitted bool
}

func newPooledStream(r io.Reader, w io.Writer) *pooledStream {
	return &pooledStream{r: bufio.NewReaderSize(r, 32<<10), w: w}
}

// Message types and framing of the PostgreSQL protocol, version 3.
const (
	headerSize = 5 // type and length

	msgQuery, msgParse, msgBind = 'Q', 'P', 'B'

	msgParseComplete, msgBindComplete, msgCommandComplete = '1', '2', 'C'
	msgRowDescription, msgDataRow                         = 'T', 'D'
	msgNotice, msgError, msgReadyForQuery                 = 'N', 'E', 'Z'
)

func (s *pooledStream) Write(p []byte) (int, error) {
	out, err := s.rewrite(p)
	if err != nil {
		return 0, err
	}
	if n, err := s.w.Write(out); err != nil {
		return min(n, len(p)), err
	}
	return len(p), nil
}

func (s *pooledStream) rewrite(p []byte) ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.started {
		s.started = true
		return s.rewriteStartup(p)
	}
	if !s.idle || len(p) < headerSize {
		return p, nil
	}
	s.idle = false
	switch p[0] {
	case msgQuery:
		return s.rewriteQuery(p)
	case msgParse, msgBind:
		return s.rewriteExtended(p)
	}
	return p, nil
}

func (s *pooledStream) rewriteStartup(p []byte) ([]byte, error) {
	var startup pgproto3.StartupMessage
	if err := startup.Decode(p[4:]); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(startup.Parameters)) {
		if !poolerAccepts(name) {
			s.settings += fmt.Sprintf(", set_config(%s, %s, true)", quoteLiteral(name), quoteLiteral(startup.Parameters[name]))
			delete(startup.Parameters, name)
		}
	}
	return startup.Encode(nil)
}

const leadingComments = `(?is)^(?:\s|--[^\n]*\n|/\*.*?\*/)*`

var (
	// standalone matches the statements that PostgreSQL refuses to run together with others, including a DO block that
	// commits. They use the server's default settings.
	standalone = regexp.MustCompile(leadingComments +
		`(?:vacuum|(?:create\s+(?:unique\s+)?index|drop\s+index|reindex\s+\w+)\s+concurrently|do\s+\$\$[^$]*\bcommit)\b`)
	beginWithLevel = regexp.MustCompile(leadingComments + `begin\s+isolation\s+level\s+(repeatable read|serializable)`)
)

// rewriteQuery prepends the prologue to a simple query. The statements of one query share a transaction, and a BEGIN
// among them includes those before it.
func (s *pooledStream) rewriteQuery(p []byte) ([]byte, error) {
	var query pgproto3.Query
	if err := query.Decode(p[headerSize:]); err != nil {
		return nil, err
	}
	if standalone.MatchString(query.String) {
		return p, nil
	}
	level := ""
	if match := beginWithLevel.FindStringSubmatch(query.String); match != nil {
		level = match[1]
	}
	query.String = strings.Join(append(s.prologue(level), query.String), "; ")
	return query.Encode(nil)
}

// rewriteExtended prepends the prologue to an extended query. All messages up to Sync share a transaction.
func (s *pooledStream) rewriteExtended(p []byte) (out []byte, err error) {
	for _, sql := range s.prologue("") {
		for _, m := range []pgproto3.FrontendMessage{&pgproto3.Parse{Query: sql}, &pgproto3.Bind{}, &pgproto3.Execute{}} {
			if out, err = m.Encode(out); err != nil {
				return nil, err
			}
		}
	}
	return append(out, p...), nil
}

// prologue returns the statements that start a transaction, and arranges for their results to be hidden. An empty level
// means READ COMMITTED. The level must be set first, because it cannot change after a SELECT.
func (s *pooledStream) prologue(level string) (statements []string) {
	if level != "" || !s.readCommitted {
		statements = append(statements, "set transaction isolation level "+cmp.Or(level, "read committed"))
	}
	// A failure keeps the server from running the caller's statements. SQL has no RAISE, so divide by zero.
	guard := ""
	if s.server != "" {
		guard = fmt.Sprintf(", 1 / (%s = %s)::int as same_server", serverID, quoteLiteral(s.server))
	}
	statements = append(statements,
		"select "+serverID+", current_setting('default_transaction_isolation')"+guard+s.settings)
	s.hidden = len(statements)
	return statements
}

func (s *pooledStream) Read(p []byte) (int, error) {
	// Nothing is consumed before it is accounted for, so a read that timed out can be repeated.
	for s.forward == 0 {
		if s.discard > 0 {
			n, err := s.r.Discard(s.discard)
			if s.discard -= n; err != nil {
				return 0, err
			}
		}
		if len(s.substitute) > 0 {
			n := copy(p, s.substitute)
			s.substitute = s.substitute[n:]
			return n, nil
		}
		if err := s.nextMessage(); err != nil {
			return 0, err
		}
	}
	n, err := s.r.Read(p[:min(len(p), s.forward)])
	s.forward -= n
	return n, err
}

// nextMessage waits for the next message and decides whether to forward or discard it.
func (s *pooledStream) nextMessage() error {
	header, err := s.r.Peek(headerSize)
	if err != nil {
		return err
	}
	kind, size := header[0], 1+int(binary.BigEndian.Uint32(header[1:]))
	if size < headerSize {
		return errors.New("invalid message length from the connection pooler")
	}
	message, err := s.r.Peek(min(size, s.r.Size()))
	if err != nil {
		return err
	}
	hide, err := s.inspect(kind, message[headerSize:])
	switch {
	case err != nil:
		return err
	case hide:
		s.discard = size
	default:
		s.forward = size
	}
	return nil
}

// inspect updates the state from a server message and reports whether it belongs to the prologue.
func (s *pooledStream) inspect(kind byte, body []byte) (hide bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if kind == msgReadyForQuery {
		s.idle, s.hidden = string(body) == "I", 0
	}
	if s.hidden == 0 {
		return false, nil
	}
	switch kind {
	case msgParseComplete, msgBindComplete, msgRowDescription, msgNotice:
		return true, nil
	case msgDataRow:
		var row pgproto3.DataRow
		if err := row.Decode(body); err != nil || len(row.Values) < 2 {
			return false, errors.New("invalid response from the connection pooler")
		}
		s.server, s.readCommitted = string(row.Values[0]), string(row.Values[1]) == "read committed"
		return true, nil
	case msgCommandComplete:
		s.hidden--
		return true, nil
	case msgError:
		s.hidden = 0
		if bytes.Contains(body, []byte("\x00C22012\x00")) { // division_by_zero
			s.substitute, err = (&pgproto3.ErrorResponse{
				Severity: "FATAL", SeverityUnlocalized: "FATAL", Code: "08006", // connection_failure
				Message: "the server behind the connection pooler was restarted or replaced",
			}).Encode(nil)
			return true, err
		}
	}
	return false, nil
}
