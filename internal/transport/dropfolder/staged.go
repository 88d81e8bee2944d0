package dropfolder

import (
	"fmt"
	"math/rand/v2"
	"regexp"
)

// stagedSuffix ends the name of a file that was renamed so that a new upload cannot overwrite it.
var stagedSuffix = regexp.MustCompile(`\.edigw-[0-9a-f]{8}$`)

// StagedName returns a new name for a file, which no upload will reuse. Such a file needs no ready marker.
func StagedName(name string) string {
	return WithSuffix(name, fmt.Sprintf(".edigw-%08x", rand.Uint32()))
}

// IsStaged reports whether name is a result of StagedName.
func IsStaged(name string) bool { return stagedSuffix.MatchString(name) }

// UploadedName returns the name that a file had before it was staged.
func UploadedName(name string) string { return stagedSuffix.ReplaceAllString(name, "") }
