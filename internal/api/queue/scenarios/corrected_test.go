package scenarios_test

import (
	"testing"

	"github.com/edigw/edigw/internal/api/locale"
)

func TestARejectionPromisesToEndOnlyIfItsCorrectionIsRecognised(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		faulty string
		ends   bool
	}{
		"a wrong segment count": {invoice("acme", 1, wrongCount...), true},
		"a wrong recipient":     {invoice("acme", 1, "+9520002000019:14+", "+9520002000026:14+"), true},
		"a wrong sender":        {invoice("acme", 1, "+9520001000010:14+", "+9520001000041:14+"), false},
		"a broken UNB":          {invoice("acme", 1, "UNB+", "UNB"), false},
		"malformed XML":         {`<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"><ID>RE-1</Invoice>`, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.receive("", c.faulty)
			promises := r.rows("rejection")[0].Problem.Ends == locale.Say("queue.ends.arrived")
			r.receive("", invoice("acme", 1))
			if ended := len(r.rows("rejection")) == 0; ended != c.ends || promises != ended {
				t.Errorf("the row promises to end: %t; it has ended: %t", promises, ended)
			}
		})
	}
}
