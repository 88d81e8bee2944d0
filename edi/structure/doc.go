// Package structure validates a message against its directory: the order, presence and repetition of segments and
// groups, and the type and length of elements (ISO 9735-1 §7 to §11; X12.6).
//
// The rules come from tables in a plain text format, described in docs/reference/structure.md. Tables for INVOIC,
// DESADV, 810, 856 and their acknowledgements are built in, and others can be loaded.
//
// Validation is a single pass over one edi.Body. Envelopes are validated by packages edifact and x12, and the meaning
// of values is checked by the documents package. A coded value is checked only if a table lists the allowed codes.
package structure
