// Package filetimes carries the times of a file in a drop folder from the watcher to the gateway, in HTTP header fields. They can
// only cause the file to be refused as a test from a testing stage, so any sender may set them.
package filetimes

import "time"

const (
	queuedHeader   = "Edigw-Queued"
	modifiedHeader = "Edigw-Modified"
)

// Times says when a file was put in its folder, and when it was last written. A time is zero if it is unknown.
type Times struct{ Queued, Modified time.Time }

// Headers returns the names and values of the header fields for the times that are known.
func (t Times) Headers() (pairs []string) {
	if !t.Queued.IsZero() {
		pairs = append(pairs, queuedHeader, t.Queued.UTC().Format(time.RFC3339Nano))
	}
	if !t.Modified.IsZero() {
		pairs = append(pairs, modifiedHeader, t.Modified.UTC().Format(time.RFC3339Nano))
	}
	return pairs
}

// Of returns the times in a request's header. It ignores a field that is not an RFC 3339 time.
func Of(header map[string][]string) Times {
	parse := func(name string) (t time.Time) {
		if values := header[name]; len(values) > 0 {
			t, _ = time.Parse(time.RFC3339Nano, values[0]) // zero after an error
		}
		return t
	}
	return Times{parse(queuedHeader), parse(modifiedHeader)}
}
