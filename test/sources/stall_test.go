//go:build integration && long

package sources_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pkgsftp "github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"
	"golang.org/x/text/encoding/unicode"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/testkit"
	testsite "github.com/edigw/edigw/internal/testkit/site"
	"github.com/edigw/edigw/internal/testkit/sshd"
)

// anyFormatPartners lets the usual partner send invoices in every format.
const anyFormatPartners = `
kind: Organisation
id: nordhandel
payment_checks: off
identifiers: [{qualifier: "14", id: "9520002000019"}, {qualifier: ZZ, id: NORDHANDEL}]
---
kind: Partner
id: muster-kaffee
organisation: nordhandel
identifiers: [{qualifier: "14", id: "9520001000010"}, {qualifier: ZZ, id: CEDARMILL}]
`

// stalledUpload is a file whose upload pauses at an offset.
type stalledUpload struct {
	name    string
	content []byte
	offset  int
}

// stalledUploads returns one invoice for each format, encoding and offset.
func stalledUploads(t *testing.T) (uploads []stalledUpload) {
	t.Helper()
	x12 := string(example(t, "invoice.x12"))
	cii, err := os.ReadFile(testkit.Root(t, "internal/format/xmldoc/testdata/cii.xml"))
	check(t, err)
	formats := map[string]func(n int) []byte{
		"edifact": func(n int) []byte { return invoic.Long(int64(n), 1) },
		"ubl":     func(n int) []byte { return invoic.UBL(int64(n), 1, nil) },
		"cii":     func(n int) []byte { return bytes.ReplaceAll(cii, []byte("RE-2001"), fmt.Append(nil, "CII-", n)) },
		"x12": func(n int) []byte {
			return []byte(strings.NewReplacer("000000041", fmt.Sprintf("%09d", n), "INV-41", fmt.Sprint("INV-", n),
				"*41*X", fmt.Sprintf("*%d*X", n), "GE*1*41", fmt.Sprint("GE*1*", n)).Replace(x12))
		},
	}
	encodings := map[string]func([]byte) []byte{
		"plain": bytes.TrimSpace,
		"utf16": func(b []byte) []byte {
			b, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(bytes.TrimSpace(b))
			check(t, err)
			return b
		},
		"gzip": func(b []byte) []byte { return gzipped(t, b) },
	}
	for format, invoice := range formats {
		for encoding, encode := range encodings {
			for i := range 5 {
				content := encode(invoice(len(uploads) + 1))
				offset := []int{0, 2, 40, len(content) / 2, len(content) - 4}[i]
				uploads = append(uploads, stalledUpload{fmt.Sprintf("%s-%s-%d", format, encoding, offset), content, offset})
			}
		}
	}
	return uploads
}

// uploadWithStalls writes the first part of each file and keeps it open. Once a file that was uploaded later has been
// posted, the stalls have outlasted the settle time, and it writes the rest.
func (g *gateway) uploadWithStalls(uploads []stalledUpload, create func(name string) (io.WriteCloser, error)) {
	g.t.Helper()
	last := invoic.Long(1000, 1)
	uploads = append(uploads, stalledUpload{"zz-complete", last, len(last)})
	files := make([]io.WriteCloser, len(uploads))
	for i, u := range uploads {
		var err error
		files[i], err = create(u.name)
		check(g.t, err)
		_, err = files[i].Write(u.content[:u.offset])
		check(g.t, err)
	}
	g.awaitCount(1, "document")
	for i, u := range uploads {
		_, err := files[i].Write(u.content[u.offset:])
		check(g.t, err)
		check(g.t, files[i].Close())
	}
}

// expectEachPostedOnce stalls every kind of upload, and checks that no partial file reaches the gateway.
func (g *gateway) expectEachPostedOnce(create func(name string) (io.WriteCloser, error)) (files int) {
	g.t.Helper()
	uploads := stalledUploads(g.t)
	g.uploadWithStalls(uploads, create)
	files = len(uploads) + 1
	g.awaitCount(files, "delivery")
	if n := g.count("delivery where verdict = 'first' and outcome = 'accepted'"); n != files {
		g.t.Fatalf("%d of %d deliveries are accepted: %+v", n, files, g.deliveries())
	}
	g.awaitCount(files, "document")
	return files
}

// gzipped returns b as one gzip member.
func gzipped(t *testing.T, b []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, err := z.Write(b)
	check(t, err)
	check(t, z.Close())
	return out.Bytes()
}

// expectLaterInterchangesPosted stalls two uploads twice where they look complete: between interchanges, and between
// gzip members. Each time, it waits until both files match the pattern processed in dir. The second time, it calls
// whileStopped with the function that ends the uploads.
func (g *gateway) expectLaterInterchangesPosted(dir, processed string, create func(name string) (io.WriteCloser, error),
	whileStopped func(func())) {
	g.t.Helper()
	before := g.count("document")
	plain, err := create("batch.edi")
	check(g.t, err)
	compressed, err := create("batch.bin")
	check(g.t, err)
	write := func(n int64) {
		_, err := plain.Write(invoic.Long(2000+n, 1))
		check(g.t, err)
		_, err = compressed.Write(gzipped(g.t, invoic.Long(3000+n, 1)))
		check(g.t, err)
	}
	for n := 1; n <= 2; n++ {
		write(int64(n))
		g.awaitCount(before+2*n, "document")
		awaitFiles(g.t, 2, dir, processed+"batch*.[eb][di][in]")
	}
	whileStopped(func() {
		write(3)
		check(g.t, errors.Join(plain.Close(), compressed.Close()))
	})
	g.awaitCount(before+6, "document")
	g.awaitCount(0, "drift_alert")
	g.awaitCount(0, "delivery where filename like '%edigw%'")
}

