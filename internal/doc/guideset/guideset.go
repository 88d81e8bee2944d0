// Package guideset carries the text of a partner's guides from its configuration to internal/format/guide, which
// compiles them. The packages in between therefore depend on neither the parser nor the CEL interpreter.
package guideset

import (
	"maps"
	"reflect"
	"sync"

	"github.com/edigw/edigw/internal/doc/roles"
)

// MaxSize is the size of the largest guide, in bytes.
const MaxSize = 64 << 10

// Set holds the guides of one revision of a partner. It is safe for concurrent use. A nil Set has no guides.
type Set struct {
	// The partner's mapping settings, which a guide overrides.
	Profile string
	Roles   roles.Settings

	texts    map[string]string
	compiled map[string]*memo
}

type memo struct {
	once  sync.Once
	value any
}

// New returns the set of the given texts, by message type, or nil if there are none.
func New(texts map[string]string, profile string, settings roles.Settings) *Set {
	if len(texts) == 0 {
		return nil
	}
	s := &Set{Profile: profile, Roles: settings, texts: texts, compiled: map[string]*memo{}}
	for messageType := range texts {
		s.compiled[messageType] = &memo{}
	}
	return s
}

// Has reports whether there is a guide for a message type.
func (s *Set) Has(messageType string) bool { return s != nil && s.compiled[messageType] != nil }

// Compiled returns the result of compile for the guide of a message type, which must exist. It calls compile only once.
func (s *Set) Compiled(messageType string, compile func(text string) any) any {
	m := s.compiled[messageType]
	m.once.Do(func() { m.value = compile(s.texts[messageType]) })
	return m.value
}

// Equal reports whether two sets have the same guides and settings.
func (s *Set) Equal(o *Set) bool {
	if s == nil || o == nil {
		return s == o
	}
	return s.Profile == o.Profile && maps.Equal(s.texts, o.texts) && reflect.DeepEqual(s.Roles, o.Roles)
}

// Fault is a mistake in a guide.
type Fault struct {
	Line, Column int    // from 1
	Key          string // such as rules[2].assert; may be empty
	Text         string
}

// Origin is the file of a guide, with the number of lines and columns that precede its text there.
type Origin struct {
	File         string
	Line, Column int
}

// Origins locates a partner's guides, by message type.
type Origins map[string]Origin

// Of returns the origin of a guide, if that is known. The receiver may be nil.
func (o *Origins) Of(messageType string) (origin Origin, known bool) {
	if o != nil {
		origin, known = (*o)[messageType]
	}
	return origin, known
}

// Checker returns the mistakes in the guide for a message type.
type Checker func(messageType, text string) []Fault
