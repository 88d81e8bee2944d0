package receiptlog

import (
	"bytes"
	"context"
	"slices"
	"time"
)

// Count returns the number of lines in dir that concern a partner, the time of the oldest, and the earliest time at which
// a file with such a line was last written.
func Count(ctx context.Context, dir, partner string) (lines int64, oldest, written time.Time, err error) {
	files, err := list(dir)
	if err != nil {
		return 0, oldest, written, err
	}
	// A partner ID has no character that JSON escapes. The second form is a change of the partner's settings.
	names := [][]byte{[]byte(`"partner":"` + partner + `"`), []byte(`"kind":"Partner","id":"` + partner + `"`)}
	for _, f := range files {
		before := lines
		if err := eachLine(f, func(line []byte) error {
			if !slices.ContainsFunc(names, func(name []byte) bool { return bytes.Contains(line, name) }) {
				return ctx.Err()
			}
			lines++
			if m := timeMember.FindSubmatch(line); m != nil {
				if at, err := time.Parse(time.RFC3339, string(m[1])); err == nil && (oldest.IsZero() || at.Before(oldest)) {
					oldest = at
				}
			}
			return ctx.Err()
		}); err != nil {
			return 0, oldest, written, err
		}
		if lines > before && (written.IsZero() || f.changed.Before(written)) {
			written = f.changed
		}
	}
	return lines, oldest, written, nil
}
