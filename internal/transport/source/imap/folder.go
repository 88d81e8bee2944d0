package imap

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"
)

// Keyword marks a finished message that stays in its folder. Unlike \Seen, it is not set by reading the message.
const Keyword = "$EdigwProcessed"

// Folder is an open folder. It is not safe for concurrent use.
type Folder struct {
	account      *Account
	conn         *connection
	name, moveTo string
	validity     uint32
	unconfirmed  bool // the server has neither stated nor shown that it stores the Keyword
}

// ID identifies a message in its folder.
type ID struct{ Validity, UID uint32 }

func (id ID) set() imap.UIDSet { return imap.UIDSetNum(imap.UID(id.UID)) }

// Open logs in and selects a folder. Finished messages go to the folder moveTo, or get the Keyword if that is empty.
// Open changes no message.
func (a *Account) Open(ctx context.Context, name, moveTo string) (*Folder, error) {
	conn, err := a.connect(ctx)
	if err != nil {
		return nil, err
	}
	f := &Folder{account: a, conn: conn, name: name, moveTo: moveTo}
	err = conn.do(ctx, commandTimeout, func() error {
		selected, err := conn.Select(name, nil).Wait()
		if err != nil {
			return fmt.Errorf("open folder %q: %w", name, err)
		}
		f.validity = selected.UIDValidity
		// Without PERMANENTFLAGS, all flags are permanent (RFC 9051 §6.3.2). The library cannot distinguish that from an
		// empty list, which means the opposite.
		f.unconfirmed = moveTo == "" && len(selected.PermanentFlags) == 0
		keepsKeyword := f.unconfirmed || slices.ContainsFunc(selected.PermanentFlags, func(flag imap.Flag) bool {
			return flag == imap.FlagWildcard || strings.EqualFold(string(flag), Keyword)
		})
		switch {
		// The library's substitute for MOVE deletes a message even if the copy fails.
		case moveTo != "" && !conn.Caps().Has(imap.CapMove):
			return errors.New("the server cannot move messages; set `after: flag`")
		case moveTo == "" && !keepsKeyword:
			return f.errNoKeywords()
		}
		return nil
	})
	if err != nil {
		conn.close()
		return nil, err
	}
	return f, nil
}

func (f *Folder) errNoKeywords() error {
	return fmt.Errorf("the server does not store keywords in folder %q; set `after: move`", f.name)
}

// Lost reports whether the connection has ended. A slow message or a malformed response can cause that.
func (f *Folder) Lost() bool { return f.conn.lost() }

// Reconnect opens the folder again if the connection has ended. It fails if the IDs of the messages have changed.
func (f *Folder) Reconnect(ctx context.Context) error {
	if !f.Lost() {
		return nil
	}
	again, err := f.account.Open(ctx, f.name, f.moveTo)
	if err != nil {
		return err
	}
	if again.validity != f.validity {
		again.Close()
		return fmt.Errorf("the UIDVALIDITY of folder %q changed during the poll", f.name)
	}
	f.conn.close()
	f.conn = again.conn
	return nil
}

// Close logs out.
func (f *Folder) Close() { f.conn.close() }

// Pending lists the messages that are neither finished nor deleted, oldest first.
func (f *Folder) Pending(ctx context.Context) ([]ID, error) { return f.pending(ctx) }

func (f *Folder) pending(ctx context.Context, among ...imap.UIDSet) (pending []ID, err error) {
	criteria := &imap.SearchCriteria{UID: among, NotFlag: []imap.Flag{imap.FlagDeleted}}
	if f.moveTo == "" {
		criteria.NotFlag = append(criteria.NotFlag, Keyword)
	}
	err = f.conn.do(ctx, commandTimeout, func() error {
		found, err := f.conn.UIDSearch(criteria, nil).Wait()
		if err != nil {
			return fmt.Errorf("list the messages: %w", err)
		}
		for _, uid := range slices.Sorted(slices.Values(found.AllUIDs())) {
			pending = append(pending, ID{f.validity, uint32(uid)})
		}
		return nil
	})
	return pending, err
}

// Receiver consumes the size bytes of a message. If the message exceeds the limit, they are only its start, and truncated
// is set.
type Receiver func(content io.Reader, size int64, truncated bool) error

// truncatedBytes is how much of an oversized message is downloaded. It is meant to hold the header.
const truncatedBytes = 64 << 10

// Fetch passes a message of up to limit bytes to receive, without marking it as read. If the message is gone, it returns
// nil without calling receive.
func (f *Folder) Fetch(ctx context.Context, id ID, limit int64, timeout time.Duration, receive Receiver) error {
	err := f.conn.do(ctx, timeout, func() error {
		sizes, err := f.conn.Fetch(id.set(), &imap.FetchOptions{UID: true, RFC822Size: true}).Collect()
		if err != nil || len(sizes) == 0 {
			return err
		}
		return f.download(id, limit, sizes[0].RFC822Size > limit, receive)
	})
	if err != nil {
		return fmt.Errorf("download the message with UID %d: %w", id.UID, err)
	}
	return nil
}

