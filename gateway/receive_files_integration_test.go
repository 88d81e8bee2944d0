//go:build integration && long

package gateway_test

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/testkit/mailtest"
)

// bomb returns an archive with n files of 100 MiB each, whose directory declares the given size.
func bomb(t *testing.T, n int, declared uint64) string {
	t.Helper()
	var block, archive bytes.Buffer
	text, sum := bytes.Repeat([]byte("a"), 1<<20), uint32(0)
	z, _ := flate.NewWriter(&block, flate.BestSpeed) // the level is valid, and a Buffer does not fail
	_, _ = z.Write(text)
	_ = z.Flush()
	for range 100 {
		sum = crc32.Update(sum, crc32.IEEETable, text)
	}
	const lastBlock = "\x01\x00\x00\xFF\xFF"
	stream := append(bytes.Repeat(block.Bytes(), 100), lastBlock...)
	w := zip.NewWriter(&archive)
	for i := range n {
		f, err := w.CreateRaw(&zip.FileHeader{Name: fmt.Sprint(i), Method: zip.Deflate, CRC32: sum,
			CompressedSize64: uint64(len(stream)), UncompressedSize64: declared})
		if err != nil {
			t.Fatal(err)
		}
		_, _ = f.Write(stream)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return archive.String()
}

// repeatEntry returns an archive of one file with n directory entries, which all refer to the same data.
func repeatEntry(archive string, n int) string {
	start, end := strings.LastIndex(archive, "PK\x01\x02"), strings.LastIndex(archive, "PK\x05\x06")
	trailer := []byte(archive[end:])
	binary.LittleEndian.PutUint16(trailer[8:], uint16(n))
	binary.LittleEndian.PutUint16(trailer[10:], uint16(n))
	binary.LittleEndian.PutUint32(trailer[12:], uint32(n*(end-start)))
	return archive[:start] + strings.Repeat(archive[start:end], n) + string(trailer)
}

// The test is not parallel, because it counts the allocations of the process. Their total bounds the peak.
func TestArchivesPastTheLimitsAreRefusedInLittleMemory(t *testing.T) {
	repeat := func(s string, n int) []string { return slices.Repeat([]string{s}, n) }
	nest := func(wrap func(string) string) string {
		s := ciiInvoice("deep")
		for range 50 {
			s = wrap(s)
		}
		return s
	}
	tree := asZIP(strings.Repeat("\x00", 1<<20))
	for range 6 {
		tree = string(mailtest.ZIP(slices.Repeat([]mailtest.Member{{Name: "a", Content: []byte(tree)}}, 16)...))
	}
	large := bomb(t, 100, 100<<20)
	for name, c := range map[string]struct{ payload, code string }{
		"10 GB":               {large, unwrap.CodeLimit},
		"understated sizes":   {bomb(t, 100, 1000), unwrap.CodeUnreadable},
		"overlapping files":   {repeatEntry(asZIP(ciiInvoice("A")), 900), unwrap.CodeUnreadable},
		"nested 10 GB":        {string(mailtest.ZIP(slices.Repeat([]mailtest.Member{{Content: []byte(bomb(t, 1, 100<<20)), Stored: true}}, 100)...)), unwrap.CodeLimit},
		"tree of 16 TB":       {tree, unwrap.CodeLimit},
		"gzip in an archive":  {asZIP(strings.Repeat(asGzip(strings.Repeat("a", 10<<20)), 1000)), unwrap.CodeLimit},
		"much text":           {asZIP(repeat(asZIP(strings.Repeat("Lorem ipsum\n", 80_000)), 100)...), unwrap.CodeLimit},
		"1,001 files":         {asZIP(repeat("a", 1001)...), unwrap.CodeLimit},
		"a million files":     {repeatEntry(asZIP("a"), 1_000_000), unwrap.CodeLimit},
		"1,001 files in TNEF": {asTNEF(repeat("a", 1001)...), unwrap.CodeLimit},
		"50 archives deep":    {nest(func(s string) string { return asZIP(s) }), unwrap.CodeLimit},
		"50 signatures deep":  {nest(asP7M), unwrap.CodeLimit},
		"10 GB in an email":   {string(mailtest.Mail("a@b.example", "s", mailtest.File("a.zip", []byte(large)))), unwrap.CodeEmailWithoutInvoice},
	} {
		payload := edi.Bytes([]byte(c.payload))
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		start := time.Now()
		text, err := gateway.Unwrap(payload, formats.All(nil), codec.Reading{})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		var codes []string
		err = text.Walk(func(_ *codec.Format, _ *edi.Interchange, fault *edi.Error) error {
			codes = append(codes, "document")
			if fault != nil {
				codes[len(codes)-1] = fault.Code
			}
			return nil
		})
		_ = text.Close() // unlinked files
		runtime.ReadMemStats(&after)
		allocated := (after.TotalAlloc - before.TotalAlloc) >> 20
		t.Logf("%s: %d bytes, %s, %d MiB allocated", name, payload.Size(), time.Since(start).Round(time.Millisecond), allocated)
		if err != nil || !slices.Equal(codes, []string{c.code}) || allocated > 256 {
			t.Errorf("%s: %v, %v, %d MiB allocated", name, codes, err, allocated)
		}
	}
}
