package peers

import (
	"maps"
	"slices"
	"strings"
)

// Choice selects test combinations by name. The zero value selects all combinations.
type Choice struct{ run map[string]bool }

// Chosen returns a Choice that selects the given names, which are listed one per line.
func Chosen(lines string) Choice {
	c := Choice{map[string]bool{}}
	for line := range strings.Lines(strings.TrimSpace(lines)) {
		c.run[strings.TrimSpace(line)] = false
	}
	return c
}

// Wants reports whether a combination is selected, and marks it as run.
func (c Choice) Wants(name string) bool {
	if c.run == nil {
		return true
	}
	if _, is := c.run[name]; !is {
		return false
	}
	c.run[name] = true
	return true
}

// Missing returns the selected names that were never passed to Wants. Such a name is usually misspelt or out of date.
func (c Choice) Missing() []string {
	var names []string
	for _, name := range slices.Sorted(maps.Keys(c.run)) {
		if !c.run[name] {
			names = append(names, name)
		}
	}
	return names
}
