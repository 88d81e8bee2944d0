package gateway

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/partners"
)

// Errors returned by Spool.Take.
var (
	ErrTooLarge   = errors.New("payload exceeds the size limit")
	ErrSpoolFull  = errors.New("the spool is full")
	ErrSpoolShare = errors.New("the partner's share of the spool is full")
)

// Default limits of a Spool, in bytes.
const (
	DefaultSpoolThreshold = 1 << 20
	DefaultSpoolCap       = 8 << 30
)

const (
	// firstBuffer is the initial buffer for a body of unknown length.
	firstBuffer = 4 << 10
	// freeBuffer is the buffer that each delivery gets outside the memory budget, so that a typical message never
	// touches the disk. The limits on concurrent deliveries bound the sum.
	freeBuffer = 32 << 10
)

// Spool buffers request bodies. Small ones stay in memory while the memory budget allows; all others are written to
// temporary files. The files are unnamed, so nothing is left on disk after a crash. One Spool serves all transports,
// and each partner has a share of its memory and disk space. The zero value is ready to use.
type Spool struct {
	Dir       string           // directory for spool files; "" means the system's temporary directory
	Threshold int64            // largest payload kept in memory, in bytes; 0 means 1 MiB
	Cap       int64            // limit on the total size of spool files, in bytes; 0 means 8 GiB
	Gauge     prometheus.Gauge // reports the total size of spool files; may be nil
	NoRoom    func() error     // returns a *NoRoom to refuse new files while Dir is low on space; may be nil

	budget       admission.Budget // the zero value is the budget of the process
	memory, disk admission.Limiter
	preAuth      Crowd // bytes in files of unauthenticated senders
}

func (s *Spool) threshold() int64 { return cmp.Or(s.Threshold, DefaultSpoolThreshold) }
func (s *Spool) capacity() int64  { return cmp.Or(s.Cap, DefaultSpoolCap) }

// Spooled is a buffered payload. It must be closed, even if the payload is in memory.
type Spooled struct {
	Payload *edi.Payload
	SHA256  [32]byte // zero after TakeUnhashed
	Blank   bool     // the payload is empty or only white space

	spool        *Spool
	owner        *partners.Partner // nil if the payload is not charged to a partner
	guest        *Guest            // set if the sender was not authenticated
	siblings     []*Spooled        // other payloads of the same delivery
	memory, disk *admission.Lease

	// estimate is the likely size of a payload that the gateway itself assembles. If it is set, the buffer is allocated
	// at once, and SHA256 may be left zero.
	estimate int64
	unhashed bool
}

// Take buffers all of r and counts the bytes against the share of partner p, which may be nil. expect is the declared
// length, or -1 if the length is unknown; limit is the largest size accepted.
//
// If the payload cannot be accepted, Take returns ErrTooLarge, ErrSpoolFull, ErrSpoolShare or a *NoRoom. It does so
// without reading r if expect already shows that the payload will not fit. Errors from r are returned unchanged; any
// other error comes from the disk.
//
// If a partner has only one delivery in the spool, that delivery may exceed the partner's share and fill the spool,
// since it could otherwise never succeed. Any payloads already buffered for the same delivery, such as its other
// attachments, must be passed in the beside parameter.
func (s *Spool) Take(p *partners.Partner, r io.Reader, expect, limit int64, beside ...*Spooled) (*Spooled, error) {
	return s.take(&Spooled{owner: p, siblings: beside}, r, expect, limit)
}

// TakeUnhashed is like Take for bytes whose digest is rarely needed, such as ciphertext. [edi.Payload.Hash] computes it.
func (s *Spool) TakeUnhashed(p *partners.Partner, r io.Reader, expect, limit int64, beside ...*Spooled) (*Spooled, error) {
	return s.take(&Spooled{owner: p, siblings: beside, unhashed: true}, r, expect, limit)
}

func (s *Spool) take(in *Spooled, r io.Reader, expect, limit int64) (*Spooled, error) {
	account := ""
	if in.owner != nil {
		account = in.owner.ID
	}
	in.spool, in.memory, in.disk = s, s.memory.Lease(account), s.disk.Lease(account)
	if err := in.read(r, expect, limit); err != nil {
		in.memory.Release()
		in.releaseDisk()
		return nil, err
	}
	return in, nil
}

func (in *Spooled) read(r io.Reader, expect, limit int64) error {
	s := in.spool
	if expect > limit {
		return ErrTooLarge
	}
	bufferLimit := min(s.threshold(), limit) + 1
	if expect > s.threshold() {
		if err := cmp.Or(spoolError(in.disk.Check(expect, in.diskLimits(expect))), checkDisk(s.NoRoom)); err != nil {
			return err
		}
		bufferLimit = min(bufferLimit, freeBuffer)
	}
	head, err := in.buffer(r, expect, bufferLimit)
	switch size := int64(len(head)); {
	case size > limit:
		return ErrTooLarge
	case err == io.EOF && size <= s.threshold() && (in.unhashed || in.estimate > 0):
		in.Blank = isBlank(head)
		in.Payload = edi.Bytes(head)
		return nil
	case err == io.EOF && size <= s.threshold():
		in.Blank = isBlank(head)
		in.Payload, in.SHA256 = edi.HashBytes(head)
		return nil
	case err != nil && err != io.EOF:
		return err
	}
	return in.spill(head, r, limit)
}

