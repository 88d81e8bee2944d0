package edifact_test

import (
	"fmt"
	"log"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
)

// Read an interchange and acknowledge it with CONTRL.
func Example() {
	payload := edi.Bytes([]byte("UNB+UNOC:3+SELLER:ZZ+BUYER:ZZ+261129:1015+REF1'" +
		"UNH+1+INVOIC:D:96A:UN'BGM+380+RE-1001+9'UNT+3+1'UNZ+1+REF1'"))

	var r edifact.Reader
	ic, err := r.Split(payload, 0)
	if err != nil {
		log.Fatal(err)
	}
	err = r.Scan(payload, ic, func(i int, b *edi.Body) error {
		fmt.Println(ic.Messages[i].Type.Type, b.Segment(1).Get(2, 1), "from", ic.Sender.ID)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}

	_, contrl, err := edifact.Acknowledge(ic, edi.Acknowledgement{
		Reference: "77", Prepared: time.Date(2026, 11, 29, 10, 16, 0, 0, time.UTC), Action: edi.ActionAcknowledged,
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(contrl))
	// Output:
	// INVOIC RE-1001 from SELLER
	// UNB+UNOC:3+BUYER:ZZ+SELLER:ZZ+261129:1016+77'UNH+1+CONTRL:D:3:UN'UCI+REF1+SELLER:ZZ+BUYER:ZZ+7'UNT+3+1'UNZ+1+77'
}

// Scan records syntax errors in the interchange instead of returning them.
func ExampleReader_Scan() {
	payload := edi.Bytes([]byte("UNB+UNOC:3+SELLER+BUYER+261129:1015+REF1'" +
		"UNH+1+INVOIC:D:96A:UN'BGM+380+RE-1001+9'UNT+9+1'UNZ+1+REF1'"))

	var r edifact.Reader
	ic, err := r.Split(payload, 0)
	if err != nil {
		log.Fatal(err)
	}
	if err := r.Scan(payload, ic, nil); err != nil {
		log.Fatal(err)
	}
	for _, e := range ic.MessageErrors[0] {
		fmt.Println(e.Severity, e.Code, "in segment", e.Segment, e.Tag)
	}
	// Output: error unt-count-mismatch in segment 3 UNT
}

func ExampleWriter() {
	w := edifact.NewWriter(edifact.Envelope{
		Sender: edi.Party{ID: "SELLER"}, Recipient: edi.Party{ID: "BUYER"},
		Prepared: time.Date(2026, 11, 29, 10, 15, 0, 0, time.UTC), Reference: "REF1",
	})
	w.Message("1", edi.MessageType{Type: "INVOIC", Version: "D", Release: "96A", Agency: "UN"})
	w.Segment("BGM", edifact.E("380"), edifact.E("A+B"), edifact.E("9"))
	w.EndMessage()
	text, err := w.Close()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(text))
	// Output: UNB+UNOC:3+SELLER+BUYER+261129:1015+REF1'UNH+1+INVOIC:D:96A:UN'BGM+380+A?+B+9'UNT+3+1'UNZ+1+REF1'
}
