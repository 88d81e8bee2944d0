// Package readers lists the formats that are mapped to documents, and selects the reader for a message.
package readers

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/cii"
	"github.com/edigw/edigw/internal/format/fatturapa"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/segments"
	"github.com/edigw/edigw/internal/format/ubl"
)

// Formats has one entry for each format package: its readers by message type. Each type needs an entry in
// [msgtype.Types].
var Formats = []map[string]mapping.Reader{
	segments.Readers,
	ubl.Readers,
	cii.Readers,
	fatturapa.Readers,
}

// of returns the reader of a message type, or nil.
func of(messageType string) mapping.Reader {
	for _, readers := range Formats {
		if read := readers[messageType]; read != nil {
			return read
		}
	}
	return nil
}

// Handlers returns a handler for each message type that has a reader, in the order of [msgtype.Types].
func Handlers() (list []mapping.Handler) {
	listed := map[string]bool{} // a type has an entry for each of its versions
	for _, t := range msgtype.Types {
		if read := of(t.Name); read != nil && !listed[t.Name] {
			listed[t.Name] = true
			list = append(list, mapping.Handler{Type: t.Name, Class: t.Class, OptIn: msgtype.ClassOf(t.Class).OptIn, Map: read})
		}
	}
	return list
}

// Map maps message i of ic with the reader of its type, or else as a generic document. It is a [mapping.Reader].
func Map(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	if t := ic.Messages[i].Type; t != nil {
		if read := of(t.Type); read != nil {
			return read(ic, i, b, by)
		}
	}
	return segments.Generic(ic, i, b)
}
