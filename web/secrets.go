package web

import (
	"encoding/base64"
	"encoding/json"
	"regexp"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// recordLook audits that a page is about to show values of a payload from a route that does not
// audit, since programs read it all day. Who lacks the right is shown none.
func (v *visit) recordLook(partner, subject, what string, which any) error {
	if !api.SeesDocuments(v.who) {
		return nil
	}
	detail, err := json.Marshal(map[string]any{what: which})
	if err != nil {
		return err
	}
	return v.api.Record(v.ctx(), accounts.Entry{Who: v.who.Person, Role: v.who.Role, Action: "payload.read", Subject: subject, Partner: partner, Detail: detail})
}

var (
	privateKeyBlock = regexp.MustCompile(`(?s)-----BEGIN [A-Z0-9 ]*PRIVATE KEY.*?(?:-----END [A-Z0-9 ]*-*|\z)`)
	// A SEQUENCE in base64 over any number of lines, of which the last may be short.
	base64Sequence = regexp.MustCompile(`(?m)(?:\b|\\n)M[A-Za-z0-9+/]{39,}(?:(?:[\s#]|\\n)+[A-Za-z0-9+/]{40,})*(?:(?:[\s#]|\\n)+[A-Za-z0-9+/]+(?:=|\r?$))?=*`)
)

// withoutPrivateKeys takes them out of a text, as PEM and as bare base64.
func withoutPrivateKeys(text string) string {
	return base64Sequence.ReplaceAllStringFunc(privateKeyBlock.ReplaceAllString(text, ""), func(found string) string {
		der, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(found, `\n`)[:12])
		if err != nil || der[0] != 0x30 || der[1] > 0x82 {
			return found
		}
		// PKCS #1, #8, #12 and SEC 1 begin with a small version; a certificate with another SEQUENCE.
		if first := der[2+max(0, int(der[1])-0x80):]; first[0] == 2 && first[1] == 1 && first[2] <= 3 {
			return ""
		}
		return found
	})
}
