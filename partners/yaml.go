package partners

import (
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// field pairs a mapping key with the function that reads its value. path identifies the value in error messages.
type field struct {
	key  string
	read func(value ast.Node, path string)
}

// misplaced maps keys that users tend to write one level too high to the section in which they belong.
var misplaced = map[string]string{
	"dedup_window": "retention", "retry_window": "retention", "payloads": "retention",
	"acknowledgements": "retention", "quarantine": "retention", "deliveries": "retention", "originals": "retention",
	"records": "retention", "legal_hold": "retention", "class": "retention", "tokens": "http", "credentials": "http", "invoice": "known_document", "despatch": "known_document",
	"charset": "reading", "default_charset": "reading", "byte_order_mark": "reading", "blank_lines": "reading",
	"padding": "reading", "leading_zeros": "reading", "surrounding_text": "reading", "line_wraps": "reading",
	"structure": "reading", "guide": "reading",
	"roles": "documents", "opt_in": "documents",
	"first_control_number": "send", "expect_acknowledgement": "send", "acknowledge_within": "send", "on_unknown": "send",
	"repeat_within": "send", "in_flight": "send", "batch": "send", "on_rejection": "send", "duplicate_codes": "send",
	"via": "route", "file_name": "route", "content_type": "route", "subject": "route", "headers": "route",
	"profile": "as4", "agreement": "as4", "services": "as4", "unsigned": "as4", "unencrypted": "as4", "signatures": "as4",
}

// mapping reads each entry of n with the matching field, and returns the positions of the keys that it read. Unknown
// and duplicate keys are errors.
func (d *document) mapping(n ast.Node, path string, fields ...field) map[string]*token.Token {
	seen := map[string]*token.Token{}
	if !d.plain(n, path) {
		return seen
	}
	switch n.(type) {
	case *ast.MappingNode, *ast.MappingValueNode:
	default:
		d.fault(n.GetToken(), path, "must be a mapping with the keys %s", keysOf(fields))
		return seen
	}
	for _, e := range entriesOf(n) {
		key, at := strings.ToLower(keyOf(e)), e.Key.GetToken()
		full := join(path, key)
		i := slices.IndexFunc(fields, func(f field) bool { return f.key == key })
		switch {
		case i < 0:
			d.unknown(at, path, key, fields)
		case seen[key] != nil:
			d.fault(at, full, "duplicate key; the first is on line %d", d.before+seen[key].Position.Line)
		default:
			seen[key] = at
			fields[i].read(e.Value, full)
		}
	}
	return seen
}

func (d *document) unknown(at *token.Token, path, key string, fields []field) {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.key
	}
	home, known := misplaced[key]
	switch near := nearest(key, names); {
	case known && home != path && slices.Contains(names, home):
		d.fault(at, join(path, key), "unknown key at this level; it belongs under %s. Valid keys here are %s", home, keysOf(fields))
	case near != "":
		d.fault(at, join(path, key), "unknown key; did you mean %s? Valid keys are %s", near, keysOf(fields))
	default:
		d.fault(at, join(path, key), "unknown key; valid keys are %s", keysOf(fields))
	}
}

// sequence calls each for every item of the list n. most is the maximum number of items.
func (d *document) sequence(n ast.Node, path string, most int, each func(item ast.Node, path string)) {
	if !d.plain(n, path) {
		return
	}
	s, ok := n.(*ast.SequenceNode)
	if !ok {
		d.fault(n.GetToken(), path, "must be a list: write [a, b], or one `- item` per line")
		return
	}
	if len(s.Values) > most {
		d.fault(n.GetToken(), path, "has %d items; the limit is %d", len(s.Values), most)
		return
	}
	for i, item := range s.Values {
		each(item, path+"["+strconv.Itoa(i+1)+"]")
	}
}

// scalar returns a single value as it was written, so that an identifier such as 0123456789012 keeps its leading zero
// even without quotes.
func (d *document) scalar(n ast.Node, path string) (string, bool) {
	if !d.plain(n, path) {
		return "", false
	}
	switch x := n.(type) {
	case *ast.StringNode:
		return x.Value, true
	case *ast.LiteralNode:
		return strings.TrimSuffix(x.Value.Value, "\n"), true
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.InfinityNode, *ast.NanNode:
		return n.GetToken().Value, true
	}
	d.fault(n.GetToken(), path, "must be a single value, not a list or mapping")
	return "", false
}

// plain reports whether n is a literal value. It records an error for a missing or null value, and for an anchor, alias
// or tag.
func (d *document) plain(n ast.Node, path string) bool {
	switch n.(type) {
	case nil:
		d.fault(nil, path, "has no value; omit the key to use the default")
	case *ast.NullNode:
		d.fault(n.GetToken(), path, "has no value; omit the key to use the default")
	case *ast.AnchorNode, *ast.AliasNode, *ast.TagNode:
		d.fault(n.GetToken(), path, "anchors, aliases and tags are not supported; write the value in full")
	default:
		return true
	}
	return false
}

func entriesOf(n ast.Node) []*ast.MappingValueNode {
	switch x := n.(type) {
	case *ast.MappingNode:
		return x.Values
	case *ast.MappingValueNode:
		return []*ast.MappingValueNode{x}
	}
	return nil
}

// keyOf returns the text of an entry's key. Merge keys and complex keys match no field, so they are reported as unknown.
func keyOf(e *ast.MappingValueNode) string { return e.Key.GetToken().Value }

// isKey reports whether the key of e is name, in any letter case.
func isKey(e *ast.MappingValueNode, name string) bool { return strings.EqualFold(keyOf(e), name) }

func keysOf(fields []field) string {
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.key
	}
	return strings.Join(names, ", ")
}

func join(path, key string) string {
	if path == "" {
		return key
	}
	return path + "." + key
}
