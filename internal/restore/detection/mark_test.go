package detection_test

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

	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// rig simulates the part of a gateway that maintains the checkpoint.
type rig struct {
	t       *testing.T
	pool    *pgxpool.Pool
	dir     string
	alone   bool
	numbers *journal.Numbers
	stands  atomic.Bool
	doubts  atomic.Int32
}

func newRig(t *testing.T) *rig {
	t.Helper()
	pool := pgtest.New(t)
	if _, err := (outbox.Outgoing{Pool: pool}).Look(t.Context()); err != nil {
		t.Fatal(err)
	}
	return &rig{t: t, pool: pool, dir: t.TempDir(), numbers: &journal.Numbers{Pool: pool}}
}

func (w *rig) open() *detection.Mark {
	w.t.Helper()
	m, err := detection.Open(w.t.Context(), detection.Options{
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

func (w *rig) close(m *detection.Mark) {
	w.t.Helper()
	if err := m.Close(context.Background()); err != nil {
		w.t.Fatal(err)
	}
}

func (w *rig) exec(sql string, args ...any) {
	w.t.Helper()
	if _, err := w.pool.Exec(context.Background(), sql, args...); err != nil {
		w.t.Fatal(err)
	}
}

func (w *rig) paused() bool {
	w.t.Helper()
	h, err := outbox.Outgoing{Pool: w.pool}.Standing(context.Background())
	if err != nil {
		w.t.Fatal(err)
	}
	return h.Held
}

func (w *rig) count(sql string) (n int) {
	w.t.Helper()
	if err := w.pool.QueryRow(context.Background(), sql).Scan(&n); err != nil {
		w.t.Fatal(err)
	}
	return n
}

// newConnection opens a connection as the gateway's pool would.
func (w *rig) newConnection() *pgx.Conn {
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

// These tests simulate a restore by editing the checkpoint rows; package crash restores whole clusters.
func TestIntactDatabaseIsNotPaused(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	for range 3 {
		w.close(w.open())
	}
	one, two := w.open(), w.open() // two gateways in one data directory
	defer w.close(one)
	defer w.close(two)
	other := &rig{t: t, pool: w.pool, dir: t.TempDir(), numbers: w.numbers}
	fresh := other.open() // and a new gateway
	defer other.close(fresh)
	for _, m := range []*detection.Mark{one, two, fresh} {
		if err := m.Check(t.Context(), w.newConnection()); err != nil {
			t.Error(err)
		}
	}
	if w.paused() || w.count(`select count(*) from node_return`) != 0 {
		t.Error("delivery is paused")
	}
	if n := w.count(`select count(*) from node`); n != 3 {
		t.Errorf("%d rows for three gateways", n)
	}
}

func TestAShutdownDuringACheckpointKeepsTheGatewayID(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	first := w.open()
	blocker := w.newConnection()
	if _, err := blocker.Exec(t.Context(), `begin; select from node for update`); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		first.Run(ctx)
	}()
	const writers = `select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`
	wait.Until(t, "the checkpoint waits for its row", func() bool { return w.count(writers) > 0 })
	stop()
	select {
	case <-stopped:
		t.Error("the checkpoint was abandoned, although it may still commit")
	case <-time.After(100 * time.Millisecond):
	}
	if _, err := blocker.Exec(t.Context(), `commit`); err != nil {
		t.Fatal(err)
	}
	<-stopped
	w.close(first)
	second := w.open()
	defer w.close(second)
	if second.ID() != first.ID() {
		t.Error("the gateway has taken a new ID")
	}
}

func TestRestoreIsDetectedAtStartup(t *testing.T) {
	t.Parallel()
	w := newRig(t)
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
	if !w.paused() {
		t.Error("delivery is not paused")
	}
	if n := w.count(`select count(*) from node_return where back_to < seen_at`); n != 1 {
		t.Errorf("%d restores are recorded", n)
	}
	for _, partner := range []string{"acme", "late"} { // the lease of "late" is known only from the checkpoint file
		if n, err := w.numbers.Next(t.Context(), partner, "interchange"); err != nil || n < 100_000 {
			t.Errorf("%s goes on with %d, %v", partner, n, err)
		}
	}
	t.Run("a restart after resuming does not pause delivery again", func(t *testing.T) {
		if err := pgx.BeginFunc(t.Context(), w.pool, func(tx pgx.Tx) error { return outbox.ConfirmTx(t.Context(), tx, "ada") }); err != nil {
			t.Fatal(err)
		}
		w.close(w.open())
		if w.paused() {
			t.Error("delivery is paused again")
		}
	})
}

func TestRestoreIsDetectedBeforeANewConnectionIsUsed(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	w.exec(keepMarks) // before the first checkpoint
	m := w.open()
	defer w.close(m)
	if !w.stands.Load() {
		t.Fatal("the checkpoint connection is not established")
	}
	w.exec(goBack)
	if err := m.Check(t.Context(), w.newConnection()); err != nil {
		t.Fatal(err)
	}
	if !w.paused() || w.stands.Load() {
		t.Errorf("held %t, trusted %t", w.paused(), w.stands.Load())
	}
	if n := w.count(`select count(*) from node_return where back_to is null and seen_at is not null`); n != 1 {
		t.Errorf("%d restores are recorded", n)
	}
	if err := m.Check(t.Context(), w.newConnection()); err != nil || w.count(`select count(*) from node_return`) != 1 {
		t.Errorf("the next connection detected the restore again: %v", err)
	}
}

func TestCachesAreValidWhileTheConnectionIsOpen(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	m := w.open()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		m.Run(ctx)
	}()
	wait.Until(w.t, "checkpoints are written", func() bool { return w.count(`select coalesce(max(number), 0) from node`) > 5 })
	before := w.doubts.Load()
	w.exec(`select pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()`)
	wait.Until(w.t, "the end of the connection is noticed", func() bool { return w.doubts.Load() > before })
	wait.Until(w.t, "a new connection is opened", w.stands.Load)
	at := w.count(`select max(number) from node`)
	wait.Until(w.t, "a new checkpoint is written", func() bool { return w.count(`select max(number) from node`) > at })
	if w.paused() {
		t.Error("a lost connection was mistaken for a restore")
	}
	w.exec(keepMarks)
	at = w.count(`select max(number) from node`)
	wait.Until(w.t, "checkpoints continue", func() bool { return w.count(`select max(number) from node`) > at+2 })
	w.exec(goBack)
	wait.Until(w.t, "the next checkpoint detects the restore", w.paused)
	wait.Until(w.t, "checkpoints continue", w.stands.Load)
	cancel()
	<-ended
	w.close(m)
}

func TestCopiedEmbeddedDatabaseIsPaused(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	w.alone = true
	w.close(w.open())
	if w.paused() {
		t.Fatal("delivery is paused at the first start")
	}
	copied := &rig{t: t, pool: w.pool, dir: t.TempDir(), alone: true, numbers: w.numbers}
	copied.close(copied.open())
	if !w.paused() {
		t.Error("a copy without its checkpoint file is not paused")
	}
	t.Run("so is a replaced one", func(t *testing.T) {
		x := newRig(t)
		x.alone, x.dir = true, w.dir
		x.exec(`update database_identity set identity = gen_random_uuid()`) // test databases are copies of one template
		x.close(x.open())
		if !x.paused() {
			t.Error("delivery is not paused")
		}
	})
}

func TestCopiedDataDirectoryIsNotARestore(t *testing.T) {
	t.Parallel()
	w := newRig(t)
	w.close(w.open())
	copied := &rig{t: t, pool: w.pool, dir: t.TempDir(), numbers: w.numbers}
	if err := os.CopyFS(copied.dir, os.DirFS(w.dir)); err != nil {
		t.Fatal(err)
	}
	one, two := w.open(), copied.open()
	w.close(one) // writes another checkpoint
	copied.close(two)
	if w.paused() {
		t.Error("two gateways with one ID were mistaken for a restore")
	}
	w.close(w.open())
	copied.close(copied.open())
	if w.paused() || w.count(`select count(*) from node`) != 2 {
		t.Errorf("held %t, %d marks", w.paused(), w.count(`select count(*) from node`))
	}
}

func TestUnreadableCheckpointIsRecreated(t *testing.T) {
	t.Parallel()
	w := newRig(t)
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
	if w.paused() {
		t.Error("delivery is paused")
	}
	t.Run("an unwritable directory fails with its path", func(t *testing.T) {
		w.dir = filepath.Join(files[0], "marks")
		_, err := detection.Open(t.Context(), detection.Options{Dir: w.dir})
		if err == nil || !strings.Contains(fmt.Sprint(err), w.dir) {
			t.Error(err)
		}
	})
}

func TestOldCheckpointStaysValid(t *testing.T) {
	t.Parallel()
	t.Run("embedded", func(t *testing.T) { testOldCheckpointStaysValid(t, true) })
	t.Run("shared", func(t *testing.T) { testOldCheckpointStaysValid(t, false) })
}

func testOldCheckpointStaysValid(t *testing.T, alone bool) {
	w := newRig(t)
	w.alone = alone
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
		if w.close(w.open()); w.paused() != back {
			t.Errorf("restored %t, paused %t", back, w.paused())
		}
	}
}
