package readers_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

// despatched lists the quantity of each line, with any status and withheld quantity, and then the warnings.
func despatched(d *model.Document) string {
	var words []string
	for i := range d.Lines {
		detail := model.LineDetailOf(&d.Lines[i])
		words = append(words, d.Lines[i].Quantity.String(), detail.Status)
		for _, q := range detail.Quantities {
			if q.Role == model.NotDespatched {
				words = append(words, fmt.Sprintf("(%s)", q.Quantity))
			}
		}
	}
	for _, f := range d.Detail.Findings {
		if f.Severity == "warning" {
			words = append(words, f.Code)
		}
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

func TestWithheldLinesDoNotCountAsDespatched(t *testing.T) {
	t.Parallel()
	const (
		shipped  = "40 60"
		rejected = "40 0 rejected (60) zero-quantity"
		refused  = "0 rejected (40) 0 rejected (60) zero-quantity zero-quantity"
		sn1      = "SN1**60*EA"
		lineID   = "<a:DespatchLine><b:ID>2</b:ID>"
	)
	lineStatus := func(code string) string { return lineID + "<b:LineStatusCode>" + code + "</b:LineStatusCode>" }
	for _, c := range []struct {
		format         advice.Format
		old, new, want string
	}{
		{advice.X12, sn1, sn1 + "*****IR", rejected},
		{advice.X12, sn1, sn1 + "*****ID", rejected},
		{advice.X12, sn1, sn1 + "*****R2", rejected},
		{advice.X12, sn1, sn1 + "*****IB", "40 0 backordered (60) zero-quantity"},
		{advice.X12, sn1, sn1 + "*****IH", "40 0 received (60) zero-quantity"},
		{advice.X12, sn1, "SN1**0*EA*****IB", "40 0 backordered zero-quantity"},
		{advice.X12, sn1, sn1 + "*****AC", shipped},
		{advice.X12, sn1, sn1 + "*****BP", shipped},
		{advice.X12, sn1, sn1 + "*****IQ", shipped},
		{advice.X12, sn1, sn1 + "*****XX", shipped + " status-unknown"},
		{advice.X12, "*0800*0001", "*0800*0001*AS*REJ", refused},
		{advice.X12, "*0800*0001", "*0800*0001*AS*NOR", shipped},
		{advice.EANCOM, "LIN+2++", "LIN+2+2+", rejected},
		{advice.EANCOM, "LIN+2++", "LIN+2+7+", rejected},
		{advice.VDA, "LIN+2++", "LIN+2+21+", rejected},
		{advice.EANCOM, "LIN+2++", "LIN+2+3+", shipped},
		{advice.EANCOM, "LS-1+9", "LS-1+27", refused},
		{advice.UBL, lineID, lineStatus("Cancelled"), rejected},
		{advice.UBL, lineID, lineStatus("7"), rejected},
		{advice.UBL, lineID, lineStatus("NoStatus"), shipped},
	} {
		var d *model.Document
		if text := strings.Replace(advice.Example(c.format, 1).Text("MILL", 1), c.old, c.new, 1); c.format == advice.UBL {
			_, d, _ = maptest.MapXML(t, readers.Map, text)
		} else {
			d, _ = maptest.Mapper(readers.Map).Single(t, []byte(text))
		}
		if got := despatched(d); got != c.want {
			t.Errorf("%s with %s: got %q, want %q", c.format, c.new, got, c.want)
		}
	}
	if got := despatched(readEdited(t, "rejected-line.x12")); got != "3 0 rejected (2) zero-quantity" {
		t.Errorf("mugs and jugs: got %q", got)
	}
}

func TestRejectedLotIsReported(t *testing.T) {
	t.Parallel()
	d, _ := readX12(t, "SH", "856", "BSN*00*SH-1*20261127*0900~HL*1**S~N1*SU**92*M1~HL*2*1*I~LIN**VN*OATS~SN1**30*EA~"+
		"HL*3*2*I~LIN**LT*L1~SN1**20*EA~HL*4*2*I~LIN**LT*L2~SN1**10*EA*****IR~")
	if got := despatched(d); got != "30 quantity-ambiguous" {
		t.Errorf("got %q", got)
	}
}

func TestCancelledLineOfAnOrderResponseIsNotConfirmed(t *testing.T) {
	t.Parallel()
	d, _ := maptest.GoodsMessage(t, readers.Map, "OrderResponse", `<a:OrderLine><a:LineItem><b:ID>1</b:ID>`+
		`<b:LineStatusCode>Cancelled</b:LineStatusCode><b:Quantity>8</b:Quantity></a:LineItem></a:OrderLine>`)
	if l := d.Lines[0]; l.Detail.Status != model.StatusRejected || l.Quantity.Valid() || l.Ordered.String() != "8" {
		t.Errorf("status %q, with %s of %s confirmed", l.Detail.Status, l.Quantity, l.Ordered)
	}
}
