package partners_test

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit/manual"
	"github.com/edigw/edigw/partners"
)

//go:generate go test . -run ^TestReferenceOfPresetsAndProfiles$ -update

const (
	reference         = "../docs/reference/partners.md"
	payablesReference = "../docs/erp/reference/settings.md"
)

// documented gives the default of every key in the tables of the section that
// begins with heading, up to the next kind of document.
func documented(t *testing.T, heading string) map[string]string {
	t.Helper()
	row := regexp.MustCompile("^\\| `([a-z0-9_.\\[\\]]+)` \\| (.*?) \\| ")
	rows := map[string]string{}
	in := false
	for line := range strings.Lines(string(readFile(t, reference)) + string(readFile(t, payablesReference))) {
		if strings.HasPrefix(line, "## ") {
			in = strings.HasPrefix(line, "## "+heading)
		}
		if m := row.FindStringSubmatch(line); in && m != nil {
			if _, twice := rows[m[1]]; twice {
				t.Errorf("%s is listed twice", m[1])
			}
			rows[m[1]] = m[2]
		}
	}
	return rows
}

// keysOf asks the reader which keys it knows, in YAML that ends where one is due.
func keysOf(t *testing.T, text string) []string {
	t.Helper()
	_, err := reader.Read("", []byte(text+"unknown_to_everybody_here: 1\n"))
	if err == nil {
		t.Fatalf("no fault in %q", text)
	}
	m := regexp.MustCompile(`unknown_to_everybody_here: unknown key; valid keys are (.*)`).FindStringSubmatch(err.Error())
	if m == nil {
		t.Fatalf("%q: %v", text, err)
	}
	return strings.Split(m[1], ", ")
}

func TestReferenceOfPartners(t *testing.T) {
	t.Parallel()
	t.Run("every key the reader knows is documented, and no other", func(t *testing.T) {
		for heading, mappings := range map[string]map[string]string{
			"Organisation": {"": "kind: Organisation\n", "as2.": "kind: Organisation\nas2:\n  "},
			"Partner": {
				"":                     "kind: Partner\n",
				"identifiers[].":       "kind: Partner\nidentifiers:\n  - id: x\n    ",
				"agreed_types.":        "kind: Partner\nagreed_types:\n  ",
				"known_document.":      "kind: Partner\nknown_document:\n  ",
				"reading.":             "kind: Partner\nreading:\n  ",
				"documents.":           "kind: Partner\ndocuments:\n  ",
				"documents.roles.":     "kind: Partner\ndocuments:\n  roles:\n    ",
				"retention.":           "kind: Partner\nretention:\n  ",
				"retention.documents.": "kind: Partner\nretention:\n  documents:\n    ",
				"certificates[].":      "kind: Partner\ncertificates:\n  - label: x\n    ",
				"http.":                "kind: Partner\nhttp:\n  ",
				"as2.":                 "kind: Partner\nas2:\n  ",
				"as2.send.":            "kind: Partner\nas2:\n  send:\n    ",
				"as2.send.connection.": "kind: Partner\nas2:\n  send:\n    connection:\n      ",
				"as4.connection.":      "kind: Partner\nas4:\n  connection:\n    ",
				"http.tokens[].":       "kind: Partner\nhttp:\n  tokens:\n    - label: x\n      ",
				"as4.":                 "kind: Partner\nas4:\n  ",
				"as4.from.":            "kind: Partner\nas4:\n  from:\n    ",
				"as4.to.":              "kind: Partner\nas4:\n  to:\n    ",
				"as4.reply.":           "kind: Partner\nas4:\n  reply:\n    ",
				"as4.properties[].":    "kind: Partner\nas4:\n  properties:\n    - name: x\n      ",
				"send.":                "kind: Partner\nsend:\n  ",
				"send.as4.":            "kind: Partner\nsend:\n  as4:\n    ",
				"route.":               "kind: Partner\nroute:\n  ",
				"route.as4.":           "kind: Partner\nroute:\n  as4:\n    ",
				"send.http.":           "kind: Partner\nsend:\n  http:\n    ",
				"send.batch.":          "kind: Partner\nsend:\n  batch:\n    ",
				"send.sftp.":           "kind: Partner\nsend:\n  sftp:\n    ",
				"as4.services[].":      "kind: Partner\nas4:\n  services:\n    - service: x\n      ",
			},
		} {
			var want []string
			for prefix, text := range mappings {
				for _, key := range keysOf(t, text) {
					want = append(want, prefix+key)
				}
			}
			var got []string
			for key := range documented(t, heading) {
				got = append(got, key)
				// A mapping needs no row of its own, but a list does.
				if i := strings.LastIndex(key, "."); i >= 0 && !strings.HasSuffix(key[:i], "[]") {
					got = append(got, key[:i])
				}
				// The row of as4.connection refers to these keys.
				if name, ok := strings.CutPrefix(key, "as2.send.connection."); ok {
					got = append(got, "as4.connection."+name)
				}
			}
			slices.Sort(want)
			slices.Sort(got)
			got = slices.Compact(got)
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("%s: known - documented +\n%s", heading, diff)
			}
		}
	})
	t.Run("every default is the one there is", func(t *testing.T) {
		rows := documented(t, "Partner")
		for key, want := range defaultsByKey(partners.Defaults()) {
			if got := rows[key]; got != want {
				t.Errorf("%s: the reference says %s, the default is %s", key, got, want)
			}
		}
	})
	t.Run("every example can be applied", func(t *testing.T) {
		blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(readFile(t, reference)), -1)
		if len(blocks) < 6 {
			t.Fatalf("%d examples", len(blocks))
		}
		s, _ := newStore(t)
		apply(t, s, north+partner("small-supplier"))
		for _, b := range blocks {
			if _, err := tryApply(t, s, b[1]); err != nil {
				t.Errorf("%v\n%s", err, b[1])
			}
		}
	})
}

