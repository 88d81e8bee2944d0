package formats

import (
	"encoding/json"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/guide"
)

// maxNestedSegments bounds the messages that are nested, because a document's detail is always read whole.
const maxNestedSegments = 20_000

// nester returns the function for codec.Format.Nest, or nil if there are no tables.
func nester(tables *structure.Tables) func(*edi.Interchange, int, *edi.Body, codec.Reading, *model.Document) error {
	if tables == nil {
		return nil
	}
	return func(ic *edi.Interchange, i int, b *edi.Body, o codec.Reading, d *model.Document) error {
		if b.Len() > maxNestedSegments {
			return nil
		}
		own, name := guide.For(o.Guides, ic.Messages[i].Type.Type).Tables()
		if own == nil {
			own, name = tables, o.Guide
		}
		places := own.Outline(ic, i, b, name)
		if places == nil {
			return nil
		}
		var segments []json.RawMessage
		if err := json.Unmarshal(d.Segments, &segments); err != nil {
			return err
		}
		d.Detail.Tree = &model.Group{}
		for at, place := range places {
			g, tag := groupAt(d.Detail.Tree, place), b.Segments[at].Tag()
			if g.Segments == nil {
				g.Segments = map[string][]json.RawMessage{}
			}
			g.Segments[tag] = append(g.Segments[tag], segments[at])
		}
		return nil
	}
}

// groupAt returns the occurrence of a group to which the next segment belongs: a new one if the segment opens it, and
// otherwise the latest.
func groupAt(g *model.Group, place structure.Place) *model.Group {
	for depth, name := range place.Groups {
		if g.Groups == nil {
			g.Groups = map[string][]model.Group{}
		}
		if len(g.Groups[name]) == 0 || place.Opens && depth == len(place.Groups)-1 {
			g.Groups[name] = append(g.Groups[name], model.Group{})
		}
		g = &g.Groups[name][len(g.Groups[name])-1]
	}
	return g
}
