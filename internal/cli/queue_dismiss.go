package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

type queueDismiss struct {
	queueItemRefs
	Note   string    `placeholder:"TEXT" help:"Reason, for the audit log."`
	DryRun bool      `help:"Show what would be given up, without changing anything."`
	Until  time.Time `placeholder:"TIME" help:"Dismiss only what had occurred by the time that a dry run has printed."`
	Yes    bool      `help:"Do not ask for confirmation. The command asks only on a terminal."`
	actionFlags
}

func (c *queueDismiss) Run(a *app) error {
	ids, err := a.queueItemIDs(c.connection, c.Partner, c.Items, func(item api.QueueItem) bool { return item.Dismissible })
	if err != nil {
		return err
	}
	asked := api.QueueDismissal{Items: ids, Note: c.Note, DryRun: c.DryRun, Until: c.Until}
	if !c.DryRun && !c.Yes && a.isInteractive() {
		if err := c.confirm(a, &asked); err != nil {
			return err
		}
	}
	var result api.QueueDismissed
	body, err := a.call(c.connection, http.MethodPost, "/queue/dismiss", nil, asked, &result)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	outcome := fmt.Sprintf("%d of %d dismissed", result.Dismissed, max(len(c.Items), result.Dismissed))
	if c.DryRun {
		outcome = "This was a dry run; nothing was changed."
		if !result.Until.IsZero() {
			outcome += " To dismiss no more than this, add --until " + result.Until.Format(time.RFC3339Nano)
		}
	}
	_, err = fmt.Fprintf(a.stdout, "%s%s\n", describeDismissal(result), outcome)
	return err
}

// confirm shows what a dismissal gives up and asks the user, and then limits the dismissal to that.
func (c *queueDismiss) confirm(a *app, asked *api.QueueDismissal) error {
	dryRun := *asked
	dryRun.DryRun = true
	var preview api.QueueDismissed
	if _, err := a.call(c.connection, http.MethodPost, "/queue/dismiss", nil, dryRun, &preview); err != nil {
		return err
	}
	if preview.Dismissed == 0 {
		return errors.New("nothing was dismissed: the queue has no such item; list the items with `edigw queue`")
	}
	if _, err := fmt.Fprintf(a.stderr, "%sA dismissal cannot be undone. Dismiss? [y/N] ", describeDismissal(preview)); err != nil {
		return err
	}
	answer, err := bufio.NewReader(a.stdin).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer != "y" && answer != "yes" {
		return errors.New("nothing was dismissed")
	}
	asked.Until, asked.Count = preview.Until, preview.Count
	return nil
}

// describeDismissal returns the lines that say what is given up.
func describeDismissal(d api.QueueDismissed) (text string) {
	if d.Count == 0 {
		return ""
	}
	for _, summary := range d.Summaries {
		text += display.Printable(summary) + "\n"
	}
	var amounts []string
	for _, m := range d.Amounts {
		amounts = append(amounts, display.Printable(fmt.Sprint(m.Amount, " ", m.Currency)))
	}
	switch {
	case amounts == nil:
		amounts = []string{"not known"}
	case d.Partial:
		amounts = append(amounts, "and more that is not known")
	}
	return text + fmt.Sprintf("Count: %d. Amount: %s.\n", d.Count, strings.Join(amounts, ", "))
}

// isInteractive reports whether a user can answer a question on standard input.
func (a *app) isInteractive() bool {
	in, ok := a.stdin.(device)
	if !ok || !terminal(in) {
		return false
	}
	st, err := in.Stat()
	null, nullErr := os.Stat(os.DevNull) // it is a character device too
	return err == nil && (nullErr != nil || !os.SameFile(st, null))
}
