package detection

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/partners"
)

func isFile(i receiptlog.Interchange) bool { return dedup.IsFileKey(i.MessageID) }

// sendsFiles reports whether a partner sends unparsed files. Its lost messages count too, because the restore may have
// undone its opt-in.
func (r Recovery) sendsFiles(ctx context.Context, p *Partner) (bool, error) {
	if slices.ContainsFunc(p.Messages, func(m Message) bool { return slices.ContainsFunc(m.Interchanges, isFile) }) {
		return true, nil
	}
	configured, err := (&partners.Store{Pool: r.Pool}).Get(ctx, p.Partner)
	switch {
	case errors.Is(err, partners.ErrUnknown): // it was added after the backup
		return false, nil
	case err != nil:
		return false, fmt.Errorf("read the types of partner %s: %w", p.Partner, err)
	}
	return slices.Contains(configured.Types, msgtype.File), nil
}

// ResendRequest returns Partner.Text for messages that are known without a receipt log. With lostTests, it warns
// against resending the messages of the testing stage.
func (r Recovery) ResendRequest(ctx context.Context, p *Partner, lostTests bool) (string, error) {
	sendsFiles, err := r.sendsFiles(ctx, p)
	return resendRequest(p, lostTests, sendsFiles), err
}

// resendRequest returns the text that asks a partner to resend its lost messages. An unparsed file under a new transport
// ID is a new file, so a partner that sends such files is asked for only the listed ones.
//
// The request includes later messages, because other gateways, or a failed disk, may have lost more than this log shows.
func resendRequest(p *Partner, lostTests, sendsFiles bool) string {
	wanted, listed := "everything", min(len(p.Messages), 100)
	if sendsFiles {
		wanted, listed = "all EDI interchanges and e-invoices", len(p.Messages)
	}
	var b strings.Builder
	const form = "2006-01-02 15:04:05"
	fmt.Fprintf(&b, "We had to restore our EDI gateway from a backup. Messages that you sent between %s and %s "+
		"UTC were acknowledged but have been lost.\nPlease resend %s from that period and later, unchanged and "+
		"with the same references. ", p.First.UTC().Truncate(time.Second).Format(form), p.Last.UTC().Add(time.Second).Truncate(time.Second).Format(form), wanted)
	if p.Missing == 1 {
		b.WriteString("We know of 1 lost message.\n")
	} else {
		fmt.Fprintf(&b, "We know of %d lost messages.\n", p.Missing)
	}
	if sendsFiles {
		b.WriteString("Resend other files, such as CSV, only if they are listed below as \"file:\" and their SHA-256 digest. Send each " +
			"once, under its original message ID if you can: a file that arrives again under a new ID is processed twice.\n")
	}
	if lostTests {
		b.WriteString("Do not resend the tests from before going live: they would now be booked as real documents.\n")
	} else if !sendsFiles {
		b.WriteString("It is safe to resend other messages too. Messages that we still have are acknowledged as before and are not processed twice.\n")
	}
	for _, m := range p.Messages[:listed] {
		ids := []string{}
		for _, i := range m.Interchanges {
			if i.MessageID != m.MessageID {
				ids = append(ids, i.MessageID)
			}
		}
		if n := len(ids) - 5; n > 0 && !slices.ContainsFunc(m.Interchanges, isFile) {
			ids = append(ids[:5], fmt.Sprintf("and %d more", n+m.More))
		}
		fmt.Fprintf(&b, "- %s %s\n", m.At.UTC().Format(form), strings.Join(append([]string{m.MessageID}, ids...), ", "))
	}
	if n := p.Missing - listed; n > 0 {
		fmt.Fprintf(&b, "and %d more.\n", n)
	}
	return b.String()
}
