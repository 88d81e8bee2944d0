//go:build integration && long && linux

package crash_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/testkit/seaweed"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/client"
)

var archiveOriginals = flag.Int("originals", 600, "invoices in TestArchiveDrill")

// isLargeArchive reports whether the drill has enough invoices to fill its packs and to measure their cost.
func isLargeArchive() bool { return *archiveOriginals >= 10_000 }

// archiveDrill is a gateway with a bucket, on a database clock that runs and can be put forward.
type archiveDrill struct {
	*site
	t       *testing.T
	store   *seaweed.Server
	env     []string
	dir     string
	gateway atomic.Pointer[program]
	began   time.Time
	sent    atomic.Int64
	senders int
	empty   map[string]int // the sizes of the tables before the first invoice

	mu    sync.Mutex
	ahead time.Duration
}

func (d *archiveDrill) logf(format string, args ...any) {
	fmt.Printf("%6.0fs  %s\n", time.Since(d.began).Seconds(), fmt.Sprintf(format, args...))
}

// advance sets the database clock, further ahead of the real one by the given time.
func (d *archiveDrill) advance(by time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ahead += by
	if _, err := d.pool.Exec(context.Background(), `
		with p as (update purge set seen_at = $1 where $2) update clock.at set t = $1`, time.Now().Add(d.ahead), by > 0); err != nil {
		d.t.Error(err)
	}
}

// restart kills the gateway and starts another when the given time and its leases have passed.
func (d *archiveDrill) restart(later time.Duration, env ...string) {
	if g := d.gateway.Load(); g != nil {
		g.kill(d.t)
		g.noPanic(d.t)
	}
	d.advance(later + 3*time.Minute)
	d.gateway.Store(startIn(d.t, d.dir, append(env, d.env...)...))
}

func (d *archiveDrill) count(sql string) (n int) {
	d.t.Helper()
	if err := d.pool.QueryRow(d.t.Context(), sql).Scan(&n); err != nil {
		d.t.Fatal(err)
	}
	return n
}

func (d *archiveDrill) archived() int {
	return d.count(`select coalesce(sum(cardinality(items)), 0) from archive_pack where not expired`)
}

func (d *archiveDrill) await(what string, done func() bool) {
	d.t.Helper()
	wait.Progress(d.t, what, func() (string, bool) {
		if done() {
			return "", true
		}
		if d.t.Failed() {
			d.t.Fatalf("gave up waiting until %s", what)
		}
		assessed := d.count(`select count(*) from payment where status <> 'pending'`)
		return fmt.Sprintf("%d received, %d archived, %d assessed", d.sent.Load(), d.archived(), assessed), false
	})
}

// edigw runs a command against the gateway, and returns its standard output and exit status.
func (d *archiveDrill) edigw(args ...string) ([]byte, int) {
	d.t.Helper()
	out, err := cliCommand(d.t, d.dir, args...).Output()
	if failed, ok := errors.AsType[*exec.ExitError](err); ok {
		d.logf("edigw %s: %s", strings.Join(args[:2], " "), bytes.TrimSpace(failed.Stderr))
		return out, failed.ExitCode()
	} else if err != nil {
		d.t.Fatal(err)
	}
	return out, 0
}

func (d *archiveDrill) purge() (r purge.Report) {
	d.t.Helper()
	if out, _ := d.edigw("retention", "purge", "-o", "json"); json.Unmarshal(out, &r) != nil {
		d.t.Fatalf("the purge's report: %s", out)
	}
	return r
}

func (d *archiveDrill) mustPurge() {
	d.t.Helper()
	if r := d.purge(); r.State != purge.Done {
		d.t.Fatalf("the purge ended as %s: %s", r.State, r.Reason)
	}
}

// invoice returns the sender, text and message ID of an invoice, which is that of the receive benchmarks.
func (d *archiveDrill) invoice(n int) (p partner, text, key string) {
	p, template := partner{n: 1 + n%d.senders}, invoic.NewTemplate(0)
	template.From(p.address())
	text = strings.TrimSpace(string(template.Set(int64(n + 1)))) // the download of a message ends with its last segment
	return p, text, fmt.Sprintf("unb:%s:14:%s:14:%014d", p.address(), invoic.Recipient, n+1)
}

