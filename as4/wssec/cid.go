package wssec

import (
	"net/url"
	"strings"
)

// CID returns the cid: URL of a part (RFC 2392). It escapes every reserved character, including the plus sign, which
// WSS4J would otherwise read as a space.
func CID(contentID string) string {
	const hex = "0123456789ABCDEF"
	var b strings.Builder
	b.WriteString("cid:")
	for _, c := range []byte(contentID) {
		switch {
		case c >= 'a' && c <= 'z', c >= 'A' && c <= 'Z', c >= '0' && c <= '9', strings.IndexByte("-._~@$!*'(),=", c) >= 0:
			b.WriteByte(c)
		default:
			b.Write([]byte{'%', hex[c>>4], hex[c&15]})
		}
	}
	return b.String()
}

// ContentID returns the Content-ID in a cid: URL, without angle brackets. The second result is false if uri is not such
// a URL. A plus sign is not decoded as a space (RFC 3986 §2.1).
func ContentID(uri string) (string, bool) {
	if len(uri) < 4 || !strings.EqualFold(uri[:4], "cid:") {
		return "", false
	}
	id, err := url.PathUnescape(uri[4:])
	return id, err == nil && id != ""
}
