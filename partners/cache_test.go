package partners_test

import (
	"context"
	"encoding/json"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/partners"
)

// wholeReads are the methods that answer from the whole configuration, or from all revisions.
var wholeReads = map[string]func(context.Context, *partners.Store) (any, error){
	"List":          func(ctx context.Context, s *partners.Store) (any, error) { return s.List(ctx) },
	"Summaries":     func(ctx context.Context, s *partners.Store) (any, error) { return s.Summaries(ctx) },
	"Speakers":      func(ctx context.Context, s *partners.Store) (any, error) { return s.Speakers(ctx) },
	"Organisations": func(ctx context.Context, s *partners.Store) (any, error) { return s.Organisations(ctx) },
	"Export":        func(ctx context.Context, s *partners.Store) (any, error) { return s.Export(ctx) },
	"RetentionOf":   func(ctx context.Context, s *partners.Store) (any, error) { return s.RetentionOf(ctx, "acme") },
	"Retentions": func(ctx context.Context, s *partners.Store) (any, error) {
		all, err := s.Retentions(ctx)
		if err != nil {
			return nil, err
		}
		return all.Partners, nil
	},
}

// configurationWith returns a configuration whose every answer depends on days.
func configurationWith(days string) string {
	return "kind: Organisation\nid: north\nidentifiers: [{qualifier: ZZ, id: N" + days + "}]\n" +
		"retention_classes: {long: {payloads: 400d}}\n" +
		partner("acme", "name: A"+days, "identifiers: [{qualifier: ZZ, id: A}]", "as2: {names: [A]}", "absorb: [formatting]",
			"retention: {payloads: "+days+"d}", "route: {via: hub}") +
		partner("hub", "speaks_for: [acme]") + partner("hub"+days, "speaks_for: [acme]")
}

// answers returns the result of every whole read as JSON.
func answers(t *testing.T, s *partners.Store) map[string]string {
	t.Helper()
	all := map[string]string{}
	for name, read := range wholeReads {
		value, err := read(t.Context(), s)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		text, err := json.Marshal(value)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		all[name] = string(text)
	}
	return all
}

// expectCurrent compares the answers of s with those of a store that has nothing cached, and returns them.
func expectCurrent(t *testing.T, s *partners.Store) map[string]string {
	t.Helper()
	got := answers(t, s)
	for name, want := range answers(t, &partners.Store{Pool: s.Pool, Now: s.Now}) {
		if got[name] != want {
			t.Errorf("%s:\n got %s\nwant %s", name, got[name], want)
		}
	}
	return got
}

// statementCounter counts the statements that contain a text.
type statementCounter struct {
	text string
	n    atomic.Int32
}

func (c *statementCounter) TraceQueryStart(ctx context.Context, _ *pgx.Conn, q pgx.TraceQueryStartData) context.Context {
	if strings.Contains(q.SQL, c.text) {
		c.n.Add(1)
	}
	return ctx
}

func (*statementCounter) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func TestSettingsAreReadOnceForEachChange(t *testing.T) {
	t.Parallel()
	other, _ := newStore(t)
	reads := &statementCounter{text: "spec"}
	config := other.Pool.Config()
	config.ConnConfig.Tracer = reads
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	s := &partners.Store{Pool: pool}
	for _, days := range []string{"100", "200"} {
		apply(t, other, configurationWith(days))
		reads.n.Store(0)
		var readers sync.WaitGroup
		for name, read := range wholeReads {
			for _, store := range []*partners.Store{s, s.As("dora")} {
				readers.Go(func() {
					if _, err := read(t.Context(), store); err != nil {
						t.Errorf("%s: %v", name, err)
					}
				})
			}
		}
		readers.Wait()
		const want = 2 + 3 // for the configuration, and for the retention periods
		if got := reads.n.Load(); got != want {
			t.Errorf("%d statements read settings, want %d", got, want)
		}
	}
}

func TestAnswersIncludeTheChangesOfOtherProcesses(t *testing.T) {
	t.Parallel()
	other, clock := newClock(t)
	s := &partners.Store{Pool: other.Pool, Now: other.Now}
	apply(t, other, configurationWith("100"))
	before := expectCurrent(t, s)
	expectChange := func() {
		t.Helper()
		after := expectCurrent(t, s)
		for name := range wholeReads {
			if after[name] == before[name] {
				t.Errorf("%s has not changed", name)
			}
		}
		before = after
	}
	apply(t, other, configurationWith("200"))
	expectChange()

	// After a restore, another change reaches the same counter.
	if _, err := s.Pool.Exec(t.Context(), `update configuration set counter = counter - 1`); err != nil {
		t.Fatal(err)
	}
	clock.Advance(time.Minute)
	apply(t, other, configurationWith("150"))
	expectChange()

	// The grace period ends without any change.
	for _, want := range []time.Duration{200, 150} {
		if r, err := s.RetentionOf(t.Context(), "acme"); err != nil || r.InForce.Payloads != want*24*time.Hour {
			t.Errorf("got %+v, %v; want %d days", r, err, want)
		}
		clock.Advance(30 * 24 * time.Hour)
	}
}

func TestCallersCannotChangeLaterAnswers(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	apply(t, s, configurationWith("100"))
	directory := &partners.Directory{Store: s}
	if err := directory.Load(t.Context()); err != nil {
		t.Fatal(err)
	}
	overwrite(reflect.ValueOf(directory.Partners()))
	overwrite(reflect.ValueOf(directory.Organisation("north")))
	for name, read := range wholeReads {
		value, err := read(t.Context(), s)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		overwrite(reflect.ValueOf(value))
	}
	expectCurrent(t, s)
}

// overwrite clears everything that can be reached through exported fields.
func overwrite(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		overwrite(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			overwrite(v.Index(i))
		}
	case reflect.Map:
		for _, element := range v.Seq2() {
			overwrite(element)
		}
		v.Clear()
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				overwrite(value)
			}
		}
	}
	if v.CanSet() {
		v.SetZero()
	}
}
