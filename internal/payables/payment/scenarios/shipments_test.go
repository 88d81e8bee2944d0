//go:build integration && long

package scenarios_test

import (
	"fmt"
	"strings"
	"testing"
)

// send sends a document of acme about order PO-9, and runs the projections. kind is a message type with its BGM code, and
// line has the segments that follow the item.
func (r *rig) send(kind, number string, day int, header, line string) {
	r.T.Helper()
	message, code, _ := strings.Cut(kind, " ")
	code, function, _ := strings.Cut(code+" 9", " ")
	function, _, _ = strings.Cut(function, " ")
	body := fmt.Sprintf("UNH+1+%s:D:96A:UN'BGM+%s+%s+%s'DTM+137:202612%02d:102'%s", message, code, number, function, day, header)
	if message != "ORDERS" {
		body += "RFF+ON:PO-9'"
	}
	body += "NAD+SU+" + gln + "::9'NAD+BY+9520002000019::9'"
	if message == "DESADV" {
		body += "CPS+1'"
	} else {
		body += "CUX+2:EUR:4'"
	}
	body += "LIN+1++4006381333931:EN'" + line
	r.reference++
	r.Receive("acme", "", fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261221:09%02d+%[2]d'%sUNT+%d+1'UNZ+1+%[2]d'",
		gln, r.reference, body, strings.Count(body, "'")+1))
	r.Assess()
}

func (r *rig) order(quantity int) {
	r.T.Helper()
	r.MustApply(`{kind: Partner, id: acme, organisation: north, identifiers: [{qualifier: "14", id: "` + gln + `"}], documents: {opt_in: [order]}}`)
	r.send("ORDERS 220", "PO-9", 1, "", fmt.Sprintf("QTY+21:%d'PRI+AAA:10'UNS+S'", quantity))
}

func (r *rig) advise(number string, day int, header string, quantity int) {
	r.T.Helper()
	r.send("DESADV 351", number, day, header, fmt.Sprintf("QTY+12:%d'", quantity))
}

// bill sends an invoice or, if the number begins with G, a credit note.
func (r *rig) bill(number string, day int, header string, quantity, price int) {
	r.T.Helper()
	kind := "INVOIC 380"
	if strings.HasPrefix(number, "G") {
		kind = "INVOIC 381"
	}
	r.send(kind, number, day, header, fmt.Sprintf("QTY+47:%d'MOA+203:%d'PRI+AAA:%d'UNS+S'MOA+86:%[2]d'", quantity, quantity*price, price))
}

const onTheFifth, lading = "DTM+35:20261205:102'", "RFF+BM:7731'"

func TestInvoicesAreBalancedWithTheirShipments(t *testing.T) {
	for name, c := range map[string]struct {
		trade func(*rig)
		want  string
	}{
		"short load under a bill of lading": {func(r *rig) {
			r.advise("L1", 5, lading, 5)
			r.bill("R1", 5, lading, 10, 10)
			r.advise("L2", 6, "RFF+BM:7732'", 8)
			r.bill("R2", 6, "RFF+BM:7732'", 8, 10)
		}, "R1:blocked R2"},
		"cancelled advice": {func(r *rig) {
			r.advise("L1", 5, "", 10)
			r.send("DESADV 351 1", "L1", 5, "", "QTY+12:10'")
			r.bill("R1", 6, "RFF+DQ:L1'", 10, 10)
		}, "R1:blocked"},
		"equal loads, of which one is advised late": {func(r *rig) {
			r.order(100)
			r.advise("L1", 5, "RFF+BM:7741'", 10)
			r.advise("L2", 5, "RFF+BM:7742'", 10)
			r.advise("L9", 4, "RFF+BM:7749'", 50)
			for _, number := range []string{"R1", "R2", "R3", "R4"} {
				r.bill(number, 5, onTheFifth, 10, 10)
			}
			r.expectDuplicates("acme", "R1 R2 R3! R4!")
			r.advise("L3", 5, "RFF+BM:7743'", 10)
			r.bill("R0", 5, onTheFifth, 10, 10)
		}, "R1 R2 R3 R4! R0!"},
		"credit by order after the rebill": {func(r *rig) {
			r.bill("R1", 5, firstDelivery, 10, 10)
			r.bill("R2", 14, firstDelivery, 10, 9)
			r.bill("G1", 14, "", 10, 10)
		}, "R1 R2 G1"},
		"credit by order that fits two deliveries": {func(r *rig) {
			r.bill("R1", 5, firstDelivery, 10, 10)
			r.bill("R2", 6, secondDelivery, 10, 10)
			r.bill("G1", 14, "", 10, 10)
			r.bill("R3", 14, firstDelivery, 10, 9)
		}, "R1 R2 G1 R3!"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			c.trade(r)
			r.expectDuplicates("acme", c.want)
		})
	}
}

