package cutover

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/invoices"
)

// stall is the time without progress after which Await fails.
const stall = 2 * time.Minute

// Await polls count until it returns at least want.
func Await(ctx context.Context, want int, count func() (int, error)) error {
	last, changed := 0, time.Now()
	for ctx.Err() == nil {
		n, err := count()
		switch {
		case err != nil || n >= want:
			return err
		case n != last:
			last, changed = n, time.Now()
		case time.Since(changed) > stall:
			return fmt.Errorf("only %d of %d have arrived", n, want)
		}
		time.Sleep(100 * time.Millisecond)
	}
	return ctx.Err()
}

// checkTranslator compares the translator's files with the new interchanges. A partner's originals are delivered in
// order, and the new ones were sent last, so any wrong file would arrive before they are complete.
func (r *run) checkTranslator(ctx context.Context, c *traffic) error {
	var got, want []string
	for _, ic := range c.fresh {
		want = append(want, ic.supplier.partner+": "+string(ic.content()))
	}
	err := Await(ctx, len(want), func() (int, error) {
		got = nil
		for _, partner := range c.partners() {
			folder := r.gateway.translatorFolder(partner)
			files, err := os.ReadDir(folder)
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return 0, err
			}
			for _, f := range files {
				content, err := os.ReadFile(filepath.Join(folder, f.Name()))
				if err != nil {
					return 0, err
				}
				got = append(got, partner+": "+string(content))
			}
		}
		return len(got), nil
	})
	return errors.Join(err, compare(got, want))
}

// awaitPaymentChecks waits until the connection's new invoices are checked, because a blocked one would enter the queue.
func (r *run) awaitPaymentChecks(ctx context.Context, c *traffic) error {
	return Await(ctx, len(c.fresh), func() (checked int, err error) {
		var page api.Page[api.Invoice]
		err = r.gateway.query(ctx, &page, "invoices", "list", "--all")
		for _, i := range page.Items {
			isChecked := i.Document != nil && i.Status != invoices.Received
			if isChecked && slices.Contains(c.partners(), i.Partner) {
				checked++
			}
		}
		return checked, err
	})
}

// checkQueue compares the work queue with the changed interchanges. It skips only the items of other connections.
func (r *run) checkQueue(ctx context.Context, c *traffic) error {
	if err := r.awaitPaymentChecks(ctx, c); err != nil {
		return fmt.Errorf("payment statuses: %w", err)
	}
	var queue api.Queue
	if err := r.gateway.query(ctx, &queue, "queue", "list", "--all"); err != nil {
		return err
	}
	var got, want []string
	for _, ic := range c.changed {
		want = append(want, "drift original_purged "+ic.supplier.partner+" "+ic.number())
	}
	for _, item := range queue.Items {
		ownsItem := func(other *traffic) bool { return other != c && slices.Contains(other.partners(), item.Partner) }
		if !slices.ContainsFunc(r.traffic, ownsItem) {
			got = append(got, strings.Join([]string{item.Kind, item.Cause, item.Partner, item.Number}, " "))
		}
	}
	return compare(got, want)
}

// contrl captures the sender, recipient and control reference of a CONTRL, and its UCI up to the action code.
var contrl = regexp.MustCompile(`(?s)UNB\+[^+]+\+([^+]+)\+([^+]+)\+[^+]+\+(\d+)[+'].*\+CONTRL:.*(UCI(?:\+[^+']+){4})`)

// checkAcknowledgements requires that the hub gets one positive CONTRL for each new interchange, addressed to its
// supplier and numbered in the supplier's continued sequence.
func (r *run) checkAcknowledgements(ctx context.Context, c *traffic) error {
	const acknowledged = "7" // UCI 0083
	us := address(invoic.Recipient)
	var got, want []string
	for _, ic := range c.fresh {
		them := address(ic.supplier.gln)
		want = append(want, fmt.Sprintf("%s to %s: UCI+%d+%s+%s+%s", us, them, ic.reference, them, us, acknowledged))
	}
	used := map[string]bool{}
	err := Await(ctx, len(want), func() (int, error) {
		payloads, err := c.Acknowledgements()
		for _, payload := range payloads {
			m := contrl.FindStringSubmatch(string(payload))
			if m == nil {
				return 0, fmt.Errorf("not a CONTRL: %q", payload)
			}
			from, to, reference, uci := m[1], m[2], m[3], m[4]
			if n, err := strconv.Atoi(reference); err != nil || n < firstControlNumber || used[to+" "+reference] {
				return 0, fmt.Errorf("control reference %s for %s does not continue the sequence", reference, to)
			}
			used[to+" "+reference] = true
			got = append(got, from+" to "+to+": "+uci)
		}
		return len(got), err
	})
	return errors.Join(err, compare(got, want))
}

// compare fails unless two lists have the same elements equally often. It quotes the first few differences.
func compare(got, want []string) error {
	const maxQuoted = 5
	surplus := map[string]int{}
	for _, s := range got {
		surplus[s]++
	}
	for _, s := range want {
		surplus[s]--
	}
	maps.DeleteFunc(surplus, func(_ string, n int) bool { return n == 0 })
	if len(surplus) == 0 {
		return nil
	}
	err := fmt.Errorf("got %d, want %d, with %d differences", len(got), len(want), len(surplus))
	for _, s := range slices.Sorted(maps.Keys(surplus))[:min(maxQuoted, len(surplus))] {
		err = fmt.Errorf("%w\n\t%+d × %.160q", err, surplus[s], s)
	}
	return err
}