// FetchStart passes only the start of a message to receive.
func (f *Folder) FetchStart(ctx context.Context, id ID, receive Receiver) error {
	if err := f.conn.do(ctx, commandTimeout, func() error { return f.download(id, 0, true, receive) }); err != nil {
		return fmt.Errorf("download the start of the message with UID %d: %w", id.UID, err)
	}
	return nil
}

func (f *Folder) download(id ID, limit int64, onlyStart bool, receive Receiver) error {
	section := &imap.FetchItemBodySection{Peek: true}
	if onlyStart {
		section.Partial = &imap.SectionPartial{Size: truncatedBytes}
	}
	command := f.conn.Fetch(id.set(), &imap.FetchOptions{UID: true, BodySection: []*imap.FetchItemBodySection{section}})
	body := bodyOf(command)
	if body == nil {
		return cmp.Or(command.Close(), errors.New("the response has no body"))
	}
	// QUIRK: Exchange only estimates RFC822.SIZE, so the limit is checked again.
	length, truncated := body.Size(), onlyStart || body.Size() > limit
	if truncated {
		length = min(length, truncatedBytes)
	}
	content := &watchedReader{Reader: body}
	rest := &io.LimitedReader{R: content, N: length}
	err := receive(rest, length, truncated)
	if err == nil && rest.N > 0 {
		err = io.ErrUnexpectedEOF
	}
	if content.ended {
		// The library has resumed reading the connection. Closing the command would read the body again, concurrently.
		f.conn.broken = true
		return err
	}
	return cmp.Or(err, command.Close())
}

// watchedReader records whether a read has returned an error, including io.EOF.
type watchedReader struct {
	io.Reader
	ended bool
}

func (r *watchedReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	r.ended = r.ended || err != nil
	return n, err
}

// Arrival returns the time at which the server received a message (RFC 9051 §2.3.3). Moving a message preserves it.
func (f *Folder) Arrival(ctx context.Context, id ID) (at time.Time, err error) {
	err = f.conn.do(ctx, commandTimeout, func() error {
		found, err := f.conn.Fetch(id.set(), &imap.FetchOptions{UID: true, InternalDate: true}).Collect()
		if err != nil || len(found) == 0 || found[0].InternalDate.IsZero() {
			return cmp.Or(err, errors.New("the response has no date"))
		}
		at = found[0].InternalDate
		return nil
	})
	if err != nil {
		return at, fmt.Errorf("read the arrival time of the message with UID %d: %w", id.UID, err)
	}
	return at, nil
}

// bodyOf returns the body in a response, or nil if there is none.
func bodyOf(command *imapclient.FetchCommand) imap.LiteralReader {
	for response := command.Next(); response != nil; response = command.Next() {
		for item := response.Next(); item != nil; item = response.Next() {
			if body, ok := item.(imapclient.FetchItemDataBodySection); ok && body.Literal != nil {
				return body.Literal
			}
		}
	}
	return nil
}

// Finish moves or flags a message, so that it is no longer pending. It creates the target folder if necessary.
func (f *Folder) Finish(ctx context.Context, id ID) error {
	err := f.conn.do(ctx, commandTimeout, func() error { return f.moveOrFlag(id) })
	if err == nil && f.unconfirmed {
		return f.confirmKeyword(ctx, id)
	}
	if err == nil || !f.Lost() {
		return err
	}
	// The command may have succeeded. QUIRK: Exchange 2013 sends COPYUID without "* OK" after every MOVE.
	if f.Reconnect(ctx) == nil {
		if left, searchErr := f.pending(ctx, id.set()); searchErr == nil && len(left) == 0 {
			return nil
		}
	}
	return err
}

// confirmKeyword checks that a message is still flagged in a new session. Otherwise every poll would fetch it again.
func (f *Folder) confirmKeyword(ctx context.Context, id ID) error {
	f.conn.close()
	f.conn.broken = true
	if err := f.Reconnect(ctx); err != nil {
		return err
	}
	switch left, err := f.pending(ctx, id.set()); {
	case err != nil:
		return err
	case len(left) > 0:
		return f.errNoKeywords()
	}
	f.unconfirmed = false
	return nil
}

func (f *Folder) moveOrFlag(id ID) error {
	if f.moveTo == "" {
		add := &imap.StoreFlags{Op: imap.StoreFlagsAdd, Silent: true, Flags: []imap.Flag{Keyword}}
		if err := f.conn.Store(id.set(), add, nil).Close(); err != nil {
			return fmt.Errorf("flag the message with UID %d: %w", id.UID, err)
		}
		return nil
	}
	_, err := f.conn.Move(id.set(), f.moveTo).Wait()
	if isRefusal(err) { // not every server says TRYCREATE
		if createErr := f.conn.Create(f.moveTo, nil).Wait(); createErr != nil {
			err = fmt.Errorf("%w; create the folder: %w", err, createErr)
		} else {
			_ = f.conn.Subscribe(f.moveTo).Wait() // only makes it visible in mail programs
			_, err = f.conn.Move(id.set(), f.moveTo).Wait()
		}
	}
	if err != nil {
		return fmt.Errorf("move the message with UID %d to folder %q: %w", id.UID, f.moveTo, err)
	}
	return nil
}