// sendMany sends one interchange with n messages of a type. message returns the segments of one, from BGM on.
func (r *rig) sendMany(kind string, n int, message func(i int) string) {
	r.T.Helper()
	r.reference++
	text := fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261221:09%02d+%[2]d'", gln, r.reference)
	var messages []string
	for i := range n {
		body := message(i)
		messages = append(messages, fmt.Sprintf("UNH+%d+%s:D:96A:UN'%sUNT+%d+%[1]d'", i+1, kind, body, strings.Count(body, "'")+2))
	}
	r.Receive("acme", "", fmt.Sprintf("%s%sUNZ+%d+%d'", text, strings.Join(messages, ""), n, r.reference))
	r.Assess()
}

func TestNoLimitReleasesAnInvoiceUnchecked(t *testing.T) {
	const parties = "NAD+SU+" + gln + "::9'NAD+BY+9520002000019::9'"
	t.Run("price of the oldest of 2,100 open orders", func(t *testing.T) {
		r := newRig(t)
		r.order(10)
		r.sendMany("ORDERS", 2100, func(i int) string {
			return fmt.Sprintf("BGM+220+BE-%d+9'DTM+137:20261202:102'%sCUX+2:EUR:9'LIN+1++A%[1]d:SA'QTY+21:1'PRI+AAA:5'UNS+S'", i, parties)
		})
		r.sendMany("INVOIC", 2, func(i int) string {
			return fmt.Sprintf("BGM+380+R%d+9'DTM+137:2026120%d:102'%sCUX+2:EUR:4'LIN+1++4006381333931:EN'"+
				"QTY+47:1'MOA+203:%d'PRI+AAA:%[4]d'UNS+S'MOA+86:%[4]d'", i+1, i+5, parties, 10+10*i)
		})
		r.expectDuplicates("acme", "R1 R2:blocked")
	})
	t.Run("short load under the oldest of 251 bills of lading", func(t *testing.T) {
		r := newRig(t)
		r.advise("L1", 5, lading, 5)
		r.sendMany("DESADV", 250, func(i int) string {
			return fmt.Sprintf("BGM+351+LS-%d+9'DTM+137:20261206:102'RFF+BM:9%03[1]d'RFF+ON:PO-9'%sCPS+1'LIN+1++4006381333931:EN'QTY+12:%d'", i, parties, i+20)
		})
		r.bill("R1", 7, lading, 10, 10)
		r.expectDuplicates("acme", "R1:blocked")
	})
	t.Run("excess over the last of 1,200 delivery notes", func(t *testing.T) {
		r := newRig(t)
		r.advise("LS-2199", 5, "", 5)
		r.sendMany("INVOIC", 1, func(int) string {
			var lines strings.Builder
			for i := range 1200 {
				fmt.Fprintf(&lines, "LIN+%d++4006381333931:EN'QTY+47:10'MOA+203:10'PRI+AAA:1'RFF+DQ:LS-%d'", i+1, 1000+i)
			}
			return "BGM+380+R1+9'DTM+137:20261206:102'" + parties + "CUX+2:EUR:4'" + lines.String() + "UNS+S'MOA+86:12000'"
		})
		r.expectDuplicates("acme", "R1:blocked")
	})
	t.Run("excess over an advice whose first invoice is one of 251", func(t *testing.T) {
		r := newRig(t)
		r.advise("L1", 5, "", 1000)
		bill := func(number, store, quantity int) string {
			return fmt.Sprintf("BGM+380+R%d+9'DTM+137:20261206:102'RFF+AAK:L1'%sNAD+DP+S%d::92'CUX+2:EUR:4'LIN+1++4006381333931:EN'"+
				"QTY+47:%d'MOA+203:%[4]d'PRI+AAA:1'UNS+S'MOA+86:%[4]d'", number, parties, store, quantity)
		}
		r.sendMany("INVOIC", 1, func(int) string { return bill(1, 1, 750) })
		r.sendMany("INVOIC", 250, func(i int) string { return bill(1000+i, 1000+i, 1) })
		r.sendMany("INVOIC", 1, func(int) string { return bill(2, 2, 500) })
		r.is("status of the excess", r.One(`select status from payment where number = 'R2'`), "blocked")
		r.is("status of the first invoice", r.One(`select status from payment where number = 'R1'`), "released")
	})
}
