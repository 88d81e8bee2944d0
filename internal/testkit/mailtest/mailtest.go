// Package mailtest composes and signs emails for tests, and publishes their DKIM key on loopback.
package mailtest

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
)

// Part is a MIME entity: its header fields, an empty line and its body.
type Part string

// Text returns a plain text part.
func Text(body string) Part { return Part("Content-Type: text/plain; charset=utf-8\r\n\r\n" + body) }

// Base64 returns a part with the given header fields.
func Base64(content []byte, fields ...string) Part {
	var b strings.Builder
	b.WriteString(strings.Join(append(slices.Clone(fields), "Content-Transfer-Encoding: base64"), "\r\n") + "\r\n\r\n")
	for line := range slices.Chunk(content, 57) {
		b.WriteString(base64.StdEncoding.EncodeToString(line) + "\r\n")
	}
	return Part(b.String())
}

// File returns an attachment whose media type says nothing about it.
func File(name string, content []byte) Part {
	return Base64(content, "Content-Type: application/octet-stream", `Content-Disposition: attachment; filename="`+name+`"`)
}

// Forwarded returns a message as an attachment.
func Forwarded(message []byte) Part {
	return Part("Content-Type: message/rfc822\r\n\r\n" + string(message))
}

// Multipart returns a part of type multipart/subtype.
func Multipart(subtype string, parts ...Part) Part {
	boundary := fmt.Sprintf("=_%.8x", sha256.Sum256(fmt.Append(nil, parts)))
	var b strings.Builder
	fmt.Fprintf(&b, "Content-Type: multipart/%s; boundary=%q\r\n\r\n", subtype, boundary)
	for _, p := range parts {
		fmt.Fprintf(&b, "--%s\r\n%s\r\n", boundary, p)
	}
	return Part(b.String() + "--" + boundary + "--\r\n")
}

// Message returns an email with the given body.
func Message(from, subject string, body Part) []byte {
	return fmt.Appendf(nil, "From: %s\r\nTo: invoices@nordhandel.example\r\nSubject: %s\r\nDate: Mon, 30 Nov 2026 09:00:00 +0100\r\n"+
		"Message-ID: <%.8x@mail.example>\r\nMIME-Version: 1.0\r\n%s", from, subject, sha256.Sum256([]byte(subject+string(body))), body)
}

// Mail returns an email with a short text and the attachments.
func Mail(from, subject string, attachments ...Part) []byte {
	return Message(from, subject, Multipart("mixed", append([]Part{Text("Please find our invoice attached.\r\n")}, attachments...)...))
}

// WithFields returns a message with further fields at the top of its header.
func WithFields(message []byte, fields ...string) []byte {
	return append([]byte(strings.Join(fields, "\r\n")+"\r\n"), message...)
}
