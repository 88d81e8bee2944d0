// Package compare describes the differences between two interchanges, segment by segment, for drift alerts, `edigw
// diff` and the console.
//
// It compares the values of ISO 9735 and X12.6 segments, not bytes, so delimiters, line breaks and character sets
// count as formatting. Segments are aligned by segment group and by line (number and item), so an inserted line
// appears as one addition. Digests decide whether a difference is drift (docs/reference/digests.md); this package only
// classifies it. docs/drift.md gives the rules.
//
// Segment and element names are supplied as functions, so the package works for both EDIFACT and X12.
package compare
