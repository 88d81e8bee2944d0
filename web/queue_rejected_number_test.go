package web

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/transport/client"
)

func TestRejectionNamesTheRejectedDocument(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Gateway.Formats = formats.All(nil)
	now := time.Now().UTC()
	// The arguments of each message are its reference, number, date and quantity.
	messages := map[string]string{
		"INVOIC": "UNH+%d+INVOIC:D:96A:UN'BGM+380+%s+9'DTM+137:%s:102'CUX+2:EUR:4'LIN+1++%[2]s:SA'QTY+47:%[4]s'MOA+203:36'PRI+AAA:4'UNS+S'MOA+77:36'UNT+11+%[1]d'",
		"DESADV": "UNH+%d+DESADV:D:96A:UN'BGM+351+%s+9'DTM+137:%s:102'CPS+1'LIN+1++%[2]s:SA'QTY+12:%[4]s'UNT+7+%[1]d'",
		"ORDERS": "UNH+%d+ORDERS:D:96A:UN'BGM+220+%s+9'DTM+137:%s:102'LIN+1++%[2]s:SA'QTY+21:%[4]s'UNS+S'UNT+7+%[1]d'",
		"ORDCHG": "UNH+%d+ORDCHG:D:96A:UN'BGM+230+%s+4'DTM+137:%s:102'RFF+ON:PO-1'LIN+1+3+%[2]s:SA'QTY+21:%[4]s'UNS+S'UNT+8+%[1]d'",
		"ORDRSP": "UNH+%d+ORDRSP:D:96A:UN'BGM+231+%s+29'DTM+137:%s:102'RFF+ON:PO-1'LIN+1++%[2]s:SA'QTY+21:%[4]s'UNS+S'UNT+8+%[1]d'",
		"810":    "ST*810*000%d~BIG*%[3]s*%[2]s~IT1*1*%[4]s*EA*4**VP*%[2]s~TDS*3600~SE*5*000%[1]d~",
	}
	control := 0
	for _, acceptance := range []string{"message", "interchange"} {
		r.MustApply(fmt.Sprintf(`{kind: Partner, id: %[1]s, organisation: north, identifiers: [{qualifier: ZZ, id: %[1]s}],
			acceptance: %[1]s, documents: {opt_in: [order, order_response]}}`, acceptance))
		for messageType, message := range messages {
			for fault, values := range map[string][2]string{"date": {"20261341", "9"}, "number": {"20261127", "9x"}} {
				control++
				good, bad := fmt.Sprintf("GOOD-%d-A", control), fmt.Sprintf("BAD-%d-A", control)
				body := fmt.Sprintf(message, 1, good, "20261127", "9") + fmt.Sprintf(message, 2, bad, values[0], values[1])
				text := fmt.Sprintf("UNB+UNOC:3+%s:ZZ+9520002000019:14+%s+%d'%sUNZ+2+%[3]d'", acceptance, now.Format("060102:1504"), control, body)
				if messageType == "810" {
					text = fmt.Sprintf("ISA*00*          *00*          *ZZ*%-15s*14*9520002000019  *%s*U*00401*%09d*0*P*>~"+
						"GS*IN*%[1]s*NORTH*20%[2]s*%[3]d*X*004010~%sGE*2*%[3]d~IEA*1*%09[3]d~", acceptance, now.Format("060102*1504"), control, body)
				}
				name := fmt.Sprintf("%s with an invalid %s, acceptance by %s", messageType, fault, acceptance)

				item := r.Receive(acceptance, "", text).Items[0].JSON
				var receipt gateway.InterchangeReceipt
				if err := json.Unmarshal(item, &receipt); err != nil || len(receipt.Documents) != 2 ||
					receipt.Documents[1].Number != bad || receipt.Documents[1].State != "refused" {
					t.Errorf("%s: the response is %s", name, item)
				}
				result := client.Result{Answer: fmt.Appendf(nil, `{"interchanges": [%s]}`, item)}
				if errs, warnings := result.Errors(), strings.Join(result.Warnings(), "\n"); len(errs) == 0 || strings.Contains(warnings, "issue-date-missing") {
					t.Errorf("%s: the command reports the errors %q and the warnings %q", name, errs, warnings)
				}

				others := map[string]int{"message": 0, "interchange": 1}[acceptance]
				var all, found, ofGood api.Queue
				r.Get(accounts.Operator, "/queue?kind=failure&partner="+acceptance, &all)
				r.Get(accounts.Operator, "/queue?kind=failure&q="+bad, &found)
				r.Get(accounts.Operator, "/queue?kind=failure&q="+good, &ofGood)
				if len(found.Items) != 1 || len(ofGood.Items) != others {
					t.Fatalf("%s: the searches find %+v and %+v", name, found.Items, ofGood.Items)
				}
				for _, row := range all.Items {
					if row.ID == found.Items[0].ID && (row.Number != bad || row.More != others || row.Amount.Valid() ||
						strings.HasPrefix(row.Summary, "A message was rejected") != (others == 0)) {
						t.Errorf("%s: the row is %+v", name, row)
					}
				}
			}
		}
	}
	r.nothingFailed()
}
