package structure

import (
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/edigw/edigw/edi"
)

// Tables is an immutable set of compiled directories. It is safe for concurrent use.
type Tables struct {
	sources     []source              // first those that win
	directories map[string]*directory // by syntax and name: "edifact D 96A"
}

//go:embed tables/*.txt
var builtIn embed.FS

// BuiltIn returns the embedded tables: INVOIC and DESADV of D.96A, D.01B and D.14B; CONTRL 2:2, D:3 and 4:1; 810, 856
// and 997 of 004010 and 005010; and 999 of 005010.
func BuiltIn() (*Tables, error) {
	t := new(Tables)
	names, err := fs.Glob(builtIn, "tables/*.txt")
	if err != nil {
		return nil, fmt.Errorf("built-in tables: %w", err)
	}
	for _, name := range names {
		f, err := builtIn.Open(name)
		if err == nil {
			t, err = t.With(name, f)
			err = errors.Join(err, f.Close())
		}
		if err != nil {
			return nil, fmt.Errorf("built-in tables: %w", err)
		}
	}
	return t, nil
}

// With returns a copy of t extended by the table read from r. The new table's messages, segments, composites and
// elements replace those of the same name in the same directory. The parameter file is the name used for the table in
// error messages. Any error is a *FormatError or wraps an error from r.
func (t *Tables) With(file string, r io.Reader) (*Tables, error) {
	d, err := parse(file, r)
	if err != nil {
		return nil, err
	}
	next := &Tables{sources: slices.Concat([]source{{file, d}}, t.sources), directories: maps.Clone(t.directories)}
	if next.directories == nil {
		next.directories = map[string]*directory{}
	}
	// Directories of an association take what they do not describe from their
	// base, so a change there is a change here.
	for i := range next.sources {
		s := &next.sources[i]
		if s.syntax != d.syntax || !within(s.name, d.name) {
			continue
		}
		key := s.syntax + " " + s.name
		next.directories[key], err = compile(s.name, s.syntax, next.of(s.syntax, s.name))
		if err != nil {
			return nil, err
		}
	}
	return next, nil
}

// within reports whether directory name is base or an association's within it.
func within(name, base string) bool { return name == base || strings.HasPrefix(name, base+" ") }

// of gives the sources of a directory: its own, then those of its bases.
func (t *Tables) of(syntax, name string) (list []source) {
	for {
		for _, s := range t.sources {
			if s.syntax == syntax && s.name == name {
				list = append(list, s)
			}
		}
		cut := strings.LastIndexByte(name, ' ')
		if cut < 0 {
			return list
		}
		name = name[:cut]
	}
}

// message finds what may stand in a message of type t: that of its association
// (EAN008, VICS) where there is one, or of guide in its place, else that of its
// directory; nil if there is no table.
func (t *Tables) message(syntax string, m *edi.MessageType, guide string) *message {
	name := strings.TrimLeft(m.Version+" "+m.Release, " ") // X12 has a release alone
	association := m.AssociationCode
	if guide != "" {
		association = guide
	}
	if association != "" {
		if d := t.directories[syntax+" "+name+" "+association]; d != nil && d.messages[m.Type] != nil {
			return d.messages[m.Type]
		}
	}
	if d := t.directories[syntax+" "+name]; d != nil {
		return d.messages[m.Type]
	}
	return nil
}

// Check validates b, the body of message i of ic, and returns at most MaxFindings findings of the given severity,
// ordered by their position in the message. If guide is not empty, it overrides the message's association code. If
// there is no table for the message type, Check returns no findings.
func (t *Tables) Check(ic *edi.Interchange, i int, b *edi.Body, severity edi.Severity, guide string) []*edi.Error {
	return t.message(ic.Syntax, ic.Messages[i].Type, guide).check(ic, b, severity)
}

// check is Check for a message of this type.
func (m *message) check(ic *edi.Interchange, b *edi.Body, severity edi.Severity) []*edi.Error {
	if m == nil || b.Len() < 2 {
		return nil
	}
	c := checks.Get().(*check)
	defer checks.Put(c)
	c.m, c.severity, c.body = m, severity, b
	return c.run(m.content(ic, b))
}

// Checker returns a function that calls Check with the settings in o. Assign it to the Check field of an EDIFACT or X12
// Reader. It returns nil if validation is off.
func (t *Tables) Checker(o edi.Tolerance) func(*edi.Interchange, int, *edi.Body) []*edi.Error {
	if t == nil || o.Structure == edi.StructureIgnored {
		return nil
	}
	severity := edi.SeverityWarning
	if o.Structure == edi.StructureRefused {
		severity = edi.SeverityError
	}
	type looked struct { // what was looked up last: messages come by kinds
		of    *edi.MessageType
		table *message
	}
	var last atomic.Pointer[looked]
	return func(ic *edi.Interchange, i int, b *edi.Body) []*edi.Error {
		m := ic.Messages[i].Type
		l := last.Load()
		if l == nil || l.of != m {
			l = &looked{m, t.message(ic.Syntax, m, o.Guide)}
			last.Store(l)
		}
		// Whoever wants departures refused must know where none can be seen.
		if severity == edi.SeverityError && l.table == nil {
			return []*edi.Error{{Code: "structure-unknown", Severity: edi.SeverityNote, Location: b.Segments[0].Location(0, 0),
				Text: fmt.Sprintf("there is no structure table for %s, so the structure of the message was not validated", strings.Join(strings.Fields(m.Type+" "+m.Version+" "+m.Release), " "))}}
		}
		return l.table.check(ic, b, severity)
	}
}
