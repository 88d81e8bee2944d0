//go:build integration && long

package invoic

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/format/readers"
)

// read scans every interchange in text, maps every message and gives the numbers
// of documents and lines.
func read(t *testing.T, text []byte) (numbers []string, lines int) {
	t.Helper()
	handler := readers.Handlers()[0]
	for _, h := range readers.Handlers() {
		if h.Type == "INVOIC" {
			handler = h
		}
	}
	p := edi.Bytes(text)
	for from := int64(0); from < p.Size(); {
		ic, err := edifact.Reader{}.Split(p, from)
		if errors.Is(err, io.EOF) { // a line break is left
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		from = ic.Offset + ic.Length
		err = edifact.Reader{}.Scan(p, ic, func(i int, b *edi.Body) error {
			d, errs := handler.Map(ic, i, b, nil)
			if d == nil || len(errs) > 0 {
				t.Fatalf("message %d: %v", i, errs)
			}
			numbers, lines = append(numbers, d.Number), lines+len(d.Lines)
			return nil
		})
		if err != nil || len(ic.Errors) > 0 || len(ic.MessageErrors) > 0 {
			t.Fatalf("%v %v %v", err, ic.Errors, ic.MessageErrors)
		}
	}
	return numbers, lines
}

func TestTheLoadIsSound(t *testing.T) {
	t.Run("twenty lines without a finding", func(t *testing.T) {
		one, lines := read(t, TwentyLines(42))
		if lines != 20 || one[0] != "RE000000000042" {
			t.Errorf("document %v has %d lines", one, lines)
		}
		if size := len(twenty); size < 4000 || size > 5000 {
			t.Errorf("%d bytes, want about 4 KB", size)
		}
		other, _ := read(t, TwentyLines(43))
		if one[0] == other[0] {
			t.Error("two interchanges bring the same document")
		}
	})
	t.Run("realistic lines without a finding", func(t *testing.T) {
		var batch bytes.Buffer
		if err := Many(&batch, 42, 256, 20); err != nil {
			t.Fatal(err)
		}
		large := Realistic(Long(42, 4000))
		for want, text := range map[int][]byte{20: NewOrdinaryTemplate(0).Set(42), 4000: large, 256 * 20: Realistic(batch.Bytes())} {
			_, lines := read(t, text)
			if allowances := bytes.Count(text, []byte("ALC+")); lines != want || allowances != want/2 {
				t.Errorf("%d lines with %d allowances, want %d lines", lines, allowances, want)
			}
		}
		if size := len(large); size < 980_000 || size > 1_020_000 {
			t.Errorf("%d bytes, want about a megabyte", size)
		}
	})
	t.Run("an invoice of a megabyte without a finding", func(t *testing.T) {
		text := Long(42, 5300)
		one, lines := read(t, text)
		if lines != 5300 || len(one) != 1 || one[0] != "RE000000000042" {
			t.Errorf("documents %v have %d lines", one, lines)
		}
		if len(text) < 980_000 || len(text) > 1_020_000 {
			t.Errorf("%d bytes, want about a megabyte", len(text))
		}
	})
	t.Run("small invoices without a finding, each with its number", func(t *testing.T) {
		var b bytes.Buffer
		messages, interchanges, err := Write(&b, 300_000, 1)
		if err != nil {
			t.Fatal(err)
		}
		numbers, _ := read(t, b.Bytes())
		seen := map[string]bool{}
		for _, n := range numbers {
			seen[n] = true
		}
		if len(seen) != messages || interchanges != 1 || b.Len() < 300_000 {
			t.Errorf("%d documents in %d messages, %d interchanges, %d bytes", len(seen), messages, interchanges, b.Len())
		}
		if size := b.Len() / messages; size < 1200 || size > 2000 {
			t.Errorf("a message has %d bytes", size)
		}
	})
	t.Run("batches with the same goods bill different orders", func(t *testing.T) {
		orders := map[string]bool{}
		for n := range int64(120) {
			var b bytes.Buffer
			if err := Many(&b, n, 1, 1); err != nil {
				t.Fatal(err)
			}
			_, rest, _ := bytes.Cut(b.Bytes(), []byte("RFF+ON:"))
			order, _, _ := bytes.Cut(rest, []byte("'"))
			orders[string(order)] = true
		}
		if len(orders) != 120 {
			t.Errorf("120 batches bill %d orders", len(orders))
		}
	})
	t.Run("so many invoices in one interchange, of so many lines each", func(t *testing.T) {
		for _, lines := range []int64{0, 7} {
			var b bytes.Buffer
			if err := Many(&b, 3, 40, lines); err != nil {
				t.Fatal(err)
			}
			numbers, found := read(t, b.Bytes())
			seen := map[string]bool{}
			for _, n := range numbers {
				seen[n] = true
			}
			if len(seen) != 40 || lines > 0 && found != 40*int(lines) {
				t.Errorf("%d documents with %d lines", len(seen), found)
			}
		}
	})
}