// send delivers invoices from several clients, each until it is accepted. The result waits for them.
func (d *archiveDrill) send(from, to int) (accepted func()) {
	var next atomic.Int64
	var clients sync.WaitGroup
	next.Store(int64(from))
	web := &http.Client{Timeout: wait.Stall, Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	deliver := func(n int) bool {
		p, text, _ := d.invoice(n)
		request, _ := http.NewRequestWithContext(d.t.Context(), http.MethodPost, d.gateway.Load().ingress+"/in/"+p.id(), strings.NewReader(text))
		request.Header.Set("Authorization", "Bearer "+p.token())
		request.Header.Set("Idempotency-Key", fmt.Sprintf(`"k%.6x"`, sha256.Sum256([]byte(text))))
		response, err := web.Do(request)
		if err != nil {
			return false
		}
		body, err := io.ReadAll(response.Body)
		if status := response.StatusCode; status == http.StatusBadRequest || status == http.StatusUnprocessableEntity {
			d.t.Errorf("invoice %d: %d %s", n, status, body)
		}
		return errors.Join(err, response.Body.Close()) == nil && response.StatusCode < 300
	}
	for range 32 {
		clients.Go(func() {
			for n := int(next.Add(1)) - 1; n < to; n = int(next.Add(1)) - 1 {
				for !deliver(n) {
					if d.t.Failed() || d.t.Context().Err() != nil {
						return
					}
					time.Sleep(200 * time.Millisecond)
				}
				d.sent.Add(1)
			}
		})
	}
	d.t.Cleanup(clients.Wait)
	return func() {
		d.await("the invoices are accepted", func() bool { return d.sent.Load() == int64(to) })
		web.CloseIdleConnections()
	}
}

// sizes returns the bytes of every table with its partitions and indexes.
func (d *archiveDrill) sizes() map[string]int {
	sizes := map[string]int{}
	var name string
	var size int
	if err := pgrows.Each(d.t.Context(), d.pool, []any{&name, &size}, func() { sizes[name] = size }, `
		select coalesce(pg_partition_root(oid), oid::regclass)::text, sum(pg_total_relation_size(oid))::bigint
		from pg_class where relkind = 'r' and relnamespace = 'public'::regnamespace group by 1`); err != nil {
		d.t.Fatal(err)
	}
	return sizes
}

// measure prints the growth of the database per invoice after a vacuum, as `make bench-cost` does.
func (d *archiveDrill) measure(when, vacuum string) {
	if !isLargeArchive() {
		return
	}
	if _, err := d.pool.Exec(d.t.Context(), vacuum); err != nil {
		d.t.Fatal(err)
	}
	sizes, total, tables := d.sizes(), 0, []string{}
	for _, name := range slices.Sorted(maps.Keys(sizes)) {
		growth := max(sizes[name]-d.empty[name], 0)
		if total += growth; growth >= 10**archiveOriginals {
			tables = append(tables, fmt.Sprint(name, " ", growth / *archiveOriginals))
		}
	}
	d.logf("database bytes per invoice %s: %d (%s)", when, total / *archiveOriginals, strings.Join(tables, ", "))
}

func (d *archiveDrill) keys(suffix string) (list []string) {
	for o := range d.store.Client.ListObjectsIter(d.t.Context(), "originals", minio.ListObjectsOptions{Recursive: true}) {
		if o.Err != nil {
			d.t.Fatal(o.Err)
		}
		if strings.HasSuffix(o.Key, suffix) {
			list = append(list, o.Key)
		}
	}
	return list
}

func (d *archiveDrill) read(key string) []byte {
	d.t.Helper()
	content, err := d.store.Read(d.t.Context(), "originals", key)
	if err != nil {
		d.t.Fatal(key, err)
	}
	return content
}

// expectAll checks that each is called with every invoice, and with nothing else.
func (d *archiveDrill) expectAll(source string, read func(each func(name string, content io.Reader))) {
	d.t.Helper()
	found := map[[32]byte]bool{}
	read(func(name string, content io.Reader) {
		if path.Base(name) == "original" || path.Ext(name) == ".edi" && path.Base(path.Dir(name)) != "evidence" {
			text, err := io.ReadAll(content)
			if err != nil {
				d.t.Fatal(name, err)
			}
			found[sha256.Sum256(text)] = true
		}
	})
	for n := range *archiveOriginals {
		if _, text, _ := d.invoice(n); !found[sha256.Sum256([]byte(text))] {
			d.t.Fatalf("%s lacks invoice %d", source, n)
		}
	}
	if len(found) != *archiveOriginals {
		d.t.Fatalf("%s has %d originals", source, len(found))
	}
	d.logf("%s: all %d originals are identical to what was sent", source, len(found))
}

func (d *archiveDrill) readBucket(each func(string, io.Reader)) {
	for _, key := range d.keys(".zip") {
		content := d.read(key)
		z, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
		if err != nil {
			d.t.Fatal(key, err)
		}
		for _, f := range z.File {
			r, err := f.Open()
			if err != nil {
				d.t.Fatal(key, err)
			}
			each(f.Name, r)
			_ = r.Close()
		}
	}
}

func (d *archiveDrill) readExport(each func(string, io.Reader)) {
	name := filepath.Join(d.t.TempDir(), "originals.tar")
	if _, status := d.edigw("archive", "export", "--output-file", name); status != 0 {
		d.t.Fatal("the export failed")
	}
	f, err := os.Open(name)
	if err != nil {
		d.t.Fatal(err)
	}
	defer func() { _, _ = f.Close(), os.Remove(name) }()
	for r := tar.NewReader(f); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			d.t.Fatal(err)
		}
		each(h.Name, r)
	}
}

