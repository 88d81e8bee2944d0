package cli

import (
	"time"

	"github.com/edigw/edigw/internal/platform/usage"
)

// documentSearch holds the document filters. A filter without an index must be combined with an indexed one or with
// a date range.
type documentSearch struct {
	Partner        string `placeholder:"ID" help:"Filter by partner."`
	Number         string `placeholder:"NUMBER" help:"Filter by document number."`
	NumberPrefix   string `placeholder:"TEXT" help:"Filter by the start of the document number."`
	MessageID      string `name:"message-id" placeholder:"KEY" help:"Filter by the deduplication key of the interchange that carried the document."`
	OrderReference string `placeholder:"NUMBER" help:"Filter by the order number in the document header."`
	SSCC           string `name:"sscc" placeholder:"NUMBER" help:"Filter by logistic unit (SSCC)."`
	Batch          string `placeholder:"NUMBER" help:"Filter by the batch or lot number of any line or package."`
	Class          string `placeholder:"WORD" help:"Filter by document class, such as invoice, despatch or order."`
	Live           bool   `help:"Exclude replaced, cancelled, held and test documents."`
	ReceivedFrom   string `placeholder:"TIME" help:"Select documents posted on or after this UTC date or time, such as 2026-11-28 or 2026-11-28T09:14:00Z."`
	ReceivedTo     string `placeholder:"TIME" help:"Select documents posted up to this UTC date (inclusive) or time (exclusive)."`
	ByArrival      bool   `help:"Apply these two limits to the time of arrival, so that a correction counts for the day on which it arrived."`
	IssueFrom      string `placeholder:"DAY" help:"Select documents issued on or after this date."`
	IssueTo        string `placeholder:"DAY" help:"Select documents issued on or before this date."`
	TypeCode       string `placeholder:"CODE" help:"Filter by UNTDID 1001 type code, such as 380 or 381."`
	Supplier       string `placeholder:"TEXT" help:"Filter by supplier ID or part of the supplier's name."`
	Buyer          string `placeholder:"TEXT" help:"Filter by buyer ID or part of the buyer's name."`
	LineOrder      string `placeholder:"NUMBER" help:"Filter by the order number on any line."`
	Item           string `placeholder:"ID" help:"Filter by the GTIN, supplier's item number or buyer's item number on any line."`
	Currency       string `placeholder:"CODE" help:"Filter by currency."`
	AmountFrom     string `placeholder:"NUMBER" help:"Minimum amount due."`
	AmountTo       string `placeholder:"NUMBER" help:"Maximum amount due."`
	State          string `placeholder:"WORD" help:"Filter by state: live or held."`
	Report         string `placeholder:"WORD" help:"Filter by the latest ERP status: taken, posted (booked), paid, refused or none."`
	Finding        string `placeholder:"CODE" help:"Filter by finding code."`
}

// conditions returns the filters as name-value pairs for the API.
func (s documentSearch) conditions() (pairs []string, err error) {
	live := ""
	if s.Live {
		live = "true"
	}
	byArrival := ""
	if s.ByArrival {
		byArrival = "true"
	}
	from, err := parseDateOrTime("--received-from", s.ReceivedFrom, 0)
	if err != nil {
		return nil, err
	}
	to, err := parseDateOrTime("--received-to", s.ReceivedTo, 1)
	if err != nil {
		return nil, err
	}
	return []string{"partner", s.Partner, "number", s.Number, "number_prefix", s.NumberPrefix, "message_id", s.MessageID,
		"order_reference", s.OrderReference, "sscc", s.SSCC, "batch", s.Batch, "class", s.Class, "live", live,
		"received_from", from, "received_to", to, "by_arrival", byArrival,
		"issue_from", s.IssueFrom, "issue_to", s.IssueTo, "type_code", s.TypeCode, "supplier", s.Supplier, "buyer", s.Buyer,
		"line_order", s.LineOrder, "item", s.Item, "currency", s.Currency, "amount_from", s.AmountFrom, "amount_to", s.AmountTo,
		"state", s.State, "report", s.Report, "finding", s.Finding}, nil
}

// parseDateOrTime converts a date or time to RFC 3339. A date becomes midnight UTC, plus the given number of days.
func parseDateOrTime(flag, text string, days int) (string, error) {
	if text == "" {
		return "", nil
	}
	if t, err := time.Parse(time.DateOnly, text); err == nil {
		return t.AddDate(0, 0, days).Format(time.RFC3339), nil
	}
	if _, err := time.Parse(time.RFC3339, text); err != nil {
		return "", usage.Errorf("%s must be a date such as 2026-11-28 or a time such as 2026-11-28T09:14:00Z, not %q", flag, text)
	}
	return text, nil
}
