package cli

import (
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/server"
)

func (d *doctor) inTheClear(f server.ListenConfig) {
	for _, c := range f.Unencrypted() {
		d.ill("plain HTTP", c.Remedy, "%s %s: what is sent there, tokens too, can be read on the way", c.Flag, c.Address)
	}
}

// exposedSecrets says which files that secrets are read from may be read or
// changed by others than their owner.
//
// QUIRK: Docker and Kubernetes mount secrets with modes of their own, 0444 and
// 0644 if nothing else is said, so it is told and not refused.
func (a *app) exposedSecrets() (told []string) {
	if runtime.GOOS == "windows" || a.known == nil || a.parsed == nil {
		return nil // modes say nothing there
	}
	seen := map[string]bool{}
	known := settingsOf(a.parsed.Model)
	for _, key := range slices.Sorted(maps.Keys(known)) {
		f := known[key]
		if !f.Tag.Has("secret") {
			continue
		}
		_, origin, err := a.known.find(f)
		if err != nil {
			continue // it is told where the setting is read
		}
		file := origin
		if _, name, ok := strings.Cut(origin, "_FILE, "); ok {
			file = name
		} else if origin != a.known.file || a.known.keys == nil {
			continue
		}
		st, err := os.Stat(file)
		if err != nil || st.Mode().Perm()&0o077 == 0 || seen[file] {
			continue
		}
		seen[file] = true
		told = append(told, fmt.Sprintf("%s has mode %04o and holds %s: chmod 600 %s", file, st.Mode().Perm(), key, file))
	}
	return told
}

func (d *doctor) secrets() {
	for _, e := range d.exposedSecrets() {
		what, do, _ := strings.Cut(e, ": ")
		d.ill("secrets", do, "%s", what)
	}
}
