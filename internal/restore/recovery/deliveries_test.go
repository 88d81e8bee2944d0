package recovery

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestAnAcknowledgementIsIdentifiedByItsVerdictAndNotItsReference(t *testing.T) {
	for name, text := range map[string]string{
		"CONTRL": "UNB+UNOC:3+B+A+261221:0901+REF'UNH+1+CONTRL:D:3:UN'UCI+1+A+B+VERDICT'UNT+3+1'UNZ+1+REF'",
		"APERAK": "UNA:|.? !\r\nUNB|UNOC:3|B|A|261221:0901|REF!\r\nUNH|1|APERAK:D:96A:UN!\r\nBGM||REF!\r\nDTM|137:REF!\r\n" +
			"ERC|VERDICT!\r\nUNT|5|1!\r\nUNZ|1|REF!\r\n",
		"APERAK without errors": "UNB+UNOC:3+B+A+261221:0901+REF'UNH+1+APERAK:D:96A:UN'BGM++REF++VERDICT'UNT+3+1'UNZ+1+REF'",
		"997": "ISA*00*          *00*          *ZZ*B              *ZZ*A              *261221*0901*U*00401*000000REF*0*P*>~" +
			"GS*FA*B*A*20261221*0901*REF*X*004010~ST*997*0001~AK1*IN*1~AK9*VERDICT*1*1*1~SE*4*0001~GE*1*REF~IEA*1*000000REF~",
	} {
		digest := func(reference, verdict string) string {
			return contentDigest(verdictSegments([]byte(strings.NewReplacer("REF", reference, "VERDICT", verdict).Replace(text)))...)
		}
		if digest("101", "A") != digest("202", "A") {
			t.Errorf("%s: another reference changes the digest", name)
		}
		if digest("101", "A") == digest("101", "R") {
			t.Errorf("%s: another verdict has the same digest", name)
		}
	}
}

func TestAnOriginalIsIdentifiedByAllItsMessages(t *testing.T) {
	posting := func(second byte) delivery {
		d, _ := deliveryOf(&outbox.Record{Posting: &outbox.Posting{MessageID: "unb:1",
			Messages: []outbox.PostedMessage{{SHA256: [32]byte{1}}, {Index: 1, SHA256: [32]byte{second}}}}})
		return d
	}
	if first, again, other := posting(2), posting(2), posting(3); first != again || first == other {
		t.Errorf("first %v, again %v, with another second message %v", first, again, other)
	}
}
