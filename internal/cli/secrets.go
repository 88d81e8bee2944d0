package cli

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/cli/doctor"
)

// exposedSecrets returns each file that holds a secret and is accessible to other users or writable by its group.
// The group may read it: that is how Kubernetes (fsGroup) and systemd credentials give a service its secrets.
//
// This is a warning rather than an error, because Kubernetes mounts secrets with mode 0644 by default.
func (a *app) exposedSecrets() (problems []doctor.ExposedSecret) {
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
		if err != nil || st.Mode().Perm()&0o037 == 0 || seen[file] || a.isContainerSecret(file, st.Mode()) {
			continue
		}
		seen[file] = true
		problems = append(problems, doctor.ExposedSecret{File: file, Mode: st.Mode().Perm(), Setting: key})
	}
	return problems
}

// isContainerSecret reports whether a file is a secret that Podman or Docker has mounted. Its mode is 0444, which the
// container cannot change, and only the container sees it.
func (a *app) isContainerSecret(file string, mode fs.FileMode) bool {
	inContainer := exists(a.root+"/run/.containerenv") || exists(a.root+"/.dockerenv")
	return inContainer && filepath.Dir(file) == a.root+"/run/secrets" && mode.Perm()&0o022 == 0
}
