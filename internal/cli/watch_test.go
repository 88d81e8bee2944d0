package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// answering is an ingress that answers each file as its text says, by the first
// word, and keeps what it was sent.
type answering struct {
	mu   sync.Mutex
	keys map[string][]string // texts, and the ids under which they came
	busy map[string]int      // how often 503 is still to be answered
	at   string
}

func newAnswering(t *testing.T) *answering {
	t.Helper()
	a := &answering{keys: map[string][]string{}, busy: map[string]int{}}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, err := io.ReadAll(r.Body)
		if err != nil {
			return
		}
		text := string(b)
		a.mu.Lock()
		defer a.mu.Unlock()
		a.keys[text] = append(a.keys[text], r.Header.Get("Idempotency-Key"))
		word, _, _ := strings.Cut(text, " ")
		switch {
		case r.URL.Path != "/in/acme":
			w.WriteHeader(http.StatusUnauthorized)
			_, _ = io.WriteString(w, `{"title":"The partner's credentials are needed"}`) // a client that is gone sees nothing
		case word == "bad":
			w.WriteHeader(http.StatusUnprocessableEntity)
			_, _ = io.WriteString(w, `{"type":"https://edigw.dev/problems/invalid-interchange","title":"The interchange was not accepted","detail":"UNT says 5.",`+
				`"errors":[{"severity":"error","message":"UNT says 5, there are 6.","message_reference":"1","location":{"offset":812,"segment":6,"tag":"UNT","element":1}}]}`)
		case word == "busy" && a.busy[text] < 2:
			a.busy[text]++
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = io.WriteString(w, `{"title":"Nothing can be received at the moment"}`)
		default:
			w.Header().Set("Edigw-Verdict", "first")
			w.WriteHeader(http.StatusCreated)
			_, _ = io.WriteString(w, `{"outcome":"accepted"}`)
		}
	}))
	t.Cleanup(s.Close)
	a.at = s.URL
	return a
}

func (a *answering) sent(text string) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.keys[text])
}

// watchOnce runs `edigw sources watch DIR --once` and gives what it did.
func watchOnce(t *testing.T, a *answering, dir string, args ...string) ran {
	t.Helper()
	return edigw(t, "", []string{"EDIGW_PARTNER_TOKEN=edigw_p_x", "EDIGW_DATA_DIR=" + t.TempDir()},
		append([]string{"sources", "watch", dir, "--partner", "acme", "--ingress", a.at, "--once", "--settle", "10ms"}, args...)...)
}

// startWatch runs `edigw sources watch DIR` until end, which gives its code and its log.
func startWatch(t *testing.T, dir string, args ...string) (end func() (int, string)) {
	t.Helper()
	log := &testkit.LogBuffer{}
	stop := startWatchInto(t, log, dir, args...)
	return func() (int, string) { return stop(), log.String() }
}

// startWatchInto does so and writes the log where it can be read meanwhile.
func startWatchInto(t *testing.T, log *testkit.LogBuffer, dir string, args ...string) (end func() int) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	code := make(chan int, 1)
	env := lookup([]string{"HOME=" + t.TempDir(), "EDIGW_DATA_DIR=" + t.TempDir()})
	go func() {
		code <- Run(ctx, append([]string{"sources", "watch", dir}, args...), nil, io.Discard, log, env)
	}()
	return func() int {
		stop()
		return <-code
	}
}

// drop writes files, given as pairs of name and content, whose upload ended an hour ago.
func drop(t *testing.T, dir string, files ...string) {
	t.Helper()
	for i := 0; i+1 < len(files); i += 2 {
		upload, ended := filepath.Join(dir, ".upload"), time.Now().Add(-time.Hour)
		if err := errors.Join(os.WriteFile(upload, []byte(files[i+1]), 0o600), os.Chtimes(upload, ended, ended),
			os.Rename(upload, filepath.Join(dir, files[i]))); err != nil {
			t.Fatal(err)
		}
	}
}

// complete appends an interchange to text, so that a running watcher does not wait for the rest of the file.
func complete(text string) string { return text + "\nUNB+UNOA:1+A+B+261128:0914+1'UNZ+0+1'" }

