package x12_test

import (
	"fmt"
	"log"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/x12"
)

// Read an interchange and acknowledge it with a 997.
func Example() {
	payload := edi.Bytes([]byte(
		"ISA*00*          *00*          *ZZ*SELLER         *ZZ*BUYER          *261129*1015*U*00401*000000001*0*P*>~" +
			"GS*IN*SELLER*BUYER*20261129*1015*1*X*004010~ST*810*0001~BIG*20261127*INV-1001~TDS*10000~SE*4*0001~" +
			"GE*1*1~IEA*1*000000001~"))

	var r x12.Reader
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

	_, ack, err := x12.Acknowledge(ic, edi.Acknowledgement{
		Reference: "77", Prepared: time.Date(2026, 11, 29, 10, 16, 0, 0, time.UTC), Action: edi.ActionAcknowledged,
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(strings.ReplaceAll(string(ack), "~", "~\n"))
	// Output:
	// 810 INV-1001 from SELLER
	// ISA*00*          *00*          *ZZ*BUYER          *ZZ*SELLER         *261129*1016*U*00401*000000077*0*P*>~
	// GS*FA*BUYER*SELLER*20261129*1016*77*X*004010~
	// ST*997*0001~
	// AK1*IN*1~
	// AK2*810*0001~
	// AK5*A~
	// AK9*A*1*1*1~
	// SE*6*0001~
	// GE*1*77~
	// IEA*1*000000077~
}

func ExampleWriter() {
	w, err := x12.NewWriter(x12.Envelope{
		Sender: edi.Party{ID: "SELLER", Qualifier: "ZZ"}, Recipient: edi.Party{ID: "BUYER", Qualifier: "ZZ"},
		Prepared: time.Date(2026, 11, 29, 10, 15, 0, 0, time.UTC), Reference: "1", LineEnd: "\n",
	})
	if err != nil {
		log.Fatal(err)
	}
	w.Group("IN", "SELLER", "BUYER", "1", "004010")
	w.Message("810", "0001", "")
	w.Segment("BIG", x12.E("20261127"), x12.E("INV-1001"))
	w.EndMessage()
	w.EndGroup()
	text, err := w.Close()
	if err != nil {
		log.Fatal(err)
	}
	fmt.Print(string(text))
	// Output:
	// ISA*00*          *00*          *ZZ*SELLER         *ZZ*BUYER          *261129*1015*U*00401*000000001*0*P*:~
	// GS*IN*SELLER*BUYER*20261129*1015*1*X*004010~
	// ST*810*0001~
	// BIG*20261127*INV-1001~
	// SE*3*0001~
	// GE*1*1~
	// IEA*1*000000001~
}
