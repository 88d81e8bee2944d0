package gateway

import (
	"crypto/sha256"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/partners"
)

func TestSpool(t *testing.T) {
	take := func(t *testing.T, s *Spool, text string, limit int64) *Spooled {
		t.Helper()
		// A byte at a time, and the end on its own.
		in, err := s.Take(nil, iotest.OneByteReader(strings.NewReader(text)), -1, limit)
		if err != nil {
			t.Fatal(err)
		}
		return in
	}
	spool := func(t *testing.T) *Spool { return &Spool{Dir: t.TempDir(), Threshold: 10, Cap: 25} }

	t.Run("small is in memory, large in a file, and both read alike", func(t *testing.T) {
		for _, text := range []string{"", "0123456789", "0123456789a", "0123456789abcdefghijklmno"} {
			s := spool(t)
			in := take(t, s, text, 25)
			got, err := io.ReadAll(in.Payload.Reader(0, in.Payload.Size()))
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(text, string(got)); diff != "" {
				t.Error(diff)
			}
			if in.SHA256 != sha256.Sum256([]byte(text)) {
				t.Errorf("the digest of %q is wrong", text)
			}
			used := int64(0)
			if len(text) > 10 {
				used = int64(len(text))
			}
			if spoolUsed(s) != used {
				t.Errorf("%d bytes are used for %q", spoolUsed(s), text)
			}
			if err := in.Close(); err != nil {
				t.Error(err)
			}
			if spoolUsed(s) != 0 {
				t.Errorf("%d bytes are used when %q is closed", spoolUsed(s), text)
			}
		}
	})

	t.Run("the cap is for all together, and given back", func(t *testing.T) {
		s := spool(t)
		first := take(t, s, "0123456789abc", 100)
		for _, expect := range []int64{-1, 13} {
			if _, err := s.Take(nil, strings.NewReader("0123456789abc"), expect, 100); !errors.Is(err, ErrSpoolFull) {
				t.Errorf("got %v", err)
			}
		}
		if spoolUsed(s) != 13 {
			t.Errorf("%d bytes are used", spoolUsed(s))
		}
		if err := first.Close(); err != nil {
			t.Fatal(err)
		}
		if err := take(t, s, "0123456789abc", 100).Close(); err != nil {
			t.Error(err)
		}
	})

	t.Run("a partner with several payloads has its share, one alone all of it", func(t *testing.T) {
		s := &Spool{Dir: t.TempDir(), Threshold: 1, Cap: 100}
		acme, bolt := &partners.Partner{ID: "acme", Share: 30}, &partners.Partner{ID: "bolt"}
		give := func(p *partners.Partner, bytes int, expect int64) (*Spooled, error) {
			return s.Take(p, strings.NewReader(strings.Repeat("x", bytes)), expect, 100)
		}
		closed := func(in *Spooled, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			if err := in.Close(); err != nil {
				t.Error(err)
			}
		}
		closed(give(acme, 90, -1))
		first, err := give(acme, 20, -1)
		if err != nil {
			t.Fatal(err)
		}
		for _, expect := range []int64{-1, 11} {
			if _, err := give(acme, 11, expect); !errors.Is(err, ErrSpoolShare) {
				t.Errorf("more than its share: %v", err)
			}
		}
		closed(give(acme, 10, 10))
		closed(give(bolt, 80, 80))
		closed(first, nil)
		closed(give(acme, 31, 31))
		if spoolUsed(s) != 0 {
			t.Errorf("%d bytes are still charged", spoolUsed(s))
		}
	})

	t.Run("the payloads of one delivery are one: alone it may fill the spool, beside another it has the share", func(t *testing.T) {
		s := &Spool{Dir: t.TempDir(), Threshold: 1, Cap: 100}
		acme := &partners.Partner{ID: "acme", Share: 30}
		give := func(bytes int, beside ...*Spooled) (*Spooled, error) {
			return s.Take(acme, strings.NewReader(strings.Repeat("x", bytes)), -1, 100, beside...)
		}
		var mine []*Spooled
		for _, bytes := range []int{40, 30, 20} {
			in, err := give(bytes, mine...)
			if err != nil {
				t.Fatal(err)
			}
			mine = append(mine, in)
		}
		if _, err := give(11, mine...); !errors.Is(err, ErrSpoolFull) {
			t.Errorf("more than the cap: %v", err)
		}
		if _, err := give(5); !errors.Is(err, ErrSpoolShare) {
			t.Errorf("another delivery: %v", err)
		}
		for _, in := range mine[1:] {
			if err := in.Close(); err != nil {
				t.Error(err)
			}
		}
		other, err := s.Take(&partners.Partner{ID: "acme", Share: 60}, strings.NewReader(strings.Repeat("x", 15)), -1, 100)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := give(5, mine[0]); !errors.Is(err, ErrSpoolShare) {
			t.Errorf("beside another delivery: %v", err)
		}
		for _, in := range []*Spooled{mine[0], other} {
			if err := in.Close(); err != nil {
				t.Error(err)
			}
		}
		if spoolUsed(s) != 0 {
			t.Errorf("%d bytes are still charged", spoolUsed(s))
		}
	})

	t.Run("what is too large is not taken, wherever that shows", func(t *testing.T) {
		for _, c := range []struct {
			text          string
			expect, limit int64
		}{{"0123456", 7, 6}, {"0123456", -1, 6}, {"0123456789abc", -1, 12}, {"0123456789abcdef", -1, 12}} {
			s := spool(t)
			if _, err := s.Take(nil, strings.NewReader(c.text), c.expect, c.limit); !errors.Is(err, ErrTooLarge) {
				t.Errorf("%+v: %v", c, err)
			}
			if spoolUsed(s) != 0 {
				t.Errorf("%+v: %d bytes are used", c, spoolUsed(s))
			}
		}
	})

	t.Run("an error of the reader comes out as it is", func(t *testing.T) {
		broken := errors.New("cable cut")
		for _, sent := range []int{0, 5, 20} {
			s := spool(t)
			_, err := s.Take(nil, io.MultiReader(strings.NewReader(strings.Repeat("x", sent)), iotest.ErrReader(broken)), -1, 100)
			if err != broken {
				t.Errorf("after %d bytes: %v", sent, err)
			}
			if spoolUsed(s) != 0 {
				t.Errorf("after %d bytes: %d are used", sent, spoolUsed(s))
			}
		}
	})

	t.Run("blank is blank in memory and in a file", func(t *testing.T) {
		for text, want := range map[string]bool{"": true, " \r\n": true, strings.Repeat(" ", 20): true, " x": false, strings.Repeat(" ", 15) + "x": false} {
			in := take(t, spool(t), text, 25)
			if in.Blank != want {
				t.Errorf("%q: %v", text, in.Blank)
			}
			if err := in.Close(); err != nil {
				t.Error(err)
			}
		}
	})

	t.Run("a false declared length allocates little", func(t *testing.T) {
		in, err := (&Spool{}).Take(nil, strings.NewReader("x"), 1<<20, 1<<20)
		if err != nil {
			t.Fatal(err)
		}
		if body, _ := in.Payload.InMemory(); cap(body) > freeBuffer {
			t.Errorf("%d bytes were allocated", cap(body))
		}
	})
}