// tree lists the files below dir, the day of the archive as DAY.
func tree(t *testing.T, dir string) (list []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if path != dir && errors.Is(err, fs.ErrNotExist) {
			return nil // a running watcher removed the directory after its parent was read
		}
		if err == nil && strings.HasSuffix(path, "/.edigw/recent") {
			return filepath.SkipDir
		}
		if err == nil && !d.IsDir() {
			rel, err := filepath.Rel(dir, path)
			if err != nil {
				return err
			}
			if rest, ok := strings.CutPrefix(rel, "archive/"); ok {
				rel = "archive/DAY" + rest[len("2026/11/30"):]
			}
			list = append(list, rel)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list
}

func TestWatch(t *testing.T) {
	t.Parallel()
	t.Run("what is accepted is archived with its receipt, what is refused stands in error with the reason", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		drop(t, dir, "1.edi", "good 1", "2.edi", "bad 2", "3.edi", "busy 3", "4.edi.filepart", "x", "5.tmp", "x", ".6.edi", "x")
		if r := watchOnce(t, a, dir); r.code != exitPartly {
			t.Errorf("exit %d\n%s", r.code, r.stderr)
		}
		want := []string{".6.edi", "4.edi.filepart", "5.tmp", "archive/DAY/1.edi", "archive/DAY/1.edi.receipt.json", "archive/DAY/3.edi", "archive/DAY/3.edi.receipt.json",
			"error/2.edi", "error/2.edi.reason.txt"}
		if diff := cmp.Diff(want, tree(t, dir)); diff != "" {
			t.Error(diff)
		}
		if keys := a.sent("busy 3"); len(keys) != 3 || keys[0] != keys[2] {
			t.Errorf("it was tried under %v", keys)
		}
		wantReason := "2.edi was not accepted.\n\nThe interchange was not accepted\nUNT says 5.\n\n- error: UNT says 5, there are 6.\n  message 1, segment 6 (UNT), element 1, byte 812\n\n" +
			"Status 422, https://edigw.dev/problems/invalid-interchange\n"
		if diff := cmp.Diff(wantReason, read(t, filepath.Join(dir, "error", "2.edi.reason.txt"))); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("the same content has the same id under any name, and other content under a name has another", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		drop(t, dir, "1.edi", "good 1", "2.edi", "good 1")
		watchOnce(t, a, dir)
		drop(t, dir, "1.edi", "good 2")
		watchOnce(t, a, dir)
		if keys := a.sent("good 1"); len(keys) != 2 || keys[0] != keys[1] || keys[0] == a.sent("good 2")[0] {
			t.Errorf("%v, then %v", keys, a.sent("good 2"))
		}
		want := []string{"archive/DAY/1-2.edi", "archive/DAY/1-2.edi.receipt.json", "archive/DAY/1.edi", "archive/DAY/1.edi.receipt.json", "archive/DAY/2.edi", "archive/DAY/2.edi.receipt.json"}
		if diff := cmp.Diff(want, tree(t, dir)); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("a gateway that is not there, or does not know us, keeps every file", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		drop(t, dir, "1.edi", "good 1")
		r := edigw(t, "", []string{"EDIGW_PARTNER_TOKEN=edigw_p_x", "EDIGW_DATA_DIR=" + t.TempDir()},
			"sources", "watch", dir, "--partner", "bolt", "--ingress", a.at, "--once", "--settle", "0s", "--retries", "0")
		if r.code != exitFailed || !strings.Contains(r.stderr, "The partner's credentials are needed") {
			t.Errorf("exit %d\n%s", r.code, r.stderr)
		}
		if list := tree(t, dir); len(list) != 2 || !strings.HasSuffix(list[1], "/1/1.edi") {
			t.Errorf("%v", list)
		}
		if r := watchOnce(t, a, dir); r.code != 0 || !strings.Contains(r.stderr, "adopted a file from a crashed watcher") {
			t.Errorf("exit %d\n%s", r.code, r.stderr)
		}
		if diff := cmp.Diff([]string{"archive/DAY/1.edi", "archive/DAY/1.edi.receipt.json"}, tree(t, dir)); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("with --ready a file waits for its mark, and the mark goes with it", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		drop(t, dir, "1.edi", "good 1", "2.edi", "good 2", "2.edi.ready", "")
		if r := watchOnce(t, a, dir, "--ready"); r.code != 0 {
			t.Errorf("exit %d\n%s", r.code, r.stderr)
		}
		if diff := cmp.Diff([]string{"1.edi", "archive/DAY/2.edi", "archive/DAY/2.edi.receipt.json"}, tree(t, dir)); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("text that was just written waits, because its upload may have stalled", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		testkit.WriteFile(t, filepath.Join(dir, "stock.csv"), []byte("item,quantity\n4711,1"))
		if r := watchOnce(t, a, dir); r.code != exitFailed || len(a.keys) != 0 || !slices.Equal(tree(t, dir), []string{"stock.csv"}) {
			t.Errorf("exit %d, sent %v, left %v", r.code, a.keys, tree(t, dir))
		}
	})
	t.Run("a link is not followed", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		if err := os.Symlink("/etc/hostname", filepath.Join(dir, "1.edi")); err != nil {
			t.Fatal(err)
		}
		if r := watchOnce(t, a, dir); r.code != 0 || len(a.keys) != 0 {
			t.Errorf("exit %d, sent %v", r.code, a.keys)
		}
	})
	t.Run("two watchers at once send every file once", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		want := []string{}
		for _, n := range strings.Split("abcdefghijklmnopqrstuvwxyz", "") {
			drop(t, dir, n, "good "+n)
			want = append(want, "archive/DAY/"+n, "archive/DAY/"+n+".receipt.json")
		}
		var wg sync.WaitGroup
		for range 3 {
			wg.Go(func() {
				if r := watchOnce(t, a, dir); r.code != 0 {
					t.Errorf("exit %d\n%s", r.code, r.stderr)
				}
			})
		}
		wg.Wait()
		if diff := cmp.Diff(want, tree(t, dir)); diff != "" {
			t.Error(diff)
		}
		for text, keys := range a.keys {
			if len(keys) != 1 {
				t.Errorf("%s was sent %d times", text, len(keys))
			}
		}
	})
	t.Run("a folder that its watcher is making is let alone, and one that was left so is cleared away", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		making, left := filepath.Join(dir, ".edigw/processing/.new"), filepath.Join(dir, ".edigw/processing/.old")
		for _, path := range []string{making, left} {
			if err := os.MkdirAll(path, 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.Chtimes(left, time.Time{}, time.Now().Add(-2*time.Hour)); err != nil {
			t.Fatal(err)
		}
		if r := watchOnce(t, a, dir); r.code != 0 {
			t.Fatalf("exit %d\n%s", r.code, r.stderr)
		}
		if _, err := os.Stat(making); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(left); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("it is still there: %v", err)
		}
	})
	t.Run("it goes on until it is told to stop, and leaves nothing behind", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		end := startWatch(t, dir, "--partner", "acme", "--partner-token", "x", "--ingress", a.at, "--settle", "10ms", "--poll", "10ms")
		drop(t, dir, "1.edi", complete("good 1"))
		wait.Until(t, "the first file is archived", func() bool { return slices.Contains(tree(t, dir), "archive/DAY/1.edi") })
		drop(t, dir, "2.edi", complete("good 2"))
		wait.Until(t, "the second file is archived", func() bool { return slices.Contains(tree(t, dir), "archive/DAY/2.edi") })
		if code, log := end(); code != 0 {
			t.Errorf("exit %d\n%s", code, log)
		}
		if list := tree(t, dir); len(list) != 4 {
			t.Errorf("%v", list)
		}
	})
}

func TestWatchAgainstAGateway(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	dir := t.TempDir()
	for _, partner := range []string{"acme", "nobody", "archive.d"} {
		if err := os.Mkdir(filepath.Join(dir, partner), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	drop(t, filepath.Join(dir, "acme"), "1.edi", read(t, "testdata/invoice.edi"), "2.edi", read(t, "testdata/changed.edi"))
	drop(t, filepath.Join(dir, "nobody"), "3.edi", "x")
	r := g.do("sources", "watch", dir, "--once", "--settle", "10ms", "--jobs", "1")
	if r.code != exitPartly || !strings.Contains(r.stderr, "failed to scan a partner directory") {
		t.Errorf("exit %d\n%s", r.code, r.stderr)
	}
	if r := g.do("sources", "watch", dir, "--once", "--settle", "10ms"); r.code != exitFailed {
		t.Errorf("exit %d, with a file of nobody left\n%s", r.code, r.stderr)
	}
	want := []string{"acme/archive", "acme/error/2.edi", "acme/error/2.edi.reason.txt", "nobody/3.edi"}
	got := tree(t, dir)
	for i := range got {
		if strings.HasPrefix(got[i], "acme/archive/") {
			got[i] = "acme/archive"
		}
	}
	if diff := cmp.Diff(want, slices.Compact(got)); diff != "" {
		t.Error(diff)
	}
	if reason := read(t, filepath.Join(dir, "acme", "error", "2.edi.reason.txt")); strings.Count(reason, "Support reference") != 1 {
		t.Errorf("%s", reason)
	}
	var p struct {
		Tokens []struct {
			Revoked *time.Time `json:"revoked_at"`
		}
	}
	if g.must(&p, "partners", "show", "acme", "-o", "json"); len(p.Tokens) != 1 || p.Tokens[0].Revoked == nil {
		t.Errorf("%+v", p.Tokens)
	}
}

func TestWatchLinks(t *testing.T) {
	t.Parallel()
	// links gives a folder of two partners, one of which lays a link in its own.
	links := func(t *testing.T, name, to string) (a *answering, drops string, paths []string) {
		a, drops = newAnswering(t), t.TempDir()
		for _, partner := range []string{"acme", "h1"} {
			if err := os.Mkdir(filepath.Join(drops, partner), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		drop(t, filepath.Join(drops, "acme"), "1.edi", "bad 1", "2.edi", "good 2")
		for _, date := range []time.Time{time.Now().UTC(), time.Now().UTC().AddDate(0, 0, 1)} { // midnight may pass
			dated := strings.NewReplacer("YEAR", date.Format("2006"), "DAY", date.Format("2006/01/02")).Replace(name)
			link := filepath.Join(drops, "acme", dated)
			if slices.Contains(paths, link) {
				continue
			}
			paths = append(paths, link)
			if err := os.MkdirAll(filepath.Dir(link), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.Symlink(to, link); err != nil {
				t.Fatal(err)
			}
		}
		return a, drops, paths
	}
	for _, l := range []struct{ name, to string }{
		{"error", "../h1"},
		{"archive", "../h1"},
		{".edigw", "../h1"},
		{".edigw/processing", "../../h1"},
		{"archive/YEAR", "../../h1"},
		{"archive/DAY", "../../../../h1"},
		{"error", "."},   // what is refused would be dropped again
		{"archive", "."}, // and what was accepted
		{".edigw", "."},
		{"error", "../nobody"},
	} {
		t.Run("a link "+l.name+" to "+l.to+" moves no file to where it leads", func(t *testing.T) {
			a, drops, paths := links(t, l.name, l.to)
			r := watchOnce(t, a, filepath.Join(drops, "acme"))
			if r.code != exitFailed || !strings.Contains(r.stderr, "is a symbolic link") {
				t.Errorf("exit %d\n%s", r.code, r.stderr)
			}
			if list := tree(t, filepath.Join(drops, "h1")); len(list) > 0 {
				t.Errorf("the neighbour has %v", list)
			}
			for _, name := range []string{"1.edi", "2.edi"} {
				if _, err := os.Lstat(filepath.Join(drops, "acme", name)); err != nil {
					t.Errorf("%v\n%s", err, r.stderr)
				}
			}
			if len(a.keys) > 0 {
				t.Errorf("sent %v", a.keys)
			}
			for _, link := range paths {
				if err := os.Remove(link); err != nil {
					t.Fatal(err)
				}
			}
			if r := watchOnce(t, a, filepath.Join(drops, "acme")); r.code != exitPartly || len(a.sent("good 2")) != 1 {
				t.Errorf("without the link exit %d\n%s", r.code, r.stderr)
			}
		})
	}
	t.Run("a reason is not written through a link, nor read from a pipe", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		drop(t, dir, "1.edi", "bad 1", "2.edi", "bad 2", ".kept", "")
		if err := os.Mkdir(filepath.Join(dir, "error"), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := syscall.Mkfifo(filepath.Join(dir, "error", "2.edi.reason.txt"), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := os.Symlink("../.kept", filepath.Join(dir, "error", "1.edi.reason.txt")); err != nil {
			t.Fatal(err)
		}
		r := watchOnce(t, a, dir)
		want := []string{".kept", "error/1-2.edi", "error/1-2.edi.reason.txt", "error/1.edi.reason.txt", "error/2-2.edi", "error/2-2.edi.reason.txt", "error/2.edi.reason.txt"}
		if diff := cmp.Diff(want, tree(t, dir)); diff != "" || read(t, filepath.Join(dir, ".kept")) != "" {
			t.Errorf("%s\n%s", diff, r.stderr)
		}
	})
}

func TestWatchLongNames(t *testing.T) {
	t.Parallel()
	t.Run("a name of any length that can be is archived, refused and told of", func(t *testing.T) {
		a, dir := newAnswering(t), t.TempDir()
		var lengths []int
		for n := 236; n <= 255; n++ {
			for _, what := range []string{"good", "bad"} {
				name := what + strings.Repeat("n", n-len(what)-4) + ".edi"
				drop(t, dir, name, fmt.Sprintf("%s %d", what, n))
				lengths = append(lengths, len(name))
			}
		}
		drop(t, dir, "zz.edi", "good behind them")
		r := watchOnce(t, a, dir)
		if list := tree(t, dir); r.code != exitPartly || len(list) != 2*len(lengths)+2 {
			t.Errorf("exit %d, %d files %v\n%s", r.code, len(list), list, r.stderr)
		}
		for _, path := range tree(t, dir) {
			if !strings.HasPrefix(path, "archive/DAY/") && !strings.HasPrefix(path, "error/") {
				t.Errorf("%s is left\n%s", path, r.stderr)
			}
		}
	})
}
