package targets

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/problemevent"
)

// problemNews is an event about a row of the work queue.
type problemNews struct {
	*outbox.Record
	data problemevent.Data
	end  string // how it has ended, if this event or a later one in the same email reports that
}

// splitProblems separates the events about problems from the others. The worst open problem comes first.
func splitProblems(batch []*outbox.Record) (problems []problemNews, others []*outbox.Record) {
	for _, r := range batch {
		p := problemNews{Record: r}
		if !strings.HasPrefix(r.Type, problemevent.Prefix) || json.Unmarshal(r.Body, &p.data) != nil {
			others = append(others, r)
			continue
		}
		switch {
		case p.data.End != "":
			p.end = p.data.End
		case p.data.Dismissed:
			p.end = problemevent.Dismissed
		case r.Type == problemevent.Closed: // an earlier release did not tell an expiry from a fix
			p.end = "ended"
		}
		for i := range problems {
			if problems[i].data.ID == p.data.ID {
				problems[i].end = cmp.Or(problems[i].end, p.end)
			}
		}
		problems = append(problems, p)
	}
	rank := func(first bool) int {
		if first {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(problems, func(a, b problemNews) int {
		return cmp.Or(rank(a.end == "")-rank(b.end == ""), problemevent.CompareRisks(a.data.Risk, b.data.Risk), rank(a.data.Stops)-rank(b.data.Stops))
	})
	return problems, others
}

// headline names the state of the problem, and then the problem.
func (p problemNews) headline() string {
	state := p.data.Risk + " risk"
	switch {
	case p.Type == problemevent.Closed:
		state = p.end + ", reported earlier as" // the event repeats earlier words, whose count may have grown since
	case p.end != "":
		state += ", since " + p.end
	case p.data.Stops:
		state = "traffic blocked"
	}
	return state + ": " + cmp.Or(p.data.Words, "problem "+p.data.ID)
}

// subjectOfProblems names the worst problem of an email with the given number of events.
func subjectOfProblems(worst problemNews, events int) string {
	subject := fmt.Sprintf("edigw: %s: %s", worst.Partner, worst.headline())
	if events == 1 {
		return subject
	}
	return fmt.Sprintf("%s (and %d more)", shortText(subject, 100), events-1)
}

func (m *Mail) writeProblem(b *strings.Builder, p problemNews) {
	fmt.Fprintf(b, "%s\r\n", shortText(p.headline(), 400))
	switch p.data.End {
	case problemevent.Expired:
		b.WriteString("  This problem was not resolved. It has left the queue because of its age, and documents may be missing.\r\n")
	case problemevent.Dismissed:
		b.WriteString("  This problem was not resolved. An operator has dismissed it, or a part of it.\r\n")
	}
	if p.data.DismissedCount > 0 {
		fmt.Fprintf(b, "  Count given up: %d\r\n", p.data.DismissedCount)
	}
	for _, sum := range p.data.DismissedAmounts {
		fmt.Fprintf(b, "  Known amount given up: %s %s\r\n", sum.Amount, shortText(sum.Currency, 10))
	}
	if p.data.PeakCount > p.data.Count {
		fmt.Fprintf(b, "  Its count had since risen to %d.\r\n", p.data.PeakCount)
	}
	if m.Console != "" && p.data.Page != "" {
		fmt.Fprintf(b, "  %s\r\n", shortText(m.Console+p.data.Page, 900))
	}
	fmt.Fprintf(b, "  %s  %s  event %s\r\n\r\n", p.At.UTC().Format("2006-01-02 15:04:05Z"), p.Type, p.PublishedID())
}
