package archive

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// write stores records as one pack, reads it back and enters it in the catalogue. replace is as in enter.
func (a *Archive) write(ctx context.Context, policy Policy, records []*record, replace bool) error {
	p, err := build(a.TempDir, records)
	if err != nil {
		return err
	}
	defer p.close()
	protection, err := a.protectionOf(ctx, policy, p)
	if err != nil {
		return err
	}
	lockedUntil, err := a.upload(ctx, p, protection)
	if err != nil {
		return err
	}
	if a.Hook != nil {
		a.Hook("stored")
	}
	return a.enter(ctx, p, lockedUntil, protection.Hold && lockedUntil != nil, replace)
}

// lockEnd returns the end of the object lock of a pack. Stores keep whole seconds.
func (p Policy) lockEnd(newest time.Time) time.Time {
	return newest.Add(p.Period).Truncate(time.Second)
}

func (a *Archive) protectionOf(ctx context.Context, policy Policy, p *pack) (objects.Protection, error) {
	held, err := dedup.LegallyHeld(ctx, a.Pool, policy.Partner)
	return objects.Protection{Until: policy.lockEnd(p.newest()),
		Hold: policy.Hold || slices.ContainsFunc(p.records, func(r *record) bool { return r.hasMessage(held) })}, err
}

// upload stores a pack's objects at this process's location and reads them back. It returns the end of their lock, or
// nil if the store has no object lock.
func (a *Archive) upload(ctx context.Context, p *pack, protection objects.Protection) (*time.Time, error) {
	store, err := a.store(a.location())
	if err != nil {
		return nil, err
	}
	ctx, cancel := withTimeout(ctx, 2*p.bytes)
	defer cancel()
	mode, err := store.LockMode(ctx)
	if err != nil {
		return nil, unavailable(a.location(), err)
	}
	if err := a.recognise(ctx, store); err != nil {
		return nil, err
	}
	if err := a.retryRead(ctx, store); err != nil {
		return nil, err
	}
	for _, extension := range extensionsAt(a.location()) {
		if err := a.put(ctx, store, p, extension, protection, mode != ""); err != nil {
			return nil, err
		}
	}
	if mode == "" {
		return nil, nil
	}
	return &protection.Until, nil
}

// put stores one object and reads it back. Under object lock, every write adds a version that cannot be deleted for
// years, so an object is written only if it is known to be missing or altered.
func (a *Archive) put(ctx context.Context, store objects.Store, p *pack, extension string,
	protection objects.Protection, locked bool) error {
	name := p.name + extension
	if locked {
		switch err := compare(ctx, store, p, []string{extension}); {
		case err == nil:
			return unavailable(name, store.Protect(ctx, name, protection))
		case !isDamage(err):
			return err
		}
	}
	if err := store.Put(ctx, name, p.object(extension), protection); err != nil {
		return unavailable(name, err)
	}
	err := compare(ctx, store, p, []string{extension})
	if errors.Is(err, ErrUnavailable) || locked && isDamage(err) {
		unread := &unreadObject{name: name}
		if isDamage(err) {
			digest := sha256.New()
			if _, err := io.Copy(digest, p.object(extension)); err != nil {
				return err
			}
			unread.sha256 = digest.Sum(nil)
		}
		a.unread.Store(unread)
	}
	return err
}

// unreadObject was written but could not be read back.
type unreadObject struct {
	name   string
	sha256 []byte // set if a store with object lock has lost or altered it
}

// retryRead fails while the last object that could not be read back is still unreadable. Each new original changes the
// name of the waiting pack, so the store would otherwise fill with packs that never enter the catalogue.
func (a *Archive) retryRead(ctx context.Context, store objects.Store) error {
	unread := a.unread.Load()
	if unread == nil {
		return nil
	}
	digest := sha256.New()
	if err := store.Get(ctx, unread.name, digest); err != nil && !errors.Is(err, objects.ErrNotFound) {
		return unavailable(unread.name, fmt.Errorf("it was written, but cannot be read back: %w", err))
	}
	if unread.sha256 != nil && !bytes.Equal(digest.Sum(nil), unread.sha256) {
		return unavailable(unread.name, errors.New("the store does not return it as written; fix the store, then restart the gateways"))
	}
	a.unread.CompareAndSwap(unread, nil)
	return nil
}

// recognise fails if a store has none of a sample of the packs that were written to its location. A pack in an empty
// mount point, or in a folder that only this gateway sees, would pass verification and yet be lost.
func (a *Archive) recognise(ctx context.Context, store objects.Store) error {
	if !a.external() {
		return nil
	}
	names, err := pgrows.All(ctx, a.Pool, pgx.RowTo[string], `
		(select name from archive_pack where location = $1 and not expired order by partner_id desc, name desc limit 10)
		union all
		(select name from archive_pack where location = $1 and not expired order by partner_id, name limit 10)`, a.location())
	if err != nil {
		return fmt.Errorf("read the archive's catalogue: %w", err)
	}
	if len(names) == 0 || slices.ContainsFunc(names, func(name string) bool {
		// After any other error, such as that of an object in cold storage, the write itself decides.
		return !errors.Is(store.Get(ctx, name+extSums, io.Discard), objects.ErrNotFound)
	}) {
		return nil
	}
	return fmt.Errorf("%w: %s lacks the packs that were written there, such as %s: mount or restore it, or set --archive to a new location",
		ErrUnavailable, a.location(), names[0])
}