// buffer reads r into memory. It stops with a nil error at limit bytes or when the upload budget is exhausted. The
// buffer grows only as data arrives, so a false declared length costs little, and not beyond a true one.
func (in *Spooled) buffer(r io.Reader, expect, limit int64) ([]byte, error) {
	size := int64(firstBuffer)
	if expect >= 0 {
		size = min(expect+1, freeBuffer) // one more byte to see EOF without growing
	}
	buf := make([]byte, 0, min(size, limit))
	for int64(len(buf)) < limit {
		if filled := int64(len(buf)); len(buf) == cap(buf) {
			size = min(max(4*filled, freeBuffer), limit)
			if expect >= filled {
				size = min(size, expect+1)
			}
			if in.estimate > filled {
				size = min(in.estimate, limit)
			}
			free := size <= freeBuffer && len(in.siblings) == 0
			if !free && !in.reserveMemory(size, in.budget().Uploads) {
				break
			}
			buf = append(make([]byte, 0, size), buf...)
		}
		n, err := r.Read(buf[len(buf):cap(buf)])
		buf = buf[:len(buf)+n]
		if err != nil {
			return buf, err
		}
	}
	return buf, nil
}

func (in *Spooled) budget() admission.Budget {
	return cmp.Or(in.spool.budget, admission.ProcessBudget())
}

func (in *Spooled) reserveMemory(n, total int64) bool {
	return in.memory.Resize(n, admission.Limits{Total: total, Share: admission.Share(in.owner, total)}) == nil
}

// spill writes head and the rest of r to a file. A small payload that spilled only for lack of upload budget moves
// back into memory once it is complete, if the budget for complete bodies allows.
func (in *Spooled) spill(head []byte, r io.Reader, limit int64) error {
	if err := checkDisk(in.spool.NoRoom); err != nil {
		return err
	}
	f, err := admission.TempFile(in.spool.Dir)
	if err != nil {
		return fmt.Errorf("create spool file: %w", err)
	}
	hash, to := edi.NewPayloadHash(), io.Writer(f)
	if !in.unhashed {
		to = io.MultiWriter(hash, f)
	}
	if err := in.copyTo(to, head, r, limit); err != nil {
		_ = f.Close() // the file is discarded
		return err
	}
	size := in.disk.Size()
	in.Payload = edi.File(f, size)
	if size <= in.spool.threshold() && in.reserveMemory(size, in.budget().Bodies) {
		body, err := in.Payload.Slice(0, size)
		in.Payload = edi.Bytes(body)
		in.releaseDisk()
		if err := errors.Join(err, f.Close()); err != nil {
			return err
		}
	}
	if !in.unhashed {
		in.SHA256 = hash.Record(in.Payload)
	}
	return nil
}

// copyTo writes data and then the rest of r to the spool file, and sets Blank.
func (in *Spooled) copyTo(file io.Writer, data []byte, r io.Reader, limit int64) error {
	chunk := make([]byte, freeBuffer)
	in.Blank = true
	for readErr := error(nil); ; {
		if in.disk.Size()+int64(len(data)) > limit {
			return ErrTooLarge
		}
		if err := in.reserveDisk(int64(len(data))); err != nil {
			return err
		}
		if _, err := file.Write(data); err != nil {
			return fmt.Errorf("write spool file: %w", err)
		}
		in.Blank = in.Blank && isBlank(data)
		in.memory.Release() // the buffered head is on disk now
		if readErr == io.EOF {
			return nil
		}
		if readErr != nil {
			return readErr
		}
		var n int
		n, readErr = r.Read(chunk)
		data = chunk[:n]
	}
}

// diskLimits returns the limits for growing the file to size bytes.
func (in *Spooled) diskLimits(size int64) admission.Limits {
	total := in.spool.capacity()
	if in.owner == nil {
		return admission.Limits{Total: total, Share: math.MaxInt64}
	}
	// A share as large as the whole delivery is sufficient exactly when the partner has no other.
	for _, sibling := range in.siblings {
		if sibling.owner == in.owner {
			size += sibling.disk.Size()
		}
	}
	return admission.Limits{Total: total, Share: max(size, admission.Share(in.owner, total))}
}

// reserveDisk accounts for n more bytes in the file.
func (in *Spooled) reserveDisk(n int64) error {
	before := in.disk.Size()
	// Each file of an unauthenticated sender counts as at least the threshold, which also bounds open files.
	charged := max(before, in.spool.threshold())
	if before == 0 {
		charged = 0
	}
	if in.guest != nil && !in.guest.Take(max(before+n, in.spool.threshold())-charged) {
		return ErrSpoolShare
	}
	if err := in.disk.Resize(before+n, in.diskLimits(before+n)); err != nil {
		return spoolError(err)
	}
	if in.spool.Gauge != nil {
		in.spool.Gauge.Add(float64(n))
	}
	return nil
}

func (in *Spooled) releaseDisk() {
	if in.disk == nil {
		return
	}
	if in.spool.Gauge != nil {
		in.spool.Gauge.Sub(float64(in.disk.Size()))
	}
	in.disk.Release()
}

// spoolError translates an error of the disk limiter.
func spoolError(err error) error {
	switch {
	case errors.Is(err, admission.ErrShare):
		return ErrSpoolShare
	case errors.Is(err, admission.ErrFull):
		return ErrSpoolFull
	}
	return err
}

// Close discards the payload and releases its memory and disk space.
func (in *Spooled) Close() error {
	in.memory.Release()
	in.releaseDisk()
	return in.Payload.Close()
}

// Room is a readiness check. It writes a small file and returns an error if the spool directory is missing, read-only
// or full.
func (s *Spool) Room(context.Context) error {
	f, err := admission.TempFile(s.Dir)
	if err != nil {
		return fmt.Errorf("cannot spool payloads over %d bytes: %w; create --spool-dir and make it writable", s.threshold(), err)
	}
	_, err = f.Write(make([]byte, 64<<10))
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("cannot spool payloads over %d bytes: %w; free some space on the --spool-dir volume", s.threshold(), err)
	}
	return nil
}

func isBlank(b []byte) bool { return len(bytes.TrimLeft(b, " \t\r\n")) == 0 }
