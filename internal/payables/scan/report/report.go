// Package report presents the result of a scan as text, CSV, JSON or HTML. Each format escapes the text that comes from
// suppliers and file names.
package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/scan"
	"github.com/edigw/edigw/internal/platform/display"
)

// The statuses of a repeat or a group.
const (
	certain  = "certain"
	possible = "possible"
	credited = "credited"
)

func status(isCertain, isCredited bool) string {
	switch {
	case isCredited:
		return credited
	case isCertain:
		return certain
	}
	return possible
}

func groupStatus(g scan.Group) string   { return status(g.Certain, g.Credited) }
func repeatStatus(m scan.Member) string { return status(m.Certain, len(m.CreditedBy) > 0) }

// Compared returns the number of documents and ledger entries that a scan compared.
func Compared(r *scan.Result) int { return r.Invoices + r.Advices + r.Entries }

// countRepeats returns the number of repeats with each status.
func countRepeats(r *scan.Result) map[string]int {
	counts := map[string]int{}
	for _, g := range r.Groups {
		for _, m := range g.Members[1:] {
			counts[repeatStatus(m)]++
		}
	}
	return counts
}

// verdict states the outcome in one line.
func verdict(r *scan.Result) string {
	switch {
	case Compared(r) == 0:
		return "Nothing was compared: no invoice, despatch advice or ledger entry could be read."
	case len(r.Groups) == 0 && len(r.Unreadable) > 0:
		return "No duplicates found, but the scan is incomplete."
	case len(r.Groups) == 0:
		return "No duplicates found."
	}
	counts, total := countRepeats(r), 0
	var parts []string
	for _, s := range []string{certain, possible, credited} {
		if counts[s] > 0 {
			total += counts[s]
			parts = append(parts, count(counts[s])+" "+s)
		}
	}
	return "Found " + counted(total, "duplicate", "duplicates") + ": " + enumerate(parts) + "."
}

// coverage describes the input.
func coverage(r *scan.Result) []string {
	var parts []string
	add := func(n int, one, many string) {
		if n > 0 {
			parts = append(parts, counted(n, one, many))
		}
	}
	add(r.Invoices, "invoice", "invoices")
	add(r.Advices, "despatch advice", "despatch advices")
	add(r.Orders, "order document", "order documents")
	add(r.Entries, "ledger entry", "ledger entries")
	scanned := "Scanned " + counted(r.Files, "file", "files")
	if parts != nil {
		scanned += " with " + enumerate(parts)
	}
	lines := []string{scanned + "."}
	if r.Others > 0 {
		lines = append(lines, "Left out "+counted(r.Others, "other record", "other records")+
			" (such as payments, tests and cancelled entries).")
	}
	return lines
}

// skippedNotice returns "" if all input was compared.
func skippedNotice(r *scan.Result) string {
	if len(r.Unreadable) == 0 {
		return ""
	}
	rows, doubtful := 0, 0
	for _, u := range r.Unreadable {
		if u.Cause == scan.DoubtfulNumbers {
			doubtful++
		} else if u.Cause == scan.InvalidLedger && u.Source.Row > 0 {
			rows++
		}
	}
	var skipped, sentences []string
	if others := len(r.Unreadable) - rows - doubtful; others > 0 {
		skipped = append(skipped, counted(others, "file or document", "files or documents"))
	}
	if rows > 0 {
		skipped = append(skipped, counted(rows, "ledger row", "ledger rows"))
	}
	if skipped != nil {
		sentences = append(sentences, "Skipped "+enumerate(skipped)+", which may hide duplicates.")
	}
	if doubtful > 0 {
		sentences = append(sentences, "The invoice numbers of "+counted(doubtful, "ledger", "ledgers")+
			" are doubtful, which may hide duplicates.")
	}
	return strings.Join(sentences, " ")
}

// byCause groups the skipped input, with the commonest cause first.
func byCause(r *scan.Result) (causes [][]scan.Unreadable) {
	for _, u := range r.Unreadable {
		i := slices.IndexFunc(causes, func(list []scan.Unreadable) bool { return list[0].Cause == u.Cause })
		if i < 0 {
			i = len(causes)
			causes = append(causes, nil)
		}
		causes[i] = append(causes[i], u)
	}
	slices.SortStableFunc(causes, func(a, b []scan.Unreadable) int { return len(b) - len(a) })
	return causes
}

// causeCode returns a form such as "unknown-format".
func causeCode(c scan.Cause) string { return strings.ToLower(strings.ReplaceAll(string(c), " ", "-")) }

// title returns a form such as "Acme, invoice RE-1".
func title(g scan.Group) string {
	const longest = 60
	m := g.Members[0]
	supplier := cmp.Or(supplierName(m), "Supplier "+cmp.Or(m.SupplierID, "unknown"))
	return display.Shorten(supplier, longest) + ", " +
		strings.ReplaceAll(string(g.Kind), "-", " ") + " " + display.Shorten(cmp.Or(m.Number, "without a number"), longest)
}

// supplierName returns "" if the input has only an ID.
func supplierName(m scan.Member) string {
	if m.Supplier == m.SupplierID {
		return ""
	}
	return m.Supplier
}

// atRisk returns "" if a group has no amount at risk.
func atRisk(g scan.Group) string {
	if g.AtRisk.Sign() == 0 {
		return ""
	}
	return money(g.AtRisk, g.Currency)
}

// money formats an amount with at least two decimal places. It never rounds, and returns "" for an absent amount.
func money(n model.Number, currency string) string {
	if !n.Valid() {
		return ""
	}
	whole, fraction, _ := strings.Cut(n.Decimal().String(), ".")
	return strings.TrimSpace(thousands(whole) + "." + fraction + "00"[min(len(fraction), 2):] + " " + currency)
}

func thousands(digits string) string {
	for i := len(digits) - 3; i > 0 && digits[i-1] != '-'; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

func count(n int) string { return thousands(strconv.Itoa(n)) }

func counted(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return count(n) + " " + many
}

// enumerate returns a form such as "a, b and c".
func enumerate(parts []string) string {
	if last := len(parts) - 1; last > 0 {
		return strings.Join(parts[:last], ", ") + " and " + parts[last]
	}
	return strings.Join(parts, "")
}

func bookedAs(m scan.Member) string {
	if m.BookedAs == nil {
		return ""
	}
	return m.BookedAs.String()
}

func creditedBy(m scan.Member) string {
	return strings.Join(convert(m.CreditedBy, scan.Source.String), "; ")
}

var lineBreaks = strings.NewReplacer("\r\n", " ", "\n", " ", "\t", " ")

// plain returns text as one line of valid UTF-8, without control or bidirectional formatting characters.
func plain(text string) string { return display.Printable(lineBreaks.Replace(text)) }

// first returns at most n elements, and the number of the others.
func first[T any](list []T, n int) (shown []T, omitted int) {
	n = min(n, len(list))
	return list[:n], len(list) - n
}

// convert applies f to each element. The result is never nil.
func convert[T, U any](list []T, f func(T) U) []U {
	converted := make([]U, len(list))
	for i, v := range list {
		converted[i] = f(v)
	}
	return converted
}
