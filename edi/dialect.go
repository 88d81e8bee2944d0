package edi

// Dialect holds the limits, terms and error codes that differ between syntaxes.
type Dialect struct {
	Syntax      string // as Interchange.Syntax
	Message     string // the word that this syntax uses for a message
	MaxSegments int    // per message
	MaxMessages int    // per interchange
	MaxHeader   int    // size limit of a header segment, in bytes
	ShortTags   bool   // tags have two or three characters and start with a letter

	// Standard error codes, from EDIFACT element 0085 or X12 element I18.
	TooLarge  string // too many bytes, delimiters or findings
	TooMany   string // too many segments or messages
	LongValue string // a header is too long
	Stray     string // unexpected bytes
	Wrapped   string // line breaks were removed
}
