package segments

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

// maxrangeBatches bounds the batch numbers that are listed for the ranges of one message.
const maxrangeBatches = 1000

// batchRange lists the numbers between the ends of a range (C208) as references, so that a recall finds them. They do not
// become batches of a line, because some senders put two unrelated numbers there. The caller stores the ends.
func (m *reader) batchRange(from, to string, at edi.Location) {
	if to == "" || to == from {
		return
	}
	prefix, first, last, ok := countingRange(from, to)
	if !ok {
		m.Note("value-unmapped", at, "the batch range %q to %q cannot be enumerated, so a search finds only these two numbers",
			model.Shorten(from), model.Shorten(to))
		return
	}
	if last-first-1 > uint64(maxrangeBatches-m.rangeBatches) {
		m.Warn("value-unmapped", at, "the batch range %q to %q exceeds the limit of %d numbers per message, so a search "+
			"finds only its first and last number", model.Shorten(from), model.Shorten(to), maxrangeBatches)
		return
	}
	for n := first + 1; n < last; n++ {
		m.AddFound(model.Reference{Role: mapping.RoleBatch, Qualifier: "range", Number: fmt.Sprintf("%s%0*d", prefix, len(from)-len(prefix), n)})
		m.rangeBatches++
	}
}

// countingRange splits two values that differ only in an ascending number at their end.
func countingRange(from, to string) (prefix string, first, last uint64, ok bool) {
	prefix = strings.TrimRight(from, "0123456789")
	if len(to) > model.MaxIndexed || prefix != strings.TrimRight(to, "0123456789") {
		return "", 0, 0, false
	}
	first, err := strconv.ParseUint(from[len(prefix):], 10, 64)
	last, err2 := strconv.ParseUint(to[len(prefix):], 10, 64)
	return prefix, first, last, err == nil && err2 == nil && first < last
}
