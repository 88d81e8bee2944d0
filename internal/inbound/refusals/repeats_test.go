package refusals

import (
	"bytes"
	"crypto/sha256"
	"strings"
	"testing"
	"time"
)

// fromTemplate returns a large payload that differs from others only in its last bytes.
func fromTemplate(prefix, end string) []byte {
	return []byte(prefix + strings.Repeat(" ", 80_000) + end)
}

func TestADeliveryEndsARefusalOnlyWithEvidenceOfTheSameContent(t *testing.T) {
	edi, otherEDI, pdf := fromTemplate("UNB+", "1"), fromTemplate("UNB+", "2"), fromTemplate("%PDF", "1")
	xml, zip := fromTemplate("\ufeff<?xml", "1"), fromTemplate("PK", "1")
	started := func(payload []byte) Start { return StartOf(int64(len(payload)), payload[:StartBytes]) }
	unread := StartOf(int64(len(edi)), nil)
	const soon, late = time.Second, time.Hour
	for name, c := range map[string]struct {
		refusal   Refusal
		delivered []byte
		after     time.Duration
		want      bool
	}{
		"neither length nor start":        {Refusal{Reason: "no-credentials", Start: StartOf(-1, nil)}, edi, soon, false},
		"a few bytes of chunks":           {Refusal{Reason: "no-credentials", Start: StartOf(-1, edi[:4])}, edi, soon, false},
		"the start of EDI chunks":         {Refusal{Reason: "no-credentials", Start: StartOf(-1, edi[:StartBytes])}, edi, soon, true},
		"the start of PDF chunks":         {Refusal{Reason: "no-credentials", Start: StartOf(-1, pdf[:StartBytes])}, pdf, soon, false},
		"an unread challenge":             {Refusal{Reason: "no-credentials", Start: unread}, edi, soon, true},
		"an unread challenge, 30 s later": {Refusal{Reason: "no-credentials", Start: unread}, otherEDI, 30 * time.Second, false},
		"an unread wrong token":           {Refusal{Reason: "unknown-token", Start: unread}, otherEDI, soon, false},
		"an unread delay":                 {Refusal{Reason: "rate-exceeded", Start: unread}, otherEDI, soon, false},
		"an upload that broke early":      {Refusal{Reason: "incomplete-body", Start: StartOf(int64(len(edi)), edi[:4])}, otherEDI, soon, false},
		"an unread delay, later":          {Refusal{Reason: "rate-exceeded", Start: unread}, edi, late, false},
		"another length":                  {Refusal{Reason: "no-credentials", Start: unread}, edi[1:], soon, false},
		"another address":                 {Refusal{Reason: "no-credentials", Start: unread, Remote: "192.0.2.1"}, edi, soon, false},
		"another ID":                      {Refusal{Reason: "no-credentials", Start: unread, TransportID: "1"}, edi, soon, false},
		"the delivery in progress":        {Refusal{Reason: "busy", Start: unread}, edi, soon, false},
		"EDI, later":                      {Refusal{Reason: "unknown-token", Start: started(edi)}, edi, late, true},
		"XML, later":                      {Refusal{Reason: "unknown-token", Start: started(xml)}, xml, late, true},
		"a PDF, later":                    {Refusal{Reason: "no-credentials", Start: started(pdf)}, pdf, late, false},
		"a ZIP after a wrong token":       {Refusal{Reason: "unknown-token", Start: started(zip)}, zip, soon, false},
		"the challenge of a PDF":          {Refusal{Reason: "no-credentials", Start: started(pdf)}, pdf, soon, true},
		"another digest":                  {Refusal{Reason: "memory", Start: started(edi), Digests: Digests(edi)}, otherEDI, soon, false},
		"the same digest":                 {Refusal{Reason: "memory", Start: started(pdf), Digests: Digests(pdf)}, pdf, late, true},
	} {
		digest := sha256.Sum256(c.delivered)
		d := &delivery{Received: c.refusal.Last.Add(c.after), Length: int64(len(c.delivered)), start: c.delivered,
			digests: map[int][]byte{}, digest: digest[:]}
		r := &Stored{Refusal: c.refusal}
		r.text = false // as after reading it from the database
		if d.endRefusals([]*Stored{r}); r.Arrived != c.want {
			t.Errorf("%s: arrived is %t, want %t", name, r.Arrived, c.want)
		}
	}
}

func TestOnlyEDIAndXMLWithTheSameLengthAndStartAreOneMessage(t *testing.T) {
	for prefix, want := range map[string]bool{"UNA": true, "ISA": true, "<Invoice": true, "%PDF": false, "PK": false} {
		var ids [2][]byte
		for i := range ids {
			payload := fromTemplate(prefix, "")
			r := Refusal{First: time.Unix(int64(i), 0), Start: StartOf(int64(len(payload)), payload[:StartBytes])}
			r.identify("", time.Microsecond)
			ids[i] = r.ID
		}
		if got := bytes.Equal(ids[0], ids[1]); got != want {
			t.Errorf("%s: one message is %t, want %t", prefix, got, want)
		}
	}
}