// defaultsByKey gives the defaults as the reference writes them. Keys without
// one, and mappings, are left out.
func defaultsByKey(s partners.PartnerSpec) map[string]string {
	rows := map[string]string{}
	var walk func(prefix string, v reflect.Value)
	walk = func(prefix string, v reflect.Value) {
		for i := range v.NumField() {
			name, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("yaml"), ",")
			key, f := prefix+name, v.Field(i)
			switch {
			case name == "-": // no key of the YAML
			case key == "send":
				walk("send.", reflect.ValueOf(partners.SendDefaults()))
			case key == "send.by":
				rows[key] = "required"
			case strings.HasPrefix(key, "send.") && f.Kind() != reflect.Bool && f.IsZero(): // optional
			case name == "connection", key == "route": // optional
			case f.Kind() == reflect.Struct:
				walk(key+".", f)
			case f.Kind() == reflect.Slice && f.Len() == 0:
				rows[key] = "none"
			case f.Kind() == reflect.Slice:
				rows[key] = "`[" + strings.Join(f.Interface().([]string), ", ") + "]`"
			case key == "id" || key == "organisation":
				rows[key] = "required"
			case key == "legal_hold_reason":
				rows[key] = "none"
			case key == "guides":
				rows[key] = "`{}`"
			case key == "retention.class":
				rows[key] = "`none`"
			case key == "retention.grace":
				rows[key] = "`7d`"
			case key == "retention.originals":
				rows[key] = fmt.Sprintf("`%v`", s.Retention.OriginalsDays())
			case key == "stage":
				rows[key] = "`live`"
			case key == "name":
				rows[key] = "the id"
			default:
				rows[key] = fmt.Sprintf("`%v`", f.Interface())
			}
		}
	}
	walk("", reflect.ValueOf(s))
	// It has two places and one default.
	rows["reuse_after"] = rows["retention.reuse_after"]
	return rows
}

func TestReferenceOfPresetsAndProfiles(t *testing.T) {
	const columns = " | Use | Changed defaults |\n|---|---|---|\n"
	presets, profiles := "| Preset"+columns, "| Profile"+columns
	for _, p := range partners.Presets {
		presets += defaultsRow(p.Name, p.For, partners.Defaults(), partners.DefaultsOf(p.Name))
	}
	none := partners.PartnerSpec{AS4: partners.AS4DefaultsOf(partners.AS4None)}
	for _, p := range partners.AS4Profiles {
		profiles += defaultsRow(p.Name, p.For, none, partners.PartnerSpec{AS4: partners.AS4DefaultsOf(p.Name)})
	}
	manual.Generate(t, reference, *update, map[string]string{"presets": presets, "profiles": profiles})
}

// defaultsRow returns the table row of a preset or profile, with the defaults in which it differs from base.
func defaultsRow(name, use string, base, own partners.PartnerSpec) string {
	before := defaultsByKey(base)
	var changed []string
	for key, value := range defaultsByKey(own) {
		if key != "preset" && key != "as4.profile" && value != before[key] {
			changed = append(changed, "`"+key+": "+strings.Trim(value, "`")+"`")
		}
	}
	slices.Sort(changed)
	return fmt.Sprintf("| `%s` | %s | %s |\n", name, use, strings.Join(changed, ", "))
}
