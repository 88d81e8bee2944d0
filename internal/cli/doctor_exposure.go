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

func (d *doctor) unencrypted(f server.ListenConfig) {
	for _, c := range f.Unencrypted() {
		d.fail("plain HTTP", c.Remedy, "%s %s: traffic, including tokens, is not encrypted", c.Flag, c.Address)
	}
}

// exposedSecrets describes each file that holds a secret and is accessible to other users or writable by its group.
// The group may read it: that is how Kubernetes (fsGroup) and systemd credentials give a service its secrets.
//
// This is a warning rather than an error, because Docker and Kubernetes mount secrets with mode 0444 and 0644 by
// default.
func (a *app) exposedSecrets() (problems []string) {
	if runtime.GOOS == "windows" || a.known == nil || a.parsed == nil {
		return nil // Windows has no permission bits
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
			continue // reported when the setting is read
		}
		file := origin
		if _, name, ok := strings.Cut(origin, "_FILE, "); ok {
			file = name
		} else if origin != a.known.file || a.known.keys == nil {
			continue
		}
		st, err := os.Stat(file)
		if err != nil || st.Mode().Perm()&0o037 == 0 || seen[file] {
			continue
		}
		seen[file] = true
		problems = append(problems, fmt.Sprintf("%s has mode %04o and contains the secret %s; to restrict access, run chmod g-wx,o-rwx %s", file, st.Mode().Perm(), key, file))
	}
	return problems
}

func (d *doctor) secrets() {
	for _, e := range d.exposedSecrets() {
		what, do, _ := strings.Cut(e, ": ")
		d.fail("secrets", do, "%s", what)
	}
}