// spoolUsed returns the bytes in files of the partners of these tests.
func spoolUsed(s *Spool) int64 {
	return s.disk.Usage("").Held + s.disk.Usage("acme").Held + s.disk.Usage("bolt").Held
}

func TestUploadBudget(t *testing.T) {
	t.Parallel()
	const size, mib = 400_000, 1 << 20
	acme, text := &partners.Partner{ID: "acme"}, strings.Repeat("0123456789", size/10)
	newSpool := func(t *testing.T) *Spool { return &Spool{Dir: t.TempDir(), budget: admission.NewBudget(16 * mib)} }
	// take buffers text, checks the content and reports whether it is in memory.
	take := func(t *testing.T, s *Spool, r io.Reader, text string, expect int64) (*Spooled, bool) {
		t.Helper()
		in, err := s.Take(acme, r, expect, mib)
		if err != nil {
			t.Error(err)
			return &Spooled{Payload: edi.Bytes(nil)}, false
		}
		got, err := in.Payload.Slice(0, in.Payload.Size())
		if err != nil || string(got) != text || in.SHA256 != sha256.Sum256(got) || in.Blank {
			t.Errorf("content of %d bytes differs: %v", len(got), err)
		}
		_, inMemory := in.Payload.InMemory()
		return in, inMemory
	}
	t.Run("the buffer does not outgrow the declared length", func(t *testing.T) {
		s := newSpool(t)
		in, _ := take(t, s, strings.NewReader(text), text, size)
		if body, _ := in.Payload.InMemory(); cap(body) != size+1 || s.memory.Usage("acme").Held != size+1 {
			t.Errorf("%d bytes allocated, %d charged", cap(body), s.memory.Usage("acme").Held)
		}
	})
	t.Run("stalled uploads spill to disk and leave memory for complete bodies", func(t *testing.T) {
		s := newSpool(t)
		var uploads sync.WaitGroup
		var senders []*io.PipeWriter
		for range 20 {
			r, w := io.Pipe()
			senders = append(senders, w)
			uploads.Go(func() { in, _ := take(t, s, r, text, size); _ = in.Close() })
			_, _ = io.WriteString(w, text[:size-1]) // returns once it has been read
		}
		if held := s.memory.Usage("acme").Held; held == 0 || held > mib || spoolUsed(s) < 17*size {
			t.Errorf("%d bytes in memory, %d on disk", held, spoolUsed(s))
		}
		for _, expect := range []int64{size, -1} {
			in, inMemory := take(t, s, strings.NewReader(text), text, expect)
			if err := in.Close(); err != nil || !inMemory {
				t.Errorf("a complete body: in memory %v, %v", inMemory, err)
			}
		}
		for _, w := range senders {
			_, _ = io.WriteString(w, text[size-1:])
			_ = w.Close()
		}
		uploads.Wait()
		if held := s.memory.Usage("acme").Held; held != 0 || spoolUsed(s) != 0 {
			t.Errorf("%d bytes in memory and %d on disk are still charged", held, spoolUsed(s))
		}
	})
	t.Run("complete bodies beyond the share stay on disk, except small ones", func(t *testing.T) {
		s, n := newSpool(t), 0
		for range 10 {
			in, inMemory := take(t, s, strings.NewReader(text), text, size)
			defer in.Close()
			if inMemory {
				n++
			}
		}
		if n != 2*mib/size {
			t.Errorf("%d bodies are in memory", n)
		}
		s.Dir += "/missing"
		for _, expect := range []int64{30_000, -1} {
			if _, inMemory := take(t, s, strings.NewReader(text[:30_000]), text[:30_000], expect); !inMemory {
				t.Error("a small body is on disk")
			}
		}
	})
}

func TestAnUnhashedBodyIsHashedOnlyOnRequest(t *testing.T) {
	s := &Spool{Dir: t.TempDir(), Threshold: 10}
	for text, blank := range map[string]bool{" \r\n": true, "small\r\n": false, "larger than the threshold\r\n": false} {
		in, err := (*Entry)(nil).TakeUnhashed(s, nil, strings.NewReader(text), -1, 100)
		if err != nil {
			t.Fatal(err)
		}
		if in.SHA256 != [32]byte{} || in.Blank != blank {
			t.Errorf("%q: digest %x, blank %v", text, in.SHA256, in.Blank)
		}
		sum, err := in.Payload.Hash()
		if err := errors.Join(err, in.Close()); err != nil || sum != sha256.Sum256([]byte(text)) {
			t.Errorf("%q: requested digest %x, %v", text, sum, err)
		}
	}
}
