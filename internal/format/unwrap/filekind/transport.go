package filekind

import (
	"bytes"
	"regexp"
)

// MaxTransportRecord is the size in bytes of the largest file that IsReceipt and IsTransportHeader should be asked about.
const MaxTransportRecord = 256 << 10

// xmlRoot matches an XML document up to the local name of its root element.
const xmlRoot = `(?s)^(\x{FEFF}|\s|<\?[^>]*>|<!--.*?-->)*<([\w.-]+:)?`

var (
	disposition = regexp.MustCompile(`(?im)^disposition\s*[:=]\s*(automatic|manual)-action\s*/`) // RFC 8098 §3.2.6
	soapRoot    = regexp.MustCompile(xmlRoot + `Envelope[\s>]`)
	signal      = regexp.MustCompile(`<([\w.-]+:)?SignalMessage[\s>]`)
	payloadInfo = regexp.MustCompile(`<([\w.-]+:)?PayloadInfo[\s>]`)

	// metadataRoot matches an ebMS header on its own, and Holodeck B2B's description of a message.
	metadataRoot = regexp.MustCompile(xmlRoot + `(Messaging|MessageMetaData)[\s>]`)
	// messageRoot matches a SOAP envelope, and Holodeck B2B's delivery of a header with its payloads in base64.
	messageRoot = regexp.MustCompile(xmlRoot + `(Envelope|ebmsMessage)[\s>]`)
	messaging   = regexp.MustCompile(`<([\w.-]+:)?Messaging[\s/>]`)
	as2Field    = regexp.MustCompile(`(?im)^as2-(from|to)\s*[:=]`)
	// headerLine matches a field as in HTTP or a Java properties file, a continuation, a comment, a request line, or
	// the title that phase2 writes.
	headerLine = regexp.MustCompile(`^([A-Za-z][\w.-]*\s*[:=]|[ \t#]|POST |Message Headers:|\r?\n)`)
)

// IsReceipt reports whether a file without an interchange is an AS2 MDN, or an AS4 receipt or error.
func IsReceipt(file []byte) bool {
	return disposition.Match(file) || soapRoot.Match(file) && signal.Match(file) && !payloadInfo.Match(file)
}

// IsTransportMessage reports whether a file without an interchange starts with the header of an AS2 or AS4 message, so
// that the rest may be an encoded payload.
func IsTransportMessage(head []byte) bool {
	return as2Field.Match(head) || messageRoot.Match(head) && messaging.Match(head)
}

// IsTransportHeader reports whether a file without an interchange has only the header of an AS2 or AS4 message, as
// gateways store it beside the payload. A header that is followed by a body, which may be encrypted, does not count.
func IsTransportHeader(file []byte) bool {
	if metadataRoot.Match(file) {
		return true
	}
	for line := range bytes.Lines(file) {
		if !headerLine.Match(line) {
			return false
		}
	}
	return as2Field.Match(file)
}
