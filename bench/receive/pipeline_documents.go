package main

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/edigw/edigw/bench/invoic"
)

// orderedInvoice returns interchange n of [invoic.TwentyLines] as a supplier with the given address sends it, and the ORDERS
// interchange that it bills in full. The address must have the same length as invoic.Sender.
func orderedInvoice(address string, n int64) (order, invoice []byte) {
	t := invoic.NewTemplate(0)
	t.From(address)
	orderNumber := fmt.Sprintf("BE-%010d", n)
	invoice = bytes.ReplaceAll(t.Set(n), []byte("BE-2026-88213"), []byte(orderNumber))
	invoice = bytes.ReplaceAll(invoice, []byte("DE999999999"), []byte(vatID(address)))

	segments := []string{
		"UNH+1+ORDERS:D:96A:UN:EAN008", "BGM+220+" + orderNumber + "+9", "DTM+137:20261103:102",
		"NAD+SU+" + address + "::9", "NAD+BY+" + invoic.Recipient + "::9", "CUX+2:EUR:9",
	}
	for segment := range strings.SplitSeq(string(invoice), "'\n") {
		switch tag, _, _ := strings.Cut(segment, "+"); tag {
		case "LIN", "PIA", "IMD", "PRI", "UNS":
			segments = append(segments, segment)
		case "QTY":
			segments = append(segments, strings.Replace(segment, "QTY+47", "QTY+21", 1))
		}
	}
	order = fmt.Appendf(nil, "UNB+UNOC:3+%[1]s:%[2]s+%[3]s:%[2]s+261103:0915+O%[4]d'%[5]s'UNT+%[6]d+1'UNZ+1+O%[4]d'",
		address, invoic.Qualifier, invoic.Recipient, n, strings.Join(segments, "'"), len(segments)+1)
	return order, invoice
}

// vatID returns the VAT identifier that [orderedInvoice] gives the supplier with an address.
func vatID(address string) string { return "DE9" + address[len(address)-8:] }
