package api

// DocumentComparison compares two versions of a document in business terms, for the console. Each array has the
// original first.
type DocumentComparison struct {
	Class, TypeCode, Number string  // of the new version, or else of the original
	Absent                  [2]bool // the document exists on the other side only
	Rows                    []ComparedRow
	Omitted                 int // the number of differing rows beyond the limit
}

// Differs reports whether any of the compared values differs.
func (c DocumentComparison) Differs() bool { return len(c.Rows) > 0 && c.Rows[0].Differs }

// ComparedRow is one fact of both versions, such as the total or a line. Rows that differ come first.
type ComparedRow struct {
	Label    string
	Item     string // the description of a line
	Differs  bool
	Withheld bool               // the user may not see its values
	Sides    [2][]ComparedValue `amounts:"keep"` // empty if Withheld, so the rest needs no masking
}

// ComparedValue is a part of a row, such as the quantity of a line.
type ComparedValue struct {
	Text    string
	Differs bool
}
