package cases_test

import (
	"fmt"
)

// invoic is an INVOIC under a reference and with a number and an amount.
func invoic(ref, number, amount string) string {
	return fmt.Sprintf("UNB+UNOC:3+9520001000010:14+9520002000019:14+261129:1015+%s'UNH+1+INVOIC:D:96A:UN:EAN008'BGM+380+%s+9'DTM+137:20261127:102'RFF+ON:BE-55012'"+
		"NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'CUX+2:EUR:4'LIN+1++9520001000018:EN'QTY+47:10'MOA+203:%[3]s'PRI+AAA:10.00'UNS+S'MOA+77:119.00'MOA+79:%[3]s'TAX+7+VAT+++:::19+S'MOA+124:19.00'UNT+17+1'UNZ+1+%[1]s'", ref, number, amount)
}

// asks are further header fields of a request.
const (
	asksMDN    = "Disposition-Notification-To: edi@talquist.example\r\n"
	asksSigned = asksMDN + "Disposition-Notification-Options: signed-receipt-protocol=optional, pkcs7-signature; signed-receipt-micalg=optional, sha-512\r\n"
)

// post sends a payload as talquist's message of an id.
func (r *rig) post(id, fields, payload string) *mdn {
	r.t.Helper()
	return r.rawBytes(fmt.Appendf(nil, "POST /as2 HTTP/1.1\r\nHost: gw\r\nAS2-From: TALQUIST-AS2\r\nAS2-To: NORDHAFEN-AS2\r\nMessage-ID: <%s@talquist.example>\r\nContent-Type: application/EDIFACT\r\n%sContent-Length: %d\r\n\r\n%s",
		id, fields, len(payload), payload))
}

const (
	positive = "200 unsigned processed"
	negative = "200 unsigned processed/error: unexpected-processing-error"
)
