package as2

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/protocol/mimeentity"
)

func TestMIMELimitsAreNamedInTheMDN(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		body  string
		cause error
		limit int
	}{
		"header fields": {"--b\r\n" + strings.Repeat("X-A: 1\r\n", mimeentity.MaxFields+1) + "\r\nUNB\r\n--b--\r\n", mimeentity.ErrHeader, mimeentity.MaxFields},
		"header size":   {"--b\r\nX-A: " + strings.Repeat("1", mimeentity.MaxHeader) + "\r\n\r\nUNB\r\n--b--\r\n", mimeentity.ErrHeader, mimeentity.MaxHeader},
		"parts":         {strings.Repeat("--b\r\n\r\nUNB\r\n", mimeentity.MaxParts+1) + "--b--\r\n", mimeentity.ErrParts, mimeentity.MaxParts},
	} {
		for kind, open := range map[string]func(*opening, *mimeentity.Entity) error{"mixed": (*opening).attachments, "signed": (*opening).signed} {
			e := &mimeentity.Entity{Body: []byte(c.body), Fields: []mimeentity.Field{{Name: "Content-Type", Value: "multipart/" + kind + "; boundary=b"}}}
			err := open(&opening{m: &Opened{}}, e)
			if f := faultOf(err); f == nil || !errors.Is(err, c.cause) || !strings.Contains(f.Detail, strconv.Itoa(c.limit)) {
				t.Errorf("%s in multipart/%s: got %+v, want a fault that names the limit %d", name, kind, err, c.limit)
			}
		}
	}
}
