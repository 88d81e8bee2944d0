package web

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/api"
)

// maxPreview is the number of bytes of a preview that the page shows.
const maxPreview = 64 << 10

// documentPreview is the file that a submission would send.
type documentPreview struct {
	Text     string
	Cut      int64 // the number of bytes shown, if there are more
	Warnings []string
}

// previewDocument shows what the partner would receive if the form's document were submitted.
func (v *visit) previewDocument() error {
	document, err := v.partnersGiven("document")
	if err != nil {
		return err
	}
	if len(document) == 0 {
		return objection(http.StatusUnprocessableEntity, "sent.new.empty").About("document")
	}
	return v.partnersTab("test", func(p partnersView) (any, error) {
		file, err := ask[[]byte](v, http.MethodPost, link("/outbound/messages", "partner", p.ID, "dry_run", "true"), document)
		if err != nil {
			return nil, err
		}
		preview := &documentPreview{Text: escapeInvalidUTF8(file[:min(len(file), maxPreview)])}
		if len(file) > maxPreview {
			preview.Cut = maxPreview
		}
		for _, quoted := range v.answered.Values(api.WarningHeader) {
			text, _ := strconv.Unquote(quoted) // otherwise it is shown as it is
			preview.Warnings = append(preview.Warnings, cmp.Or(text, quoted))
		}
		return partnersTrial{Preview: preview}, nil
	})
}

// escapeInvalidUTF8 writes the bytes of other character sets as \xFC.
func escapeInvalidUTF8(file []byte) string {
	var b strings.Builder
	for len(file) > 0 {
		r, size := utf8.DecodeRune(file)
		if r == utf8.RuneError && size == 1 {
			fmt.Fprintf(&b, `\x%02X`, file[0])
		} else {
			b.WriteRune(r)
		}
		file = file[size:]
	}
	return b.String()
}