// retained is the pattern of the start of the path of a file that awaits deletion.
const retained = ".edigw/recent/.edigw-*-"

// sftpUploader returns a function that creates files in the directory out, as a partner's SFTP client would.
func sftpUploader(t *testing.T, server *sshd.Server) func(name string) (io.WriteCloser, error) {
	t.Helper()
	conn, err := ssh.Dial("tcp", server.Address, &ssh.ClientConfig{
		User: sshd.User, Auth: []ssh.AuthMethod{ssh.Password(server.Password)},
		HostKeyCallback: ssh.FixedHostKey(server.HostKeys[0]), HostKeyAlgorithms: []string{server.HostKeys[0].Type()},
	})
	check(t, err)
	t.Cleanup(func() { _ = conn.Close() }) // the files are closed
	client, err := pkgsftp.NewClient(conn)
	check(t, err)
	return func(name string) (io.WriteCloser, error) { return client.Create("out/" + name) }
}

func TestSFTPStalledUploadsArePostedOnce(t *testing.T) {
	t.Parallel()
	for _, after := range []string{"delete", "archive"} {
		t.Run(after, func(t *testing.T) {
			t.Parallel()
			server, g := sshd.Start(t), newGateway(t)
			out, create := server.Mkdir("out"), sftpUploader(t, server)
			g.apply("partners", anyFormatPartners)
			g.addSFTPSource(sftpSource{server: server, settings: "after: " + after})
			files := g.expectEachPostedOnce(create)
			if after == "delete" {
				awaitFiles(t, files, out, retained+"*")
				awaitFiles(t, 0, out, "[^.]*")
				g.expectLaterInterchangesPosted(out, retained, create, g.whileKilled)
				return
			}
			awaitFiles(t, 2*files, out, archived+"*")
			g.expectLaterInterchangesPosted(out, archived, create, g.whileKilled)
		})
	}
}

func TestSFTPStalledUploadsOnARestrictedServer(t *testing.T) {
	t.Parallel()
	for denied, processed := range map[string]string{"mkdir": ".edigw-*-", "mkdir,rename,posix-rename": ""} {
		t.Run(denied, func(t *testing.T) {
			t.Parallel()
			server, g := sshd.Start(t, "-P", denied), newGateway(t)
			out := server.Mkdir("out")
			g.addSFTPSource(sftpSource{server: server, settings: "after: delete"})
			g.expectLaterInterchangesPosted(out, processed, sftpUploader(t, server), g.whileKilled)
			if processed == "" {
				return
			}
			awaitFiles(t, 2, out, processed+"batch*")
			g.whileKilled(func() { // a day passes: the first number in the name is the time of processing
				names, err := filepath.Glob(filepath.Join(out, processed+"batch*"))
				check(t, err)
				for _, name := range names {
					rest := strings.SplitN(filepath.Base(name), "-", 3)[2]
					earlier := fmt.Sprintf(".edigw-%d-%s", time.Now().Add(-24*time.Hour).Unix(), rest)
					check(t, os.Rename(name, filepath.Join(out, earlier)))
				}
			})
			awaitFiles(t, 0, out, "*")
		})
	}
}

func TestWatchedStalledUploadsArePostedOnce(t *testing.T) {
	t.Parallel()
	g, dir := newGateway(t), t.TempDir()
	g.apply("partners", anyFormatPartners)
	watcher := testsite.Start(t, g.edigw.Command("sources", "watch", dir, "--partner", partner, "--settle", "1s", "--poll", "200ms"))
	create := func(name string) (io.WriteCloser, error) { return os.Create(filepath.Join(dir, name)) }
	awaitFiles(t, 2*g.expectEachPostedOnce(create), dir, archived+"*")
	g.expectLaterInterchangesPosted(dir, archived, create, func(finish func()) {
		watcher.Kill(t)
		finish()
		if out, err := g.edigw.Command("sources", "watch", dir, "--partner", partner, "--settle", "10ms", "--once").CombinedOutput(); err != nil {
			t.Errorf("the next run failed: %v\n%s", err, out)
		}
	})
}

func TestSingleWatchRunLeavesARecentUnfinishedFile(t *testing.T) {
	t.Parallel()
	g, dir, invoice := newGateway(t), t.TempDir(), example(t, "invoice.edi")
	put(t, dir, "recent", invoice[:300])
	put(t, dir, "abandoned", invoic.Long(1, 1)[:300])
	check(t, os.Chtimes(filepath.Join(dir, "abandoned"), time.Time{}, time.Now().Add(-time.Hour)))
	if out, err := g.edigw.Command("sources", "watch", dir, "--partner", partner, "--settle", "10ms", "--once").CombinedOutput(); err == nil {
		t.Errorf("the run succeeded:\n%s", out)
	}
	awaitFiles(t, 1, dir, "error/abandoned")
	if !slices.Equal(awaitFiles(t, 1, dir, "recent")[0], invoice[:300]) || g.count("delivery") != 1 {
		t.Error("the recent file was sent")
	}
}