// compare reads objects of p from a store, and returns a *Damage if one differs.
func compare(ctx context.Context, store objects.Store, p *pack, extensions []string) error {
	for _, extension := range extensions {
		name := p.name + extension
		stored := &comparingWriter{want: p.object(extension)}
		err := store.Get(ctx, name, stored)
		switch {
		case stored.readErr != nil:
			return fmt.Errorf("read the local copy of %s: %w", name, stored.readErr)
		case err != nil:
			return unavailable(name, err)
		case !stored.equal():
			return &Damage{name, "altered"}
		}
	}
	return nil
}

// comparingWriter compares the bytes written to it with want. A difference is no write error, so that a transfer which
// also fails is not mistaken for damage.
type comparingWriter struct {
	want    *io.SectionReader
	written int64
	differs bool
	readErr error // of want
	buffer  []byte
}

func (w *comparingWriter) Write(b []byte) (int, error) {
	at := w.written
	w.written += int64(len(b))
	w.differs = w.differs || w.written > w.want.Size()
	if w.differs || len(b) == 0 {
		return len(b), nil
	}
	w.buffer = slices.Grow(w.buffer[:0], len(b))[:len(b)]
	if n, err := w.want.ReadAt(w.buffer, at); n < len(b) {
		w.readErr = err
		return 0, err
	}
	w.differs = !bytes.Equal(b, w.buffer)
	return len(b), nil
}

func (w *comparingWriter) equal() bool { return !w.differs && w.written == w.want.Size() }

var errTooLong = errors.New("the object is longer than recorded")

// limitedWriter fails once more than left bytes are written, so that an altered object cannot fill the disk.
type limitedWriter struct {
	io.Writer
	left int64
}

func (w *limitedWriter) Write(b []byte) (int, error) {
	if w.left -= int64(len(b)); w.left < 0 {
		return 0, errTooLong
	}
	return w.Writer.Write(b)
}

// download fetches the ZIP file of e from a location, and checks that its digest begins with e.SHA256. If all is set,
// it also checks the pack's other objects. The caller closes the pack.
func (a *Archive) download(ctx context.Context, location string, e entry, all bool) (_ *pack, err error) {
	store, err := a.store(location)
	if err != nil {
		return nil, err
	}
	p := &pack{name: e.Name}
	if p.temp, err = admission.TempFile(a.TempDir); err != nil {
		return nil, fmt.Errorf("read pack %s: %w", e.Name, err)
	}
	defer func() {
		if err != nil {
			p.close()
		}
	}()
	e.Bytes = cmp.Or(e.Bytes, maxUnlisted)
	ctx, cancel := withTimeout(ctx, e.Bytes)
	defer cancel()
	digest := sha256.New()
	out := &limitedWriter{io.MultiWriter(p.temp, digest), e.Bytes}
	err = store.Get(ctx, e.Name+extZip, out)
	p.bytes, p.sha256 = e.Bytes-out.left, digest.Sum(nil)
	switch {
	case errors.Is(err, errTooLong), err == nil && !bytes.HasPrefix(p.sha256, e.SHA256):
		return nil, &Damage{e.Name + extZip, "altered"}
	case err != nil:
		return nil, unavailable(e.Name+extZip, err)
	}
	if err := p.index(); err != nil {
		return nil, err
	}
	if all {
		err = compare(ctx, store, p, extensionsAt(location)[1:])
	}
	return p, err
}

// fetch is like download. A pack that has not been moved yet may already have been copied to the new location.
func (a *Archive) fetch(ctx context.Context, e entry, all bool) (*pack, error) {
	p, err := a.download(ctx, e.Location, e, all)
	if err != nil && e.Location != a.location() {
		if p, err := a.download(ctx, a.location(), e, all); err == nil {
			return p, nil
		}
	}
	return p, err
}

// check reads all objects of a pack and records the result. The caller closes the pack.
func (a *Archive) check(ctx context.Context, e entry) (*pack, error) {
	p, err := a.fetch(ctx, e, true)
	if err != nil && !isDamage(err) {
		return nil, err
	}
	if failure := a.setProblem(ctx, e, err); failure != nil {
		if err == nil {
			p.close()
		}
		return nil, failure
	}
	return p, err
}

// A reader of one original usually asks for the same pack several times.
const (
	cachedPacks = 4
	cachedFor   = 30 * time.Second
)

// cached returns a pack for reading. The caller must not close or change it.
func (a *Archive) cached(ctx context.Context, e entry) (*pack, error) {
	a.mu.Lock()
	i := slices.IndexFunc(a.recent, func(p *pack) bool { return p.name == e.Name })
	if i >= 0 {
		defer a.mu.Unlock()
		return a.recent[i], nil
	}
	a.mu.Unlock()
	p, err := a.fetch(ctx, e, false)
	if isDamage(err) {
		return nil, errors.Join(err, a.setProblem(ctx, e, err))
	}
	if err != nil {
		return nil, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.recent = append(slices.Delete(a.recent, 0, max(0, len(a.recent)+1-cachedPacks)), p)
	name := p.name
	time.AfterFunc(cachedFor+time.Duration(p.bytes>>20)*time.Second, func() { // a large original is read piece by piece
		a.mu.Lock()
		defer a.mu.Unlock()
		a.recent = slices.DeleteFunc(a.recent, func(p *pack) bool { return p.name == name })
	})
	return p, nil
}
