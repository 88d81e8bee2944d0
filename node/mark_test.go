package node_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/node"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/pgtest"
)

// watcher is a gateway as far as its mark goes.
type watcher struct {
	t       *testing.T
	pool    *pgxpool.Pool
	dir     string
	alone   bool
	numbers *journal.Numbers
	stands  atomic.Bool
	doubts  atomic.Int32
}

func newWatcher(t *testing.T) *watcher {
	t.Helper()
	pool := pgtest.New(t)
	if _, err := (outbox.Outgoing{Pool: pool}).Look(t.Context()); err != nil {
		t.Fatal(err)
	}
	return &watcher{t: t, pool: pool, dir: t.TempDir(), numbers: &journal.Numbers{Pool: pool}}
}

func (w *watcher) open() *node.Mark {
	w.t.Helper()
	m, err := node.Open(w.t.Context(), node.Options{
		Dir: w.dir, Alone: w.alone, Conn: w.pool.Config().ConnConfig, Log: slog.New(slog.DiscardHandler), NewID: uuid.New,
		Numbers: w.numbers.Leased, Every: 20 * time.Millisecond,
		Stands: func(stands bool) {
			if w.stands.Store(stands); !stands {
				w.doubts.Add(1)
			}
		},
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return m
}

func (w *watcher) close(m *node.Mark) {
	w.t.Helper()
	if err := m.Close(context.Background()); err != nil {
		w.t.Fatal(err)
	}
}

func (w *watcher) exec(sql string, args ...any) {
	w.t.Helper()
	if _, err := w.pool.Exec(context.Background(), sql, args...); err != nil {
		w.t.Fatal(err)
	}
}

func (w *watcher) held() bool {
	w.t.Helper()
	h, err := outbox.Outgoing{Pool: w.pool}.Standing(context.Background())
	if err != nil {
		w.t.Fatal(err)
	}
	return h.Held
}

func (w *watcher) count(sql string) (n int) {
	w.t.Helper()
	if err := w.pool.QueryRow(context.Background(), sql).Scan(&n); err != nil {
		w.t.Fatal(err)
	}
	return n
}

func (w *watcher) eventually(what string, is func() bool) {
	w.t.Helper()
	for end := time.Now().Add(time.Minute); !is(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			w.t.Fatalf("not within a minute: %s", what)
		}
	}
}

// fresh is a connection that the gateway has just made.
func (w *watcher) fresh() *pgx.Conn {
	w.t.Helper()
	conn, err := pgx.ConnectConfig(context.Background(), w.pool.Config().ConnConfig)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// What a restore does to the rows of a mark is done to them by hand here; package crash
// restores whole clusters.
const keepMarks, goBack = `create table kept as select * from node`, `with gone as (delete from node returning 1) insert into node select k.* from kept k, (select count(*) from gone) g`

func TestADatabaseThatStandsIsLeftAlone(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	for range 3 {
		w.close(w.open())
	}
	one, two := w.open(), w.open() // two gateways in one folder
	defer w.close(one)
	defer w.close(two)
	other := &watcher{t: t, pool: w.pool, dir: t.TempDir(), numbers: w.numbers}
	fresh := other.open() // and one that was never seen
	defer other.close(fresh)
	for _, m := range []*node.Mark{one, two, fresh} {
		if err := m.Check(t.Context(), w.fresh()); err != nil {
			t.Error(err)
		}
	}
	if w.held() || w.count(`select count(*) from node_return`) != 0 {
		t.Error("it is held")
	}
	if n := w.count(`select count(*) from node`); n != 3 {
		t.Errorf("%d marks of three gateways", n)
	}
}

func TestADatabaseThatWentBackIsHeldAtTheStart(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	if _, err := w.numbers.Next(t.Context(), "acme", "interchange"); err != nil {
		t.Fatal(err)
	}
	w.close(w.open())
	w.exec(keepMarks)
	if _, err := w.numbers.Next(t.Context(), "late", "interchange"); err != nil {
		t.Fatal(err)
	}
	w.close(w.open())
	w.exec(goBack)
	w.exec(`delete from control_number where partner_id = 'late'`)
	w.numbers = &journal.Numbers{Pool: w.pool}
	w.close(w.open())
	if !w.held() {
		t.Error("it is not held")
	}
	if n := w.count(`select count(*) from node_return where back_to < seen_at`); n != 1 {
		t.Errorf("%d times are noted", n)
	}
	for _, partner := range []string{"acme", "late"} { // known outside alone
		if n, err := w.numbers.Next(t.Context(), partner, "interchange"); err != nil || n < 100_000 {
			t.Errorf("%s goes on with %d, %v", partner, n, err)
		}
	}
	t.Run("and once: what is confirmed stays so", func(t *testing.T) {
		if err := pgx.BeginFunc(t.Context(), w.pool, func(tx pgx.Tx) error { return outbox.ConfirmTx(t.Context(), tx, "ada") }); err != nil {
			t.Fatal(err)
		}
		w.close(w.open())
		if w.held() {
			t.Error("it is held again")
		}
	})
}

func TestADatabaseThatWentBackBeneathAGatewayIsHeldBeforeItIsUsed(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	w.exec(keepMarks) // before the first mark
	m := w.open()
	defer w.close(m)
	if !w.stands.Load() {
		t.Fatal("it does not stand")
	}
	w.exec(goBack)
	if err := m.Check(t.Context(), w.fresh()); err != nil {
		t.Fatal(err)
	}
	if !w.held() || w.stands.Load() {
		t.Errorf("held %t, trusted %t", w.held(), w.stands.Load())
	}
	if n := w.count(`select count(*) from node_return where back_to is null and seen_at is not null`); n != 1 {
		t.Errorf("%d times are noted", n)
	}
	if err := m.Check(t.Context(), w.fresh()); err != nil || w.count(`select count(*) from node_return`) != 1 {
		t.Errorf("the next connection finds it again: %v", err)
	}
}

func TestWhatIsRememberedHoldsAsLongAsAConnectionStands(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	m := w.open()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		m.Run(ctx)
	}()
	w.eventually("marks are set", func() bool { return w.count(`select coalesce(max(number), 0) from node`) > 5 })
	before := w.doubts.Load()
	w.exec(`select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`)
	w.eventually("the end of the connection is noticed", func() bool { return w.doubts.Load() > before })
	w.eventually("another is made", w.stands.Load)
	at := w.count(`select max(number) from node`)
	w.eventually("it is marked again", func() bool { return w.count(`select max(number) from node`) > at })
	if w.held() {
		t.Error("a lost connection is taken for a restore")
	}
	w.exec(keepMarks)
	at = w.count(`select max(number) from node`)
	w.eventually("marks go on", func() bool { return w.count(`select max(number) from node`) > at+2 })
	w.exec(goBack)
	w.eventually("the next mark finds that it went back", w.held)
	w.eventually("and goes on", w.stands.Load)
	cancel()
	<-ended
	w.close(m)
}

func TestTheFolderOfAnEmbeddedDatabaseThatWasCopiedIsHeld(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	w.alone = true
	w.close(w.open())
	if w.held() {
		t.Fatal("the first start is held")
	}
	copied := &watcher{t: t, pool: w.pool, dir: t.TempDir(), alone: true, numbers: w.numbers}
	copied.close(copied.open())
	if !w.held() {
		t.Error("a copy without its mark is not held")
	}
	t.Run("and one that another was put in the place of", func(t *testing.T) {
		x := newWatcher(t)
		x.alone, x.dir = true, w.dir
		x.exec(`update database_identity set identity = gen_random_uuid()`) // those of tests are copies of one
		x.close(x.open())
		if !x.held() {
			t.Error("not held")
		}
	})
}

func TestACopiedDataFolderIsNoRestore(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	w.close(w.open())
	copied := &watcher{t: t, pool: w.pool, dir: t.TempDir(), numbers: w.numbers}
	if err := os.CopyFS(copied.dir, os.DirFS(w.dir)); err != nil {
		t.Fatal(err)
	}
	one, two := w.open(), copied.open()
	w.close(one) // marks once more
	copied.close(two)
	if w.held() {
		t.Error("two gateways by one mark are taken for a restore")
	}
	w.close(w.open())
	copied.close(copied.open())
	if w.held() || w.count(`select count(*) from node`) != 2 {
		t.Errorf("held %t, %d marks", w.held(), w.count(`select count(*) from node`))
	}
}

func TestAMarkThatCannotBeReadIsMadeAnew(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	w.close(w.open())
	files, err := filepath.Glob(filepath.Join(w.dir, "*.json"))
	if err != nil || len(files) != 1 {
		t.Fatal(files, err)
	}
	for _, text := range []string{"", "{", `{"node":"x"}`, "{}"} {
		if err := os.WriteFile(files[0], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		w.close(w.open())
	}
	if w.held() {
		t.Error("it is held")
	}
	t.Run("a folder that cannot be written to ends the start, and is named", func(t *testing.T) {
		w.dir = filepath.Join(files[0], "marks")
		_, err := node.Open(t.Context(), node.Options{Dir: w.dir})
		if err == nil || !strings.Contains(fmt.Sprint(err), w.dir) {
			t.Error(err)
		}
	})
}

func TestAnEmbeddedDatabaseThatWasOffForLongIsHeldOnlyIfItWentBack(t *testing.T) {
	t.Parallel()
	w := newWatcher(t)
	w.alone = true
	w.close(w.open())
	w.exec(keepMarks)
	for _, back := range []bool{false, true} {
		files, err := filepath.Glob(filepath.Join(w.dir, "*.json"))
		if err != nil || len(files) != 1 {
			t.Fatal(files, err)
		}
		text, err := os.ReadFile(files[0])
		if err != nil {
			t.Fatal(err)
		}
		text = regexp.MustCompile(`"marked_at":"\d+`).ReplaceAll(text, []byte(`"marked_at":"2020`))
		if err := os.WriteFile(files[0], text, 0o600); err != nil {
			t.Fatal(err)
		}
		if back {
			w.exec(goBack)
		}
		if w.close(w.open()); w.held() != back {
			t.Errorf("went back %t, held %t", back, w.held())
		}
	}
}
