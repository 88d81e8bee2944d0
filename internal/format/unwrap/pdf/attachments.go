package pdf

import (
	"errors"
	"fmt"
	"strings"

	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/model"
	"github.com/pdfcpu/pdfcpu/pkg/pdfcpu/types"
)

// attachment is an embedded file.
type attachment struct {
	name   string
	stream *types.StreamDict
}

// attachments lists the files in the catalog's EmbeddedFiles name tree (ISO 32000-1 §7.7.4), its associated files
// (ISO 32000-2 §14.13) and the annotations of its pages, each once. An entry that cannot be read is an error, because it might
// be an invoice.
func attachments(table *model.XRefTable) ([]attachment, error) {
	catalog, err := table.Catalog()
	if err != nil {
		return nil, err
	}
	if catalog == nil {
		return nil, errors.New("no document catalog")
	}
	w := &walker{table: table, seen: map[int]bool{}}
	names, err := entry[types.Dict](w, catalog["Names"])
	if err == nil {
		err = w.node(names["EmbeddedFiles"], 1)
	}
	if err == nil {
		err = w.associated(catalog["AF"])
	}
	if err == nil {
		err = w.pages(catalog["Pages"])
	}
	return w.files, err
}

// walker collects attachments.
type walker struct {
	table *model.XRefTable
	seen  map[int]bool // by object number
	nodes int
	files []attachment
}

// visited reports whether o refers to an object that was passed to visited before.
func (w *walker) visited(o types.Object) bool {
	ref, ok := o.(types.IndirectRef)
	if !ok {
		return false
	}
	seen := w.seen[ref.ObjectNumber.Value()]
	w.seen[ref.ObjectNumber.Value()] = true
	return seen
}

// resolve follows a reference. A reference to an object that was deleted or never existed is null (ISO 32000-1 §7.3.10).
// pdfcpu also returns null for an object that it could not parse, which resolve reports instead.
func (w *walker) resolve(o types.Object) (types.Object, error) {
	value, err := w.table.Dereference(o)
	if ref, ok := o.(types.IndirectRef); ok && value == nil && err == nil {
		if e := w.table.Table[ref.ObjectNumber.Value()]; e != nil && !e.Free {
			return nil, fmt.Errorf("object %d of the attachment list cannot be read", ref.ObjectNumber.Value())
		}
	}
	return value, err
}

// entry resolves o to a dictionary or an array, which is nil if o is null.
func entry[T types.Dict | types.Array](w *walker, o types.Object) (T, error) {
	value, err := w.resolve(o)
	typed, ok := any(value).(T)
	if !ok && value != nil {
		return nil, errors.New("an object of the attachment list has the wrong type")
	}
	return typed, err
}

// node walks a node of the name tree (ISO 32000-1 §7.9.6).
func (w *walker) node(o types.Object, depth int) error {
	if o == nil || w.visited(o) {
		return nil
	}
	if w.nodes++; depth > maxTreeDepth || w.nodes > maxTreeNodes {
		return exceeds("the attachment list of the PDF has more than %d levels or %d nodes", maxTreeDepth, maxTreeNodes)
	}
	node, err := entry[types.Dict](w, o)
	if err != nil {
		return err
	}
	pairs, err := entry[types.Array](w, node["Names"])
	if err != nil {
		return err
	}
	for i := 1; i < len(pairs); i += 2 {
		if err := w.file(pairs[i]); err != nil {
			return err
		}
	}
	kids, err := entry[types.Array](w, node["Kids"])
	if err != nil {
		return err
	}
	for _, kid := range kids {
		if err := w.node(kid, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// associated walks the AF entry.
func (w *walker) associated(o types.Object) error {
	value, err := w.resolve(o)
	if err != nil {
		return err
	}
	list, ok := value.(types.Array)
	if !ok { // QUIRK: a single file without the array
		return w.file(o)
	}
	for _, spec := range list {
		if err := w.file(spec); err != nil {
			return err
		}
	}
	return nil
}

// pages walks the page tree. It skips damaged parts, because the invoice does not depend on the pages.
func (w *walker) pages(root types.Object) error {
	for queue := []types.Object{root}; len(queue) > 0; queue = queue[1:] {
		if w.visited(queue[0]) {
			continue
		}
		node, _ := entry[types.Dict](w, queue[0]) // nil if it is damaged
		queue = append(queue, w.unvisited(node["Kids"])...)
		for _, o := range w.unvisited(node["Annots"]) {
			annotation, _ := entry[types.Dict](w, o)
			if annotation["Subtype"] != types.Name("FileAttachment") { // ISO 32000-1 §12.5.6.15
				continue
			}
			if err := w.file(annotation["FS"]); err != nil {
				return err
			}
		}
	}
	return nil
}

// unvisited resolves o to an array, which is nil if o is damaged or has been visited.
func (w *walker) unvisited(o types.Object) types.Array {
	if w.visited(o) {
		return nil
	}
	list, _ := entry[types.Array](w, o) // nil after an error
	return list
}

// file adds the streams of a file specification (ISO 32000-1 §7.11.3). A reference to an external file has none.
func (w *walker) file(o types.Object) error {
	if w.visited(o) {
		return nil
	}
	value, err := w.resolve(o)
	spec, ok := value.(types.Dict)
	if !ok {
		return err
	}
	streams, err := entry[types.Dict](w, spec["EF"])
	if err != nil {
		return err
	}
	for _, key := range [...]string{"UF", "F"} {
		if streams[key] == nil || w.visited(streams[key]) {
			continue
		}
		stream, _, err := w.table.DereferenceStreamDict(streams[key])
		if err != nil {
			return err
		}
		if stream == nil {
			return fmt.Errorf("the content of attachment %s is missing", w.name(spec))
		}
		if len(w.files) == maxAttachments {
			return exceeds("the PDF has more than %d attachments", maxAttachments)
		}
		w.files = append(w.files, attachment{w.name(spec), stream})
	}
	return nil
}

// name returns the name of a file without its directory, or "" if it has none.
func (w *walker) name(spec types.Dict) string {
	for _, key := range [...]string{"UF", "F"} {
		if name, err := w.table.DereferenceText(spec[key]); err == nil && name != "" { // the name is only informative
			return fmt.Sprintf("%.100s", strings.ToValidUTF8(name[strings.LastIndexAny(name, `/\`)+1:], "?"))
		}
	}
	return ""
}
