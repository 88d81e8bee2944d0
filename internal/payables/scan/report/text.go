package report

import (
	"bufio"
	"fmt"
	"io"
	"math"

	"github.com/edigw/edigw/internal/payables/scan"
)

// Totals returns the opening lines of the summary, which are safe to print on a terminal.
func Totals(r *scan.Result) []string {
	lines := append(coverage(r), verdict(r))
	for _, t := range r.AtRisk {
		var parts []string
		if t.Certain.Sign() != 0 {
			parts = append(parts, money(t.Certain, t.Currency)+" "+certain)
		}
		if t.Possible.Sign() != 0 {
			parts = append(parts, money(t.Possible, t.Currency)+" "+possible)
		}
		lines = append(lines, "At risk: "+enumerate(parts)+".")
	}
	if notice := skippedNotice(r); notice != "" {
		lines = append(lines, notice)
	}
	return convert(lines, plain)
}

// Summary writes the totals, the first groups, how each ledger was read, and examples of skipped input.
func Summary(w io.Writer, r *scan.Result) error {
	return textWriter{Writer: bufio.NewWriter(w), groups: 5, examples: 2}.write(r)
}

// Text is like Summary, but omits nothing.
func Text(w io.Writer, r *scan.Result) error {
	return textWriter{Writer: bufio.NewWriter(w), groups: math.MaxInt, examples: math.MaxInt}.write(r)
}

type textWriter struct {
	*bufio.Writer
	groups   int // the number to list
	examples int // the repeats to list for each group, and the files for each cause
}

func (w textWriter) write(r *scan.Result) error {
	for _, total := range Totals(r) {
		w.line("%s", total)
	}
	groups, omitted := first(r.Groups, w.groups)
	for i, g := range groups {
		w.group(i+1, g)
	}
	if omitted > 0 {
		w.line("")
		w.line("The full report has %s.", counted(omitted, "more group", "more groups"))
	}
	for _, line := range Ledgers(r) {
		w.line("%s", line)
	}
	for _, list := range byCause(r) {
		w.line("")
		w.line("Skipped: %s (%s)", list[0].Cause, count(len(list)))
		shown, omitted := first(list, w.examples)
		for _, u := range shown {
			w.line("   %s: %s", u.Source, u.Detail)
		}
		w.more(omitted)
	}
	return w.Flush()
}

func (w textWriter) group(n int, g scan.Group) {
	risk := atRisk(g)
	if risk != "" {
		risk = ", " + risk + " at risk"
	}
	w.line("")
	w.line("%d. %s: %s%s", n, title(g), groupStatus(g), risk)
	w.line("   %s", g.Reason.Text)
	w.line("   Original  %s", location(g.Members[0]))
	repeats, omitted := first(g.Members[1:], w.examples)
	for _, m := range repeats {
		w.line("   Repeat    %s", location(m))
		if m.Reason.Text != g.Reason.Text {
			w.line("             %s", m.Reason.Text)
		}
		if len(m.CreditedBy) > 0 {
			w.line("   Credit    %s", creditedBy(m))
		}
	}
	w.more(omitted)
}

func location(m scan.Member) string {
	if m.BookedAs == nil {
		return m.Source.String()
	}
	return fmt.Sprintf("%s (booked in %s)", m.Source, m.BookedAs)
}

func (w textWriter) more(omitted int) {
	if omitted > 0 {
		w.line("   and %s more", count(omitted))
	}
}

// line writes exactly one line, whatever the arguments contain. Flush reports any error.
func (w textWriter) line(format string, args ...any) {
	fmt.Fprintln(w, plain(fmt.Sprintf(format, args...)))
}
