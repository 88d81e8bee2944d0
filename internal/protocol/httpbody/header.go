package httpbody

import (
	"net/http"
	"strings"
)

// readingFields are the request headers needed to decode a body or identify the sending software, most important
// first. They include no credentials.
var readingFields = []string{
	"MIME-Version", "Content-Type", "Content-Transfer-Encoding", "Content-Disposition", "Content-Description", "Content-ID",
	"Message-ID", "AS2-From", "AS2-To", "AS2-Version", "AS2-Product", "EDIINT-Features",
	"Disposition-Notification-To", "Disposition-Notification-Options", "Receipt-Delivery-Option",
	"SOAPAction", "User-Agent", "Date", "From", "Subject", "Content-Length",
}

// maxReadingHeader bounds a ReadingHeader, in bytes.
const maxReadingHeader = 4 << 10

// ReadingHeader formats the content and AS2 headers of a request as a MIME header (RFC 2045), including the final blank
// line. The result, followed by the request body, forms a message that mail and S/MIME tools can read. Each field
// appears once, and fields beyond the size limit are omitted.
func ReadingHeader(h http.Header) []byte {
	var b strings.Builder
	for _, name := range readingFields {
		v := h.Get(name)
		if v == "" && name == "MIME-Version" {
			v = "1.0" // AS2 senders often omit it, but MIME tools need it
		}
		if v != "" && b.Len()+len(name)+len(v)+6 <= maxReadingHeader {
			b.WriteString(name + ": " + oneLine.Replace(v) + "\r\n")
		}
	}
	return []byte(b.String() + "\r\n")
}

// oneLine prevents header injection.
var oneLine = strings.NewReplacer("\r", " ", "\n", " ", "\x00", " ")
