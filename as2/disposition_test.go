package as2

import (
	"errors"
	"testing"

	"github.com/edigw/edigw/partners"
)

func TestDeletedMessageIsNotDelivered(t *testing.T) {
	t.Parallel()
	p := sendsTo("", func(s *partners.AS2Send) { s.MDN = "unsigned" })
	mic := MIC{make([]byte, 32), "sha256"}
	for disposition, want := range map[string]error{
		"processed": nil, "deleted": ErrUnexplained, "Deleted/warning: expired": ErrUnexplained, "denied": ErrUnexplained,
	} {
		r, err := MDN{Original: "<1@edigw>", Disposition: Disposition{Kind: disposition}, MIC: mic}.Render(nil)
		if err != nil {
			t.Fatal(err)
		}
		n, err := ParseReport(received(Composed{ContentType: r.ContentType, Body: r.Body}))
		if err != nil {
			t.Fatal(err)
		}
		if err := acknowledges(p, n, false, "1@edigw", []MIC{mic}); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", disposition, err, want)
		}
	}
}
