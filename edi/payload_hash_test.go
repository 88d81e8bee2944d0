package edi

import (
	"bytes"
	"crypto/sha256"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestPayloadHashDoesNotDependOnTheChunks(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		text := make([]byte, random.IntN(12))
		for i := range text {
			text[i] = "a'\r\n"[random.IntN(4)]
		}
		h, p := NewPayloadHash(), Bytes(text)
		for chunk := range slices.Chunk(text, 1+random.IntN(4)) {
			h.add(chunk)
		}
		end := bytes.LastIndexAny(text, "a'") + 1
		if h.Record(p) != sha256.Sum256(text) || p.trimmedSize != int64(end) || end > 0 && p.trimmedSum != sha256.Sum256(text[:end]) {
			t.Fatalf("wrong digests of %q", text)
		}
	}
}

// The file changes after it has been hashed, so a second pass over it would give other digests.
func TestASpooledInterchangeWithAFinalLineBreakIsHashedOnce(t *testing.T) {
	const header, interchange = "UNB+UNOC:3+A+B+261128:0914+1'", "UNB+UNOC:3+A+B+261128:0914+1'UNZ+0+1'"
	f, err := os.Create(filepath.Join(t.TempDir(), "spool"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	size, err := f.WriteString(interchange + "\r\n")
	if err != nil {
		t.Fatal(err)
	}
	p := File(f, int64(size))
	for range 2 {
		if sum, err := p.Hash(); err != nil || sum != sha256.Sum256([]byte(interchange+"\r\n")) {
			t.Fatalf("payload digest %x, %v", sum, err)
		}
		if _, err := f.WriteAt([]byte("X"), 4); err != nil {
			t.Fatal(err)
		}
	}
	b := Bounds{Payload: p, Delimiters: defaults, Blank: &[256]bool{'\r': true, '\n': true}, Look: &[256]bool{'U': true}}
	b.Segment = func(segment []byte, _, _ int64) error {
		b.Last = bytes.HasPrefix(segment, []byte("UNZ"))
		return nil
	}
	var ic Interchange
	if err := b.Find(&ic, int64(len(header))); err != nil || ic.PayloadSHA256 != sha256.Sum256([]byte(interchange)) {
		t.Errorf("interchange digest %x, %v", ic.PayloadSHA256, err)
	}
}
