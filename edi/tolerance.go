package edi

// Tolerance selects which common deviations from the standards are accepted. The zero value is the default. A
// tolerated deviation is reported as a finding, and ambiguous text is always rejected.
type Tolerance struct {
	// Charset, one of CharsetNames, overrides the character set that the envelope declares. It is for senders that
	// declare the wrong one, and for X12, which declares none.
	Charset string

	// DefaultCharset applies if the declared character set is unknown or has no bytes ≥ 0x80. If it is empty, such
	// bytes are errors.
	DefaultCharset string

	RefuseByteOrderMark  bool // EF BB BF before the first header
	RefuseBlankLines     bool // anything but a single line break between segments
	RefuseUnpadded       bool // padded identifiers in UNB, and unpadded elements in ISA
	RefuseLeadingZeros   bool // counts such as 0005
	RefuseSurroundedText bool // text before, between or after interchanges

	Structure Structure // how structure violations are treated

	// Guide selects the validation tables, overriding the message's association code (0057, or the suffix of GS08 or
	// ST03).
	Guide string

	// By default, line breaks inside segments are removed if they come from wrapping (see Wrap)
	// and are otherwise kept with a warning.
	LineWraps       bool // always remove them
	RefuseLineWraps bool // reject an interchange that has any

	// These restore how earlier releases read a text. They serve to recompute the keys under
	// which documents were stored, and no partner setting selects them.
	KeepLineBreaks      bool // do not detect wrapping
	SplitSimpleElements bool // ignore the Layout, so that a separator ends any value
}

// Structure selects how a message that violates its directory is treated.
type Structure uint8

// Violations are warnings, are errors, or are not checked.
const (
	StructureNoted Structure = iota
	StructureRefused
	StructureIgnored
)
