package edifact

import "github.com/edigw/edigw/edi"

// levelA holds the default service characters, which apply without UNA (ISO 9735-1 §7). Syntax version 4 adds a
// repetition separator.
var levelA = edi.Delimiters{Component: ':', Element: '+', Decimal: '.', Release: '?', Terminator: '\''}

// levelB holds the default separators of UNOB in syntax versions 1 to 3: IS1, IS3 and IS4.
// QUIRK: few senders that declare UNOB use them, so they are detected from the byte after "UNB".
var levelB = edi.Delimiters{Component: 0x1F, Element: 0x1D, Decimal: '.', Terminator: 0x1C}

const unaLength = 9

// readUNA parses the service string advice at the start of b (ISO 9735-1 §8) and returns its characters and length. The
// repetition separator is returned as sent, although it applies only from syntax version 4; see settleRepetition.
func readUNA(b []byte) (d edi.Delimiters, n int, fault string) {
	if len(b) < unaLength {
		return d, 0, "UNA has fewer than six service characters"
	}
	d = edi.Delimiters{Component: b[3], Element: b[4], Decimal: b[5], Release: b[6], Repetition: b[7], Terminator: b[8], Explicit: true}
	n = unaLength
	// QUIRK: some senders omit the reserved space: UNA:+.?'UNB
	if b[7] == '\'' && (b[8] == 'U' || b[8] == '\r' || b[8] == '\n') {
		d.Repetition, d.Terminator = ' ', b[7]
		n--
	}
	if d.Release == ' ' {
		d.Release = 0
	}
	if d.Repetition == ' ' {
		d.Repetition = 0
	}
	service := []byte{d.Component, d.Element, d.Terminator, d.Release}
	for i, c := range service {
		if c == 0 && i == 3 {
			continue
		}
		if edi.Alphanumeric(c) || c == 0 || c >= 0x80 || c == ' ' {
			return d, n, "UNA declares a letter, digit or space as a service character"
		}
		for _, other := range service[:i] {
			if c == other {
				return d, n, "UNA declares the same service character twice"
			}
		}
	}
	return d, n, ""
}

// acceptedUNA reads the UNA of ic, which Split has accepted, from the start of b. It returns the
// service characters as sent and the length of UNA, including any line breaks inside it.
func acceptedUNA(b []byte, ic *edi.Interchange) (d edi.Delimiters, n int) {
	if ic.Wrap == edi.NotWrapped {
		d, n, _ = readUNA(b)
		return d, n
	}
	d, n, _ = readUNA(edi.Flatten(b, unaLength))
	return d, edi.Unflatten(b, n-1) + 1
}

// settleRepetition determines the repetition separator, if any, once the syntax version is known. sound is false if UNA
// declares one that is indistinguishable from another service character, a line break or data.
// QUIRK: in versions 1 to 3, senders put * in the reserved position and also use it as data.
func settleRepetition(d edi.Delimiters, version string) (settled edi.Delimiters, sound bool) {
	if version < "4" || version == versionCompatible {
		d.Repetition = 0
		return d, true
	}
	if !d.Explicit && d.Element == '+' {
		d.Repetition = '*'
	}
	switch r := d.Repetition; {
	case r == 0:
	case r == d.Component, r == d.Element, r == d.Terminator, r == d.Release, r == d.Decimal, r == '\r', r == '\n', edi.Alphanumeric(r), r >= 0x80:
		d.Repetition = 0
		return d, false
	}
	return d, true
}
