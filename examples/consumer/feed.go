package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// gateway is a client for edigw's API.
type gateway struct {
	url, token string
	http       *http.Client
}

// newClient returns a client that uses only HTTP/1.1, because net/http keeps an HTTP/2 connection after a timeout, even if
// the connection is dead.
func newClient() *http.Client {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, Protocols: new(http.Protocols)}
	transport.Protocols.SetHTTP1(true)
	return &http.Client{Transport: transport, Timeout: time.Minute}
}

// get reads the JSON at path into v.
func (g *gateway) get(ctx context.Context, path string, v any) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimRight(g.url, "/")+"/api/v1"+path, nil)
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+g.token)
	resp, err := g.http.Do(r)
	if err != nil {
		g.http.CloseIdleConnections() // they may have died too
		return err
	}
	text, err := io.ReadAll(io.LimitReader(resp.Body, 64<<20))
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		var p problem
		if json.Unmarshal(text, &p) == nil && strings.HasPrefix(p.Type, problemBase) {
			return fmt.Errorf("GET %s: %s: %w", path, resp.Status, &p)
		}
		return fmt.Errorf("GET %s: %s: %.300s", path, resp.Status, text)
	}
	return json.Unmarshal(text, v)
}

// problem is an RFC 9457 error from edigw, as opposed to an error page from a proxy.
type problem struct {
	Type   string `json:"type"`
	Detail string `json:"detail"`
}

const problemBase = "https://edigw.dev/problems/"

// Error returns the problem's detail.
func (p *problem) Error() string { return p.Detail }

// isProblem reports whether err is the named edigw problem.
func isProblem(err error, name string) bool {
	p, ok := errors.AsType[*problem](err)
	return ok && p.Type == problemBase+name
}

// document fetches a document. It returns errNotKept if the document has been purged.
func (g *gateway) document(ctx context.Context, id string) (d document, err error) {
	err = g.get(ctx, "/documents/"+url.PathEscape(id), &d)
	if isProblem(err, "not-found") || isProblem(err, "no-longer-kept") {
		return d, fmt.Errorf("%w: %w", errNotKept, err)
	}
	return d, err
}

// page is one response from the feed.
type page struct {
	Items []json.RawMessage `json:"items"`
	Next  string            `json:"next"` // cursor for the next request, even if there are no items
	More  bool              `json:"more"` // more events are available now
}

// events fetches the events after a cursor with their documents. An empty cursor is the beginning of the feed.
func (g *gateway) events(ctx context.Context, after string) (p page, err error) {
	q := url.Values{"type": {"document.*,payment.*"}, "include_document": {"true"}}
	if after != "" {
		q.Set("after", after)
	}
	return p, g.get(ctx, "/events?"+q.Encode(), &p)
}

// Delays after reaching the end of the feed and after an error.
const (
	pause     = time.Second
	afterFail = 5 * time.Second
)

var errExpired = errors.New("edigw has purged events that this service had not read; " +
	"compare the ledger with `edigw documents export`, then run `delete from feed_place`")

// follow consumes the feed until ctx is cancelled or the cursor has expired. After any other error it retries from the
// stored cursor.
func follow(ctx context.Context, c *consumer, g *gateway) error {
	for ctx.Err() == nil {
		more, err := step(ctx, c, g)
		if errors.Is(err, errExpired) {
			return err
		}
		wait := pause
		if err != nil && ctx.Err() == nil {
			slog.Warn("failed to read the feed; retrying", "in", afterFail, "err", err)
			wait = afterFail
		}
		if more && err == nil {
			continue
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
		}
	}
	return nil
}

// step consumes one page. The cursor advances in the last event's transaction, so an interrupted page is read again.
func step(ctx context.Context, c *consumer, g *gateway) (more bool, err error) {
	var after string
	err = c.pool.QueryRow(ctx, `select after from feed_place`).Scan(&after)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return false, err
	}
	p, err := g.events(ctx, after)
	if isProblem(err, "cursor-expired") {
		return false, errExpired
	}
	if after != "" && isProblem(err, "bad-parameter") {
		// The cursor is from another gateway, or edigw's database was restored. Restarting is safe, because known
		// event IDs are ignored.
		slog.Warn("unknown cursor; restarting from the beginning of the feed", "cursor", after, "err", err)
		_, err = c.pool.Exec(ctx, `delete from feed_place`)
		return err == nil, err
	}
	if err != nil {
		return false, err
	}
	keep := func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `
			insert into feed_place (after) values ($1)
			on conflict (only_one) do update set after = excluded.after`, p.Next)
		return err
	}
	for i, text := range p.Items {
		e, err := readEvent(text)
		if err != nil {
			return false, err
		}
		also := keep
		if i < len(p.Items)-1 {
			also = nil
		}
		if err := c.consume(ctx, e, also); err != nil {
			return false, err
		}
	}
	moved := p.Next != after // an empty page may have had other event types
	if len(p.Items) == 0 && moved {
		err = pgx.BeginFunc(ctx, c.pool, keep)
	}
	return p.More, err
}
