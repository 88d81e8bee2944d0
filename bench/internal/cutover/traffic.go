package cutover

import (
	"fmt"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/invoic"
)

// supplier is the sender of an interchange.
type supplier struct{ partner, gln, vatID, iban string }

// identities are assigned to the suppliers of a test in this order.
var identities = []supplier{
	{gln: invoic.Sender, vatID: "DE999999999", iban: "DE89370400440532013000"},
	{gln: "9520001000027", vatID: "DE888888888", iban: "DE02120300000000202051"},
	{gln: "9520001000034", vatID: "DE777777777", iban: "DE02500105170137075030"},
}

// interchange is one invoice in its envelope, and the transport ID under which it is sent.
type interchange struct {
	supplier    supplier
	reference   int // UNB 0020
	serial      int // determines the invoice, order and delivery note numbers
	quantity    int
	date        time.Time
	transportID string
}

// traffic is everything that one connection sends.
type traffic struct {
	Connection
	suppliers                       []supplier
	history, resent, changed, fresh []interchange
}

func (c *traffic) isHub() bool { return len(c.SpeaksFor) > 0 }

// partners returns the IDs of the connection and its suppliers.
func (c *traffic) partners() []string { return append([]string{c.Partner}, c.SpeaksFor...) }

// plan returns the traffic of each connection.
func plan(connections []Connection, size size, today time.Time) (all []*traffic) {
	unused := identities
	for _, connection := range connections {
		c := &traffic{Connection: connection}
		ids := c.SpeaksFor
		if !c.isHub() {
			ids = []string{c.Partner}
		}
		for _, id := range ids {
			s := unused[0]
			s.partner, unused = id, unused[1:]
			c.suppliers = append(c.suppliers, s)
		}
		c.fill(size, today)
		all = append(all, c)
	}
	return all
}

// historyDays is the period that the history spans. It ends yesterday.
const historyDays = 30

// fill generates the interchanges. The suppliers take turns, and all use the same control references and invoice numbers.
// The resends have the even references and the changed copies the first ones, so that the restarted counter meets every
// combination of the two.
func (c *traffic) fill(size size, today time.Time) {
	n := len(c.suppliers)
	last := size.history / n
	old := func(s supplier, reference int) interchange {
		date := today.AddDate(0, 0, -1-(last-reference)*historyDays/last)
		return interchange{s, reference, reference, 10 + reference, date, fmt.Sprint(s.partner, "-old-", reference)}
	}
	for i := range size.history {
		c.history = append(c.history, old(c.suppliers[i%n], 1+i/n))
	}
	for i := range size.resent {
		ic := old(c.suppliers[i%n], 2*(1+i/n))
		if keepsTransportID := i/n%2 == 0; !keepsTransportID {
			ic.transportID += "-resent"
		}
		c.resent = append(c.resent, ic)
	}
	for i := range size.changed {
		ic := old(c.suppliers[i%n], 1+i/n)
		ic.quantity++
		ic.transportID += "-changed"
		c.changed = append(c.changed, ic)
	}
	for i := range size.fresh {
		s, reference := c.suppliers[i%n], 1+i/n
		serial := last + reference
		c.fresh = append(c.fresh, interchange{s, reference, serial, 10 + serial, today, fmt.Sprint(s.partner, "-new-", reference)})
	}
}

func (ic interchange) number() string { return fmt.Sprintf("RE-%06d", ic.serial) }

// content returns the file. Every segment, including the last, ends with CR LF.
func (ic interchange) content() []byte {
	s := ic.supplier
	net, tax := ic.quantity*100, ic.quantity*19
	message := []string{
		"UNH+1+INVOIC:D:96A:UN:EAN008",
		"BGM+380+" + ic.number() + "+9",
		"DTM+137:" + ic.date.Format("20060102") + ":102",
		fmt.Sprintf("RFF+ON:BE-%s-%d", s.gln[9:], ic.serial),
		fmt.Sprintf("RFF+DQ:LS-%d", ic.serial),
		"NAD+SU+" + s.gln + "::9++" + s.partner + "+Kaistrasse 14+Luebeck++23552+DE",
		"FII+RB+" + s.iban,
		"RFF+VA:" + s.vatID,
		"NAD+BY+" + invoic.Recipient + "::9++Nordhafen Handel KG+Am Markt 1+Kiel++24103+DE",
		"CUX+2:EUR:4",
		"LIN+1++9520000001018:EN",
		fmt.Sprintf("QTY+47:%d:PCE", ic.quantity),
		fmt.Sprint("MOA+203:", net),
		"PRI+AAA:100",
		"TAX+7+VAT+++:::19+S",
		"UNS+S",
		fmt.Sprint("MOA+79:", net),
		fmt.Sprint("MOA+125:", net),
		fmt.Sprint("MOA+124:", tax),
		fmt.Sprint("MOA+77:", net+tax),
	}
	const end = "'\r\n"
	text := fmt.Appendf(nil, "UNB+UNOC:3+%s+%s+%s:0000+%d"+end, address(s.gln), address(invoic.Recipient), ic.date.Format("060102"), ic.reference)
	text = append(text, strings.Join(message, end)+end...)
	return fmt.Appendf(text, "UNT+%d+1"+end+"UNZ+1+%d"+end, len(message)+1, ic.reference)
}

// address returns a GLN as UNB and UCI write it.
func address(gln string) string { return gln + ":" + invoic.Qualifier }
