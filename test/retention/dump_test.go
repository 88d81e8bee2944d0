//go:build integration

package retention_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// dump holds the rows of every table. The rows of a partition are listed under its table.
type dump map[string][]object

// tables lists the tables without their partitions.
func (in *installation) tables() []string {
	in.t.Helper()
	return in.query(`
		select c.oid::regclass::text from pg_class c join pg_namespace n on n.oid = c.relnamespace
		where c.relkind in ('r', 'p', 'm') and not c.relispartition and n.nspname not in ('information_schema', 'clock')
			and n.nspname !~ '^pg_'`)
}

func (in *installation) dump() dump {
	in.t.Helper()
	all := dump{}
	for _, table := range in.tables() {
		all[table] = nil
		for _, text := range in.query(`select to_jsonb(t.*)::text from ` + table + ` t`) {
			var row object
			decoder := json.NewDecoder(strings.NewReader(text))
			decoder.UseNumber()
			check(in.t, decoder.Decode(&row))
			all[table] = append(all[table], row)
		}
	}
	return all
}

// rowsOf returns the number of a partner's rows in a table.
func (d dump) rowsOf(table, partner string) (n int) {
	for _, row := range d[table] {
		if row["partner_id"] == partner || row["partner"] == partner {
			n++
		}
	}
	return n
}

// leaves calls visit for the keys and scalars of a JSON value.
func leaves(value any, visit func(string)) {
	switch value := value.(type) {
	case object:
		for key, member := range value {
			visit(key)
			leaves(member, visit)
		}
	case []any:
		for _, element := range value {
			leaves(element, visit)
		}
	case string:
		visit(value)
	case json.Number:
		visit(value.String())
	}
}

// sightings lists the markers in each place: a table and column such as "document.number", or the name of a directory.
type sightings map[string]map[*marker]bool

func (s sightings) search(m *markers, place string, data []byte) {
	m.find(data, func(found *marker) {
		if s[place] == nil {
			s[place] = map[*marker]bool{}
		}
		s[place][found] = true
	})
}

func (s sightings) searchDump(m *markers, d dump) {
	for table, rows := range d {
		for _, row := range rows {
			for column, value := range row {
				place := table + "." + column
				leaves(value, func(text string) { s.search(m, place, []byte(text)) })
			}
		}
	}
}

// searchFiles searches the names and contents of the files below dir.
func (s sightings) searchFiles(m *markers, place, dir string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		s.search(m, place, []byte(path))
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		s.search(m, place, content)
		return err
	})
}

// of describes a partner's markers in each place that has any.
func (s sightings) of(partner string) map[string]string {
	places := map[string]string{}
	for place, found := range s {
		fields := map[string]int{}
		for m := range found {
			if m.partner == partner {
				fields[m.field]++
			}
		}
		if len(fields) > 0 {
			places[place] = strings.TrimPrefix(fmt.Sprint(fields), "map")
		}
	}
	return places
}

func (s sightings) contain(m *marker) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s)), func(found map[*marker]bool) bool { return found[m] })
}

func tableOf(place string) string {
	table, _, _ := strings.Cut(place, ".")
	return table
}
