package gateway

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/compare"
)

// openHeldAlerts opens one alert for each class of document that is held in the interchange.
func (g *Gateway) openHeldAlerts(pl *plan, r *result) error {
	for _, class := range slices.Sorted(maps.Keys(r.checked.Reviews)) {
		review := r.checked.Reviews[class]
		held := slices.DeleteFunc(slices.Clone(r.checked.Held), func(i int) bool { return r.p.class(i).Name != class })
		numbers, err := g.documentNumbers(r.p, held[:min(len(held), dedup.NamedAtMost)])
		if err != nil {
			return err
		}
		phrase, severity := review.Phrase, compare.High
		if len(held) == 1 {
			phrase = cmp.Or(review.Detail, phrase)
		}
		if review.Critical {
			severity = compare.Critical
		}
		a := &dedup.Alert{Partner: r.p.owner.ID, ID: g.NewID(), Kind: dedup.KindDocument, MessageID: r.key.ID,
			Epoch: r.key.Epoch, State: "open", Class: string(compare.Business), Severity: string(severity),
			Documents: numbers, Test: r.p.isTest(), Headline: heldHeadline(class, numbers, len(held), phrase),
			Digests: [][]byte{slices.Clone(r.p.ic.PayloadSHA256[:])}}
		slices.SortFunc(review.Suspicions, func(a, b dedup.Suspicion) int { return cmp.Compare(a.Message, b.Message) })
		a.SetHeld(class, review.Originals)
		a.SetReview(review.Review)
		a.Detail = review.Difference.AddTo(a.Detail)
		pl.alerts = append(pl.alerts, a)
		g.cacheHold(a, r.p, review.Messages)
	}
	return nil
}

// maxHeadlineNumbers bounds the document numbers in a headline.
const maxHeadlineNumbers = 5

// heldHeadline describes total held documents. The first release takes the class from the first word.
func heldHeadline(class string, numbers []string, total int, phrase string) string {
	return class + " " + joinUpTo(numbers, total, maxHeadlineNumbers) + " " + phrase
}

// joinUpTo lists at most n of names, and says how many of total it omits.
func joinUpTo(names []string, total, n int) string {
	if len(names) <= n {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:n], ", "), total-n)
}
