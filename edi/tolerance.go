package edi

// Tolerance selects which common deviations from the standards are accepted. The zero value is the default. A
// tolerated deviation is reported as a finding, and ambiguous text is always rejected.
type Tolerance struct {
	// Charset, a name for NamedCharset, overrides the character set that the envelope declares. Use it for senders that
	// declare the wrong character set, and for X12, whose envelope does not declare one.
	Charset string

	// DefaultCharset applies if the declared character set is unknown or does not define bytes ≥ 0x80. If
	// DefaultCharset is empty, such bytes are errors.
	DefaultCharset string

	// TransportCharset is the single-byte character set that the transport declared for an X12 interchange. It applies
	// unless Charset or DefaultCharset is set, and does not affect digests; see Body.Charset.
	TransportCharset string

	RefuseByteOrderMark  bool // reject the bytes EF BB BF before the first header
	RefuseBlankLines     bool // reject anything but a single line break between segments
	RefuseUnpadded       bool // reject padded identifiers in UNB and unpadded elements in ISA
	RefuseLeadingZeros   bool // reject counts such as 0005
	RefuseSurroundedText bool // reject text before, between or after interchanges

	Structure Structure // how structure violations are treated

	// Guide selects the validation tables, overriding the message's association code (0057, or the suffix of GS08 or
	// ST03).
	Guide string

	// By default, line breaks inside segments are removed if they come from wrapping (see Wrap)
	// and are otherwise kept with a warning.
	LineWraps       bool // always remove line breaks inside segments
	RefuseLineWraps bool // reject an interchange that has line breaks inside segments

	// These options restore the parsing behaviour of earlier releases. They are used to recompute the keys under which
	// those releases stored documents, and cannot be selected in a partner's settings.
	KeepLineBreaks      bool // do not detect wrapping
	SplitSimpleElements bool // ignore the Layout, so that a separator ends any value
}

// Structure selects how a message is treated if it violates the structure that the standard's directory defines for its
// message type.
type Structure uint8

// Structure violations can be reported as warnings, reported as errors, or not checked at all.
const (
	StructureNoted Structure = iota
	StructureRefused
	StructureIgnored
)
