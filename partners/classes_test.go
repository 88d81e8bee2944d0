package partners_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners"
)

const classes = north + `retention_classes:
  invoices-10y:
    payloads: 400d
    documents: {invoice: 3650d, other: 60d}
    at_least:
      payloads: 200d
      documents: {invoice: 3650d, despatch: off}
  short: {payloads: 30d}
`

// retention gives what an export says of a partner's retention.
func retention(t *testing.T, s *partners.Store, id string) string {
	t.Helper()
	text, err := s.Export(t.Context(), id)
	if err != nil {
		t.Fatal(err)
	}
	_, own, _ := strings.Cut(string(text), "\nkind: Partner\n")
	_, rest, _ := strings.Cut(own, "\nretention:\n")
	var lines []string
	for line := range strings.Lines(rest) {
		if !strings.HasPrefix(line, " ") {
			break
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "")
}

func TestRetentionClasses(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	s := &partners.Store{Pool: pgtest.New(t)} // by the clock that the database has, for the grace
	windows := func(id string) partners.Retention {
		t.Helper()
		p, err := s.Get(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		return p.Retention
	}
	retained := func(id string) *partners.Retained {
		t.Helper()
		all, err := s.Retentions(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return all.Partners[id]
	}
	patch := func(id, change string) error {
		p, err := s.Get(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}
		return pgx.BeginFunc(t.Context(), s.Pool, func(tx pgx.Tx) error {
			_, err := s.PatchTx(t.Context(), tx, id, p.Revision, []byte(change))
			return err
		})
	}
	member := partner("acme", "retention: {class: invoices-10y, quarantine: 300d, legal_hold: true}", "legal_hold_reason: audit")
	apply(t, s, classes+member+partner("other"))

	t.Run("a partner has what it says, else what its class says, else the default", func(t *testing.T) {
		want := partners.Retention{DedupWindow: 400 * day, RetryWindow: 30 * day, Payloads: 400 * day, Acknowledgements: 90 * day,
			Quarantine: 300 * day, Deliveries: 400 * day, Invoices: 3650 * day, OtherDocuments: 60 * day, LegalHold: true}
		if diff := cmp.Diff(want, windows("acme")); diff != "" {
			t.Error(diff)
		}
		if diff := cmp.Diff(partners.Defaults().Retention.DedupWindow.Duration(), windows("other").DedupWindow); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("each value tells where it is from", func(t *testing.T) {
		want := map[string]string{"dedup_window": "default", "retry_window": "default", "payloads": "class invoices-10y", "acknowledgements": "default",
			"quarantine": "partner", "deliveries": "default", "originals": "default", "records": "default", "grace": "default", "documents.invoice": "class invoices-10y", "documents.despatch": "default",
			"documents.other": "class invoices-10y", "legal_hold": "partner", "at_most": "default"}
		if diff := cmp.Diff(want, retained("acme").Origins()); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("an export says what the partner itself says, and changes nothing", func(t *testing.T) {
		if diff := cmp.Diff("  class: invoices-10y\n  quarantine: 300d\n  reuse_after: \"off\"\n  legal_hold: true\n", retention(t, s, "acme")); diff != "" {
			t.Error(diff)
		}
		text, err := s.Export(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if changes := apply(t, s, string(text)); changes != nil {
			t.Errorf("%q by\n%s", changes, text)
		}
	})
	t.Run("a class that changes gives each of its partners a revision, and a shorter window its grace", func(t *testing.T) {
		got := apply(t, s, strings.Replace(classes, "payloads: 400d", "payloads: 250d", 1))
		if diff := cmp.Diff([]string{"organisation north: changed (revision 2)", "partner acme: changed (revision 2)"}, got); diff != "" {
			t.Error(diff)
		}
		r := retained("acme")
		if r.Set.Payloads != 250*day || r.InForce.Payloads != 400*day || r.From.IsZero() {
			t.Errorf("set %v, in force %v, from %v", r.Set.Payloads, r.InForce.Payloads, r.From)
		}
		apply(t, s, strings.Replace(classes, "payloads: 400d", "payloads: 500d", 1))
		if r := retained("acme"); r.InForce.Payloads != 500*day || !r.From.IsZero() {
			t.Errorf("longer: in force %v, from %v", r.InForce.Payloads, r.From)
		}
		apply(t, s, classes)
	})
	t.Run("a change of one window leaves the others to the class, and null gives it back", func(t *testing.T) {
		if err := patch("acme", `{"retention": {"documents": {"other": "90d"}}}`); err != nil {
			t.Fatal(err)
		}
		if w := windows("acme"); w.OtherDocuments != 90*day || w.Invoices != 3650*day || w.Quarantine != 300*day {
			t.Errorf("%+v", w)
		}
		if o := retained("acme").Origins(); o["documents.other"] != "partner" || o["documents.invoice"] != "class invoices-10y" {
			t.Error(o)
		}
		if err := patch("acme", `{"retention": {"documents": {"other": null}, "quarantine": null}}`); err != nil {
			t.Fatal(err)
		}
		if w := windows("acme"); w.OtherDocuments != 60*day || w.Quarantine != 180*day {
			t.Errorf("%+v", w)
		}
		apply(t, s, member)
	})
	t.Run("a preview judges a window by the class", func(t *testing.T) {
		r, err := s.RetentionWith(t.Context(), "acme", []byte(`{"payloads": "220d"}`))
		if err != nil || r.Payloads != 220*day || r.Invoices != 3650*day {
			t.Errorf("%+v, %v", r, err)
		}
		if _, err := s.RetentionWith(t.Context(), "acme", []byte(`{"payloads": "90d"}`)); !partners.IsFault(err) || !strings.Contains(err.Error(), "at_least") {
			t.Error(err)
		}
	})
	t.Run("what cannot be is refused where it stands, and nothing is changed", func(t *testing.T) {
		apply(t, s, partner("third", "retention: {class: short}"))
		for text, want := range map[string]string{
			partner("acme", "retention: {class: invoices-10y, payloads: 90d}"):                                                                                          "retention.payloads: is 90d, which is below the at_least minimum of class invoices-10y (200d): set it to 200d or more",
			partner("acme", "retention: {class: invoices-10y, documents: {despatch: 9d}}"):                                                                              "retention.documents.despatch: is 9d, but class invoices-10y requires permanent retention: remove it, or set it to \"off\"",
			partner("acme", "retention: {class: invoices-10y, retry_window: 95d}"):                                                                                      "retention.retry_window: 95d is longer than acknowledgements (90d): a late retry would not get the original acknowledgement",
			partner("acme", "retention: {class: invoices}"):                                                                                                             "retention.class: organisation north has no retention class invoices: available classes are invoices-10y, short",
			"kind: Organisation\nid: south\n" + strings.ReplaceAll(member, "north", "south"):                                                                            "retention.class: organisation south has no retention class invoices-10y: the organisation defines no classes",
			strings.Replace(classes, "short:", "brief:", 1):                                                                                                             "retention_classes.short: for partner third: organisation north has no retention class short: available classes are brief, invoices-10y",
			strings.Replace(classes, "{payloads: 30d}", "{payloads: 30d, at_least: {quarantine: 181d}}", 1):                                                             "retention_classes.short.quarantine: is 180d, which is below the at_least minimum of the class (181d): set it to 181d or more",
			strings.Replace(classes, "payloads: 200d", "quarantine: 301d", 1) + partner("acme", "retention: {class: invoices-10y}"):                                     "retention_classes.invoices-10y.quarantine: is 180d, which is below the at_least minimum of the class (301d): set it to 301d or more",
			strings.Replace(classes, "    payloads: 400d\n", "    payloads: 400d\n    quarantine: 301d\n", 1) + "# a stricter class\n":                                  "",
			strings.Replace(strings.Replace(classes, "    payloads: 400d\n", "    payloads: 400d\n    quarantine: 301d\n", 1), "payloads: 200d", "quarantine: 301d", 1): "retention_classes.invoices-10y: for partner acme: quarantine is 300d, which is below the at_least minimum of class invoices-10y (301d): set it to 301d or more",
			strings.Replace(classes, "payloads: 30d", "retry_window: 100d", 1):                                                                                          "retention_classes.short.retry_window: 100d is longer than acknowledgements (90d): a late retry would not get the original acknowledgement",
			strings.Replace(classes, "payloads: 30d", "payloads: 0d", 1):                                                                                                "retention_classes.short.payloads: must be a period from 1d to 36500d, like 30d or 11y, not \"0d\"",
			strings.Replace(classes, "payloads: 30d", "payloads: 3650000d", 1):                                                                                          "retention_classes.short.payloads: must be a period from 1d to 36500d, like 30d or 11y, not \"3650000d\"",
			strings.Replace(classes, "payloads: 30d", "payload: 30d", 1):                                                                                                "retention_classes.short.payload: unknown key; did you mean payloads?",
			strings.Replace(classes, "payloads: 30d", "legal_hold: true", 1):                                                                                            "retention_classes.short.legal_hold: unknown key; valid keys are",
			strings.Replace(classes, "short:", "none:", 1):                                                                                                              "retention_classes: a class name must be",
			strings.Replace(classes, "short:", "invoices-10y:", 1):                                                                                                      "retention_classes.invoices-10y: duplicate key",
			north + "retention_classes: [a]\n":                                                                                                                          "retention_classes: must map 1 to 500 class names",
		} {
			before := retained("acme").Set
			read, err := reader.Read("test.yaml", []byte(text))
			if err == nil {
				_, err = tryApplySpecs(t, s, read...)
			}
			switch {
			case want == "":
				if err != nil {
					t.Errorf("%v\n%s", err, text)
				}
				apply(t, s, classes)
			case err == nil || !partners.IsFault(err) || !strings.Contains(err.Error(), want):
				t.Errorf("%v, not %q, for\n%s", err, want, text)
			case retained("acme").Set != before:
				t.Errorf("was changed by\n%s", text)
			}
		}
	})
	t.Run("who leaves its class keeps what it said itself, and has the defaults else", func(t *testing.T) {
		if err := patch("acme", `{"retention": {"class": null}}`); err != nil {
			t.Fatal(err)
		}
		if w := windows("acme"); w.Payloads != 90*day || w.Quarantine != 300*day || w.Invoices != 0 {
			t.Errorf("%+v", w)
		}
		if r := retained("acme"); r.InForce.Payloads != 500*day || r.Origins()["quarantine"] != "partner" {
			t.Errorf("%+v %v", r.InForce, r.Origins())
		}
	})
}

func TestRetentionOfAnOrganisation(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	with := func(retention string) string { return north + "retention: " + retention + "\n" }
	begin := func(t *testing.T) (*partners.Store, func(string) *partners.Retained) {
		s := &partners.Store{Pool: pgtest.New(t)}
		apply(t, s, north+partner("quiet")+partner("own", "retention: {payloads: 60d}"))
		return s, func(id string) *partners.Retained {
			t.Helper()
			all, err := s.Retentions(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return all.Partners[id]
		}
	}
	t.Run("who says nothing has it, who says something keeps that, and both have a grace", func(t *testing.T) {
		s, retained := begin(t)
		got := apply(t, s, with("{payloads: 30d, deliveries: 300d}"))
		if diff := cmp.Diff([]string{"organisation north: changed (revision 2)", "partner own: changed (revision 2)", "partner quiet: changed (revision 2)"}, got); diff != "" {
			t.Error(diff)
		}
		quiet, own := retained("quiet"), retained("own")
		if quiet.Set.Payloads != 30*day || quiet.InForce.Payloads != 90*day || quiet.Set.Deliveries != 300*day || quiet.From.IsZero() {
			t.Errorf("%+v", quiet)
		}
		if own.Set.Payloads != 60*day || own.Set.Deliveries != 300*day || own.InForce.Deliveries != 400*day {
			t.Errorf("%+v", own)
		}
		if o := quiet.Origins(); o["payloads"] != "organisation" || o["quarantine"] != "default" {
			t.Error(o)
		}
		if o := own.Origins(); o["payloads"] != "partner" || o["deliveries"] != "organisation" {
			t.Error(o)
		}
		if diff := cmp.Diff("  class: none\n  payloads: 60d\n  reuse_after: \"off\"\n  legal_hold: false\n", retention(t, s, "own")); diff != "" {
			t.Error(diff)
		}
	})
	t.Run("a window that is written as it would be anyway is the partner's own", func(t *testing.T) {
		s, retained := begin(t)
		apply(t, s, with("{payloads: 90d}")+partner("said", "retention: {payloads: 90d}"))
		apply(t, s, with("{payloads: 100d}"))
		if r := retained("said"); r.Set.Payloads != 90*day || r.Origins()["payloads"] != "partner" {
			t.Errorf("%+v %v", r.Set, r.Origins())
		}
		if r := retained("quiet"); r.Set.Payloads != 100*day {
			t.Errorf("%+v", r.Set)
		}
	})
	t.Run("an export changes nothing, and goes on inheriting", func(t *testing.T) {
		s, retained := begin(t)
		apply(t, s, with("{payloads: 30d}"))
		text, err := s.Export(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if changes := apply(t, s, string(text)); changes != nil {
			t.Errorf("%q by\n%s", changes, text)
		}
		apply(t, s, with("{payloads: 40d}"))
		if r := retained("quiet"); r.Set.Payloads != 40*day {
			t.Errorf("%+v", r.Set)
		}
	})
	t.Run("taken away, what was inherited is the default again", func(t *testing.T) {
		s, retained := begin(t)
		apply(t, s, with("{payloads: 300d, grace: 20d}"))
		apply(t, s, north)
		r := retained("quiet")
		if r.Set.Payloads != 90*day || r.InForce.Payloads != 300*day || r.Grace != 20*day || r.Origins()["payloads"] != "default" {
			t.Errorf("%+v %v", r, r.Origins())
		}
		if text := retention(t, s, "quiet"); !strings.Contains(text, "payloads: 90d") || !strings.Contains(text, "grace: 7d") {
			t.Error(text)
		}
	})
	t.Run("a class goes before it", func(t *testing.T) {
		s, retained := begin(t)
		apply(t, s, with("{payloads: 30d, deliveries: 300d}")+"retention_classes: {long: {payloads: 300d}}\n"+partner("quiet", "retention: {class: long}"))
		r := retained("quiet")
		if r.Set.Payloads != 300*day || r.Set.Deliveries != 300*day {
			t.Errorf("%+v", r.Set)
		}
		if o := r.Origins(); o["payloads"] != "class long" || o["deliveries"] != "organisation" || o["quarantine"] != "default" {
			t.Error(o)
		}
	})
	t.Run("who comes to name a class by a change of one key has its windows", func(t *testing.T) {
		s, retained := begin(t)
		apply(t, s, north+"retention_classes: {long: {payloads: 300d, deliveries: 300d}}\n")
		if err := pgx.BeginFunc(t.Context(), s.Pool, func(tx pgx.Tx) error {
			_, err := s.PatchTx(t.Context(), tx, "own", 1, []byte(`{"retention": {"class": "long"}}`))
			return err
		}); err != nil {
			t.Fatal(err)
		}
		if r := retained("own"); r.Set.Deliveries != 300*day || r.Set.Payloads != 60*day || r.Origins()["payloads"] != "partner" {
			t.Errorf("%+v %v", r.Set, r.Origins())
		}
	})
	t.Run("what is below its floor is refused, and names who is", func(t *testing.T) {
		for text, want := range map[string]string{
			with("{at_least: {payloads: 61d}}"):                                                         "retention: for partner own: payloads is 60d, which is below the at_least minimum of organisation north (61d): set it to 61d or more",
			with("{at_least: {documents: {invoice: off}}, payloads: 30d}"):                              "",
			with("{payloads: 30d, at_least: {payloads: 31d}}"):                                          "retention.payloads: is 30d, which is below the at_least minimum of the organisation (31d): set it to 31d or more",
			with("{at_least: {payloads: 91d}}"):                                                         "retention.payloads: is 90d, which is below the at_least minimum of the organisation (91d): set it to 91d or more",
			with("{acknowledgements: 200d, retry_window: 150d}"):                                        "",
			with("{acknowledgements: 200d}") + partner("own", "retention: {retry_window: 150d}"):        "",
			partner("own", "retention: {retry_window: 150d}"):                                           "retention.retry_window: 150d is longer than acknowledgements (90d): a late retry would not get the original acknowledgement",
			with("{dedup_window: 20d, retry_window: 5d}") + partner("own", "reuse_after: 20d"):          "reuse_after: 20d must be shorter than dedup_window (20d)",
			with("{at_least: {deliveries: 350d}}") + "retention_classes: {short: {deliveries: 300d}}\n": "retention_classes.short.deliveries: is 300d, which is below the at_least minimum of organisation north (350d): set it to 350d or more",
			with("{grace: 91d}"):       "retention.grace: must be 1d to 90d, not 91d",
			with("{grace: 0d}"):        "retention.grace: must be 1d to 90d, not 0d",
			with("{grace: off}"):       "retention.grace: must be 1d to 90d, not off",
			with("{legal_hold: true}"): "retention.legal_hold: unknown key",
		} {
			s, _ := begin(t)
			read, err := reader.Read("test.yaml", []byte(text))
			if err == nil {
				_, err = tryApplySpecs(t, s, read...)
			}
			if want == "" && err != nil || want != "" && (err == nil || !partners.IsFault(err) || !strings.Contains(err.Error(), want)) {
				t.Errorf("%v, not %q, for\n%s", err, want, text)
			}
		}
	})
	t.Run("what a newer program wrote is not understood, wherever it stands", func(t *testing.T) {
		for _, change := range []string{
			`update organisation set spec = jsonb_set(spec, '{retention}', '{"windows": {"payloads": "30d"}, "unless": true}')`,
			`update organisation set spec = jsonb_set(spec, '{retention}', '{"windows": {"archives": "30d"}}')`,
			`update organisation set spec = jsonb_set(spec, '{retention}', '{"windows": {"payloads": "three weeks"}}')`,
			`update organisation set spec = jsonb_set(spec, '{retention}', '{"windows": {}, "at_least": {"archives": "30d"}}')`,
			`update organisation set spec = jsonb_set(spec, '{retention_classes}', '{"a": {"windows": {}, "unless": true}}')`,
			`update organisation set spec = jsonb_set(spec, '{retention_classes}', '{"a": {"windows": {"archives": "30d"}}}')`,
			`update partner_revision set spec = jsonb_set(spec, '{retention,own}', '["archives"]') where partner_id = 'quiet'`,
			`update partner_revision set spec = jsonb_set(spec, '{retention,grace}', '"a week"') where partner_id = 'quiet'`,
			`update partner_revision set spec = jsonb_set(spec, '{retention,embargo}', '"30d"') where partner_id = 'quiet'`,
		} {
			s, _ := begin(t)
			if _, err := s.Pool.Exec(t.Context(), change); err != nil {
				t.Fatal(err)
			}
			if _, err := s.Retentions(t.Context()); !errors.Is(err, partners.ErrUnknownRetention) {
				t.Errorf("%v after %s", err, change)
			}
		}
	})
}

func TestGrace(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	type step struct {
		after int // days since the first
		keys  string
	}
	for name, c := range map[string]struct {
		steps []step
		at    int // days since the first
		long  bool
	}{
		"is seven days where nothing says another": {[]step{{0, "payloads: 90d"}, {1, "payloads: 30d"}}, 8, false},
		"and not less":          {[]step{{0, "payloads: 90d"}, {1, "payloads: 30d"}}, 7, true},
		"is as long as is said": {[]step{{0, "payloads: 90d, grace: 20d"}, {1, "payloads: 30d, grace: 20d"}}, 20, true},
		"and no longer":         {[]step{{0, "payloads: 90d, grace: 20d"}, {1, "payloads: 30d, grace: 20d"}}, 21, false},
		"shortened with the window goes on as it was":                      {[]step{{0, "payloads: 90d"}, {1, "payloads: 30d, grace: 1d"}}, 7, true},
		"shortened just before goes on as it was":                          {[]step{{0, "payloads: 90d"}, {1, "payloads: 90d, grace: 1d"}, {7, "payloads: 30d, grace: 1d"}}, 13, true},
		"shortened before its own length is short":                         {[]step{{0, "payloads: 90d"}, {1, "payloads: 90d, grace: 1d"}, {8, "payloads: 30d, grace: 1d"}}, 9, false},
		"shortened twice in a row goes on as the longest":                  {[]step{{0, "payloads: 90d, grace: 20d"}, {1, "payloads: 90d, grace: 5d"}, {2, "payloads: 90d, grace: 1d"}, {9, "payloads: 30d, grace: 1d"}}, 28, true},
		"made longer with the window holds at once":                        {[]step{{0, "payloads: 90d"}, {1, "payloads: 30d, grace: 30d"}}, 30, true},
		"of a window that was shortened twice is counted from each":        {[]step{{0, "payloads: 90d"}, {1, "payloads: 60d"}, {6, "payloads: 30d"}}, 8, false},
		"is not the shorter one of a window that came and went in an hour": {[]step{{0, "payloads: 90d, grace: 20d"}, {1, "payloads: 30d, grace: 1d"}, {1, "payloads: 31d, grace: 1d"}}, 20, true},
	} {
		t.Run(name, func(t *testing.T) {
			s, clock := newClock(t)
			apply(t, s, north)
			for _, st := range c.steps {
				clock.Set(start.AddDate(0, 0, st.after))
				apply(t, s, partner("acme", "retention: {"+st.keys+"}"))
			}
			clock.Set(start.AddDate(0, 0, c.at))
			all, err := s.Retentions(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if r := all.Partners["acme"]; r.InForce.Payloads == 90*day != c.long {
				t.Errorf("after %d days %s are in force, until %s", c.at, partners.Days(r.InForce.Payloads/day), r.From)
			}
		})
	}
}
