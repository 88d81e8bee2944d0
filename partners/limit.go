package partners

import (
	"fmt"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// limitKey is the retention setting that limits all other periods.
const limitKey = "at_most"

// shortestLimit covers the fixed periods that all partners share, such as that of the event delivery log.
const shortestLimit Days = 30

// limit reads retention.at_most.
func (d *document) limit(into *Days) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.days(into, true)(n, path)
		if *into > 0 && *into < shortestLimit {
			d.fault(n.GetToken(), path, "must be at least %s, because delivery logs are kept that long: "+
				"to delete content sooner, also shorten payloads, originals and documents", shortestLimit)
		}
	}
}

// Limited returns r with every period cut to AtMost, if that is set.
func (r RetentionSpec) Limited() RetentionSpec {
	if r.AtMost == 0 {
		return r
	}
	r.Originals = r.OriginalsDays()
	for _, key := range classWindows {
		if period := r.window(key); key != "grace" && (*period == 0 || *period > r.AtMost) {
			*period = r.AtMost
		}
	}
	return r
}

// limitConflict explains why r's limit breaks the class's own limit or one of its minimums, or returns "".
func (c RetentionClass) limitConflict(r RetentionSpec, name string) string {
	if most := c.Windows[limitKey]; most > 0 && (r.AtMost == 0 || r.AtMost > most) {
		return fmt.Sprintf("is %s, but %s allows at most %s: remove it, or set it to %[3]s or less", r.AtMost, name, most)
	}
	if r.AtMost == 0 {
		return ""
	}
	for _, key := range classWindows {
		if least, ok := c.AtLeast[key]; ok && key != "grace" && (least == 0 || r.AtMost < least) {
			return fmt.Sprintf("is %s, which is below at_least.%s of %s (%s): raise the limit or lower the minimum", r.AtMost, key, name, least)
		}
	}
	return ""
}

// LimitWarning says what AtMost gives up, or returns "" if it is not set.
func (r RetentionSpec) LimitWarning() string {
	if r.AtMost == 0 {
		return ""
	}
	text := fmt.Sprintf("with retention.at_most, a document that is sent again after %d days is not recognised as a duplicate "+
		"and may get its former event ID, so consumers must forget IDs by then", r.AtMost)
	text += "; audit entries are deleted then, except those of going live and of a legal hold on the partner"
	if r.AtMost < defaultOriginals {
		text += "; original invoices are deleted then, even if the law requires you to keep them"
	}
	return text
}

// limitWarning returns the warning for a change that sets a partner's limit, or "".
func (f FieldChange) limitWarning() string {
	var r RetentionSpec
	if f.Key != "retention."+limitKey || r.AtMost.UnmarshalText([]byte(strings.Trim(f.After, `"`))) != nil {
		return ""
	}
	return r.LimitWarning()
}
