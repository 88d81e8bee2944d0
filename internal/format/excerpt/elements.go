package excerpt

import (
	"regexp"

	"github.com/edigw/edigw/edi/msgtype"
)

// elements writes an excerpt of an XML file that has several bodies. It omits a signature after the last body, which
// would no longer be valid.
func (x *writer) elements(messages []int) {
	all := x.ic.Messages
	typ := msgtype.Lookup(all[0].Type.Type)
	if typ == nil || typ.XML == nil || typ.XML.Body == "" {
		x.unfit("its type has only one message")
		return
	}
	// The range of the last message extends to the end of the file.
	_, bodyEnd := x.lastEndTag(typ.XML.Body)
	rootEnd, _ := x.lastEndTag(typ.XML.Root)
	x.copy(x.ic.Offset, all[0].Offset)
	for _, i := range messages {
		x.copy(all[i].Offset, min(all[i].Offset+all[i].Length, bodyEnd))
	}
	x.copy(rootEnd, x.end())
}

// lastEndTag returns the range of the last end tag with the given local name.
func (x *writer) lastEndTag(name string) (from, to int64) {
	start := max(x.ic.Offset, x.end()-piece)
	tags := regexp.MustCompile(`</([^\s:<>]+:)?`+regexp.QuoteMeta(name)+`\s*>`).FindAllIndex(x.read(start, x.end()), -1)
	if len(tags) == 0 {
		x.unfit("the end tag of " + name + " was not found")
		return 0, 0
	}
	last := tags[len(tags)-1]
	return start + int64(last[0]), start + int64(last[1])
}