// download fetches about 200 originals by their message ID.
func (d *archiveDrill) download() {
	var access client.LocalAccess
	if text, err := os.ReadFile(client.LocalAccessFile(d.dir)); err != nil || json.Unmarshal(text, &access) != nil {
		d.t.Fatal(err)
	}
	count := 0
	for n := 0; n < *archiveOriginals; n += *archiveOriginals/200 | 1 {
		p, text, key := d.invoice(n)
		request, _ := http.NewRequest(http.MethodGet, d.gateway.Load().operations+"/api/v1/messages/"+p.id()+"/"+key+"/raw", nil)
		request.Header.Set("Authorization", "Bearer "+access.Token)
		if a, err := posted(request); err != nil || a.body != text {
			d.t.Fatalf("download of invoice %d: %d %s, %v", n, a.status, a.body, err)
		}
		count++
	}
	d.logf("the API: %d sampled downloads are identical to what was sent", count)
}

// TestArchiveDrill archives and purges invoices while the gateway and the store are killed, and then reads them back.
func TestArchiveDrill(t *testing.T) {
	t.Parallel()
	total, day := *archiveOriginals, 24*time.Hour
	clock := partitionedClock(t, time.Now())
	d := &archiveDrill{site: &site{url: clock.URL, pool: clock.Pool}, t: t, store: seaweed.Start(t), dir: t.TempDir(), began: time.Now()}
	delay := "0s"
	if d.senders = 2; isLargeArchive() {
		d.senders, delay = 20, "60s"
	}
	d.connect(t, d.senders)
	d.empty = d.sizes()
	d.env = []string{"EDIGW_DATABASE_URL=" + d.url, "EDIGW_ARCHIVE=" + d.store.Bucket("originals", true) + "/edigw", "EDIGW_ARCHIVE_DELAY=" + delay,
		"EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_PURGE_EVERY=0", "EDIGW_LOG_LEVEL=info",
		"EDIGW_SECRET_ARCHIVE_ACCESS_KEY=" + seaweed.AccessKey, "EDIGW_SECRET_ARCHIVE_SECRET_KEY=" + seaweed.SecretKey}
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(500 * time.Millisecond) {
			d.advance(0)
		}
	})
	t.Cleanup(ticking.Wait)
	d.restart(0, "EDIGW_FAULT=archive stored=kill")

	accepted := d.send(0, total/2)
	d.await("the gateway is killed while archiving", func() bool { return d.gateway.Load().faults("archive stored") > 0 })
	d.restart(0)
	d.logf("killed the gateway between storing a pack and recording it")
	for _, part := range []int{8, 4} {
		d.await("originals are archived", func() bool { return d.archived() >= total/part })
		d.restart(0)
		d.logf("killed the gateway with %d received and %d archived", d.sent.Load(), d.archived())
	}
	accepted()
	accepted = d.send(total/2, total*3/4)
	d.await("more originals are archived", func() bool { return d.archived() > total/2 })
	d.store.Kill()
	d.logf("killed the store with %d received and %d archived", d.sent.Load(), d.archived())
	accepted()
	d.send(total*3/4, total)()
	d.await("the failure is reported", func() bool { return d.count(`select count(*) from archive where failure <> ''`) == 1 })
	d.logf("received all %d while the store was unreachable; %d are archived", total, d.archived())
	d.await("payments are assessed", func() bool { return d.count(`select count(*) from payment where status <> 'pending'`) == total })
	d.measure("when new", `vacuum (freeze)`)

	d.restart(125 * day)
	if r := d.purge(); r.State != purge.Failed || d.count(`select count(*) from payload`) != total {
		t.Fatalf("without the store, the purge ended as %s and left %d payloads", r.State, d.count(`select count(*) from payload`))
	}
	d.logf("125 days later, without the store, the purge failed and deleted no payload")
	d.store.Restart()
	d.await("the archive is up to date", func() bool {
		return d.archived() >= total && d.count(`select count(*) from archive where failure = ''`) == 1
	})
	d.logf("restarted the store; %d originals are archived", d.archived())

	// The purge has to notice a pack that was lost before its payloads expired.
	lost := "edigw/" + func() (name string) {
		if err := d.pool.QueryRow(t.Context(), `select min(name) from archive_pack`).Scan(&name); err != nil {
			t.Fatal(err)
		}
		return name
	}() + ".zip"
	object, err := d.store.Client.StatObject(t.Context(), "originals", lost, minio.StatObjectOptions{})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.store.Client.RemoveObject(t.Context(), "originals", lost, minio.RemoveObjectOptions{VersionID: object.VersionID}); err == nil {
		t.Fatal("the store deleted a locked version")
	}
	if err := d.store.Client.RemoveObject(t.Context(), "originals", lost, minio.RemoveObjectOptions{}); err != nil {
		t.Fatal(err)
	}
	d.logf("the store refused to delete a locked version; hid that pack with a delete marker")
	d.restart(0, "EDIGW_FAULT=purge dropped=kill")
	d.edigw("retention", "purge", "--no-wait")
	d.await("the gateway is killed in the purge", func() bool { return d.gateway.Load().faults("purge dropped") > 0 })
	d.restart(0)
	d.mustPurge()
	if n := d.count(`select (select count(*) from payload) + (select count(*) from acknowledgement)`); n > 0 {
		t.Fatalf("%d payloads and acknowledgements are left", n)
	}
	d.logf("killed the gateway in the purge; the next run removed every payload")
	d.measure("after archiving and purging the payloads (day 125)", `vacuum (freeze)`)

	d.restart(320 * day)
	d.mustPurge()
	if n := d.count(`select (select count(*) from inbox) + (select count(*) from delivery)`); n > 0 {
		t.Fatalf("%d keys and journal rows are left", n)
	}
	// Deleted keys leave space for new ones, which is not a cost of these invoices.
	d.measure("after purging the keys and the journal too (day 445)", `vacuum (full) inbox`)
	d.logf("archive bytes per invoice, in ZIP files: %d", d.count(`select sum(bytes)::bigint from archive_pack where not expired`)/total)

	d.expectAll("the bucket, read without edigw", d.readBucket)
	d.expectAll("the export", d.readExport)
	d.download()
	out, status := d.edigw("archive", "verify")
	if d.logf("%s", bytes.TrimSpace(out)); status != 0 {
		t.Fatal("the intact archive failed verification")
	}

	var missing, altered string
	if err := d.pool.QueryRow(t.Context(), `select min(name) || '.zip', max(name) || '.zip' from archive_pack where not expired`).Scan(&missing, &altered); err != nil {
		t.Fatal(err)
	}
	content := d.read("edigw/" + altered)
	content[len(content)/2] ^= 1
	_, err = d.store.Client.PutObject(t.Context(), "originals", "edigw/"+altered, bytes.NewReader(content), int64(len(content)), minio.PutObjectOptions{})
	if err := errors.Join(err, d.store.Client.RemoveObject(t.Context(), "originals", "edigw/"+missing, minio.RemoveObjectOptions{})); err != nil {
		t.Fatal(err)
	}
	out, status = d.edigw("archive", "verify")
	d.logf("after removing one object and flipping one bit of another: %s", bytes.TrimSpace(out))
	if text := strings.Join(strings.Fields(string(out)), " "); status != 1 || !strings.Contains(text, "missing "+missing) ||
		!strings.Contains(text, "altered "+altered) || strings.Count(text, ".zip") != 2 {
		t.Errorf("exit status %d; want 1, and exactly these two objects", status)
	}
}
