package billing

import "testing"

func TestKeyedCopies(t *testing.T) {
	invoice := bill("RE-70716 10-12 note=88123")
	for name, c := range map[string]struct{ number, reference, date, total, want string }{
		"exchanged digits":                       {"RE-70761", "", "10-12", "100", TransposedNumber},
		"exchanged digits, another date":         {"RE-70761", "", "10-13", "100", ""},
		"exchanged digits, another total":        {"RE-70761", "", "10-12", "101", ""},
		"exchanged digits that are apart":        {"RE-70617", "", "10-12", "100", ""},
		"the next number":                        {"RE-70717", "", "10-12", "100", ""},
		"words around it":                        {"Rechnung RE-70716 Dez", "", "10-12", "100", SimilarNumber},
		"words around it, another date":          {"Rechnung RE-70716 Dez", "", "10-13", "100", ""},
		"words around a longer number":           {"Rechnung RE-707160 Dez", "", "10-12", "100", ""},
		"the delivery note":                      {"LS 88123", "", "10-12", "100", SameDelivery},
		"the delivery note as a reference":       {"B-5", "88123", "10-12", "100", SameDelivery},
		"the delivery note, another total":       {"LS 88123", "", "10-12", "40", ""},
		"that reference, another date":           {"B-5", "88123", "11-20", "100", SameDelivery},
		"that reference, another date and total": {"B-5", "88123", "11-20", "40", ""},
		"another reference and date":             {"B-5", "88124", "11-20", "100", ""},
		"another delivery note":                  {"LS 88124", "", "10-12", "100", ""},
		"payment reference, two days later":      {"", "RE-70716", "10-14", "100", SimilarNumber},
		"payment reference, next month":          {"", "RE-70716", "11-12", "100", ""},
		"another payment reference":              {"", "K-300", "10-12", "100", MissingNumber},
	} {
		t.Run(name, func(t *testing.T) {
			entry := OfEntry(Entry{Number: c.number, References: []string{c.reference}, Date: "2026-" + c.date, Amount: amount(c.total)})
			check(t, entry, invoice, SameSupplier, c.want)
			check(t, entry, invoice, OtherVendor, "")
		})
	}
}

func TestExchangedDigitsNeedAReceivedInvoiceAndALongNumber(t *testing.T) {
	row := func(number string, received bool) *Bill {
		return OfEntry(Entry{Number: number, Date: "2026-10-12", Amount: amount("100"), Received: received})
	}
	check(t, row("RE-70761", false), row("RE-70716", true), SameSupplier, TransposedNumber)
	check(t, row("RE-70761", false), row("RE-70716", false), SameSupplier, "")
	check(t, row("RE-112", false), row("RE-121", true), SameSupplier, "")
}

func TestHireCitesItsDeliveryInEveryPeriod(t *testing.T) {
	entry := OfEntry(Entry{Number: "B-5", References: []string{"88123"}, Date: "2026-09-30", Amount: amount("100")})
	check(t, entry, bill("RE-70716 10-31 note=88123 period=10-01/10-31"), SameSupplier, "")
}
