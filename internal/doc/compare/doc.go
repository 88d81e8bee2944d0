// Package compare describes the differences between two interchanges, segment by segment, for drift alerts, `edigw
// diff` and the console.
//
// It compares the values of ISO 9735 and X12.6 segments, not their bytes, so differences in delimiters, line breaks and
// character sets count as formatting. Segments are aligned by segment group and by line item (using the line number and
// item number), so an inserted line appears as one addition. Digests decide whether a difference is drift
// (docs/reference/digests.md); this package only classifies the difference. The rules are described in docs/reference/review.md.
//
// Segment and element names are supplied as functions, so the package works for both EDIFACT and X12.
package compare
