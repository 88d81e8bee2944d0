package cli

import (
	"cmp"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/restore/recovery"
	"github.com/edigw/edigw/internal/store/approval"
)

var plainWord = regexp.MustCompile(`^[A-Za-z0-9_.,:/@=+-]+$`)

// shellWord quotes text for a POSIX shell, so that a command with a partner's text in it is safe to paste.
func shellWord(text string) string {
	if plainWord.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// commandList is a list of edigw command lines.
type commandList []string

// add appends a command. Each %s in format is replaced by a quoted value.
func (l *commandList) add(format string, values ...string) {
	quoted := make([]any, len(values))
	for i, v := range values {
		quoted[i] = shellWord(v)
	}
	*l = append(*l, "edigw "+fmt.Sprintf(format, quoted...))
}

// commandsFor returns the command that shows a queue item, followed by those that decide it. Words in capitals are for
// the user to fill in.
func commandsFor(item api.QueueItem) (l commandList) {
	if p := item.Problem; p != nil {
		l.add("queue --problem %s", item.ID)
		switch p.Action {
		case api.ActionReevaluate, api.ActionResolve, api.ActionAcknowledge:
			l.add("queue resolve %s --dry-run", item.ID)
		case api.ActionDecide:
			if p.Suggested == "process_as_new" {
				l.add("queue resolve %s --decision process_as_new --reason number_reused --dry-run", item.ID)
			} else {
				l.add("queue resolve %s --decision WORD --reason CODE --dry-run", item.ID)
			}
		case api.ActionApprove:
			l.add("queue resolve %s --decision approve --dry-run", item.ID)
		case api.ActionRetry:
			l.add("queue resolve %s", item.ID)
		}
		if item.Cause == "skipped_documents" {
			l.add("subscriptions backfill %s", item.Supplier)
		}
		if len(item.Diagnoses) > 0 && item.Cause != "unread_file" && item.Cause != "refused_submission" {
			l.add("messages failures")
		}
		if item.Dismissible {
			l.add("queue dismiss %s", item.ID)
		}
		return l
	}
	// The console's page identifies the record that the item is about, such as a source or a document.
	page, err := url.Parse(item.Page)
	if err != nil {
		page = &url.URL{}
	}
	record := path.Base(page.Path)

	if item.Proposed != nil {
		item.Kind = api.QueueApproval
	}
	switch id := item.ID; item.Kind {
	case api.QueueDrift, api.QueueDuplicate:
		l.add("drift show %s", id)
		l.add("drift decide %s --decision WORD --reason CODE", id)
	case api.QueueApproval:
		switch item.ProposalKind {
		case approval.Release:
			l.add("documents show %s", id)
		case approval.Mail:
			l.add("sources preview %s %s", record, id)
		case approval.PaymentChecks: // the preview of the approval has its effects
		case approval.GoLive:
			l.add("partners checklist %s", item.Partner)
		default:
			l.add("drift show %s", id)
		}
		l.add("queue approvals %s", id)
	case api.QueuePayment:
		l.add("documents show %s", id)
		if item.Risk == "critical" {
			l.add("invoices release %s --confirmation TEXT --note TEXT", id)
		} else {
			l.add("invoices release %s --note TEXT", id)
		}
		if returnsWithEveryInvoice(item.Cause) {
			l.add("invoices release %s --standing --note TEXT", id)
		}
		l.add("invoices reject %s --note TEXT", id)
	case api.QueueERP:
		l.addForERP(item, record)
	case api.QueueMail:
		l.add("sources preview %s %s", record, id)
		l.add("queue assign-email %s --partner %s", id, cmp.Or(item.Partner, "PARTNER"))
		l.add("sources dismiss %s %s --reason TEXT", record, id)
	case api.QueueSend:
		l.addForSend(item)
	case api.QueueFailure:
		l.addForFailure(item, record, page.Query())
	case api.QueueWarning:
		l.addForWarning(item, record)
	}
	if item.Dismissible {
		l.add("queue dismiss %s", item.ID)
	}
	return l
}

// addForERP handles the items about an invoice, and those about a destination, whose name is in item.Supplier.
func (l *commandList) addForERP(item api.QueueItem, document string) {
	switch destination := item.Supplier; item.Cause {
	case api.CauseUnconfirmed:
		l.add("erp invoices --unconfirmed --destination %s", destination)
	case "paused":
		l.add("erp show %s", destination)
		l.add("erp test %s", destination)
	case api.CauseEarlier:
		l.add("invoices list --status released")
		l.add("erp backfill %s --since DATE", destination)
	case "advices-unconfirmed":
		l.add("erp invoices --advices --unconfirmed --destination %s", destination)
	case "books-expired":
		l.add("erp show %s", destination)
		l.add("erp import %s KIND FILE", destination)
	case "register-failed", "books-failed", "vendors-skipped":
		l.add("erp show %s", destination)
		l.add("erp refresh %s", destination)
	default:
		l.add("erp invoices --attention --partner %s", item.Partner)
		l.add("erp decide %s --as ACTION --note TEXT", document)
	}
}

func (l *commandList) addForSend(item api.QueueItem) {
	if item.Cause == "paused" {
		l.add("partners ping %s", item.Partner)
		l.add("outbound queues resume %s", item.Partner)
		return
	}
	actions := []string{"resend", "close"}
	switch outbound.Status(item.Cause) {
	case outbound.Held:
		actions = []string{"release", "cancel"}
	case outbound.Rejected:
		actions = []string{"reissue", "close"}
	case "order_rejected": // the order has arrived, so sending it again changes nothing
		actions = []string{"close"}
	case "set_aside":
		actions = []string{"resend", "cancel"}
	}
	l.add("outbound messages show %s", item.ID)
	for _, action := range actions {
		l.add("outbound messages %s %s --note TEXT", action, item.ID)
	}
}

func (l *commandList) addForFailure(item api.QueueItem, record string, query url.Values) {
	switch partner := item.Partner; item.Cause {
	case "dead_letter":
		key := query.Get("message_id")
		l.add("messages show %s %s", partner, key)
		l.add("messages deadletters replay %s %s", partner, key)
		l.add("messages deadletters discard %s %s --reason CODE", partner, key)
	case "unchecked_duplicates":
		l.add("messages re-evaluate --all --dry-run")
		l.add("messages re-evaluate --all")
		l.add("messages deadletters discard PARTNER KEY --reason CODE")
	case "stuck_task":
		l.add("outbound tasks list --partner %s", partner)
		l.add("outbound tasks resolve %s EVENT --as WORD --note TEXT", partner)
	case "parked_events":
		l.add("subscriptions parked %s --partner %s", record, partner)
		l.add("subscriptions resend %s %s", record, partner)
	case "to_reverse":
		l.add("subscriptions parked %s --partner %s", record, partner)
		l.add("subscriptions dismiss %s %s EVENT --reason TEXT", record, partner)
	case "subscription":
		l.add("subscriptions show %s", record)
		l.add("subscriptions test %s", record)
	case "source":
		l.add("sources show %s", record)
		l.add("sources test %s", record)
	case "skipped_documents":
		l.add("subscriptions backfill %s", record)
	case "unread_file":
		l.add("messages list --partner %s", partner)
	case "archive":
		l.add("archive status")
	case "backup":
		l.add("database backup DIR --keep 7")
	case api.CauseJobFailed:
		l.add("doctor")
		l.add("queue retry %s", item.ID)
	case recovery.CauseLostMessages, recovery.CauseNewEventIDs, recovery.CauseNewDocumentIDs:
		l.add("database recovery show")
		if partner != "" {
			l.add("database recovery close %s", partner)
		}
	case recovery.CauseUncertainOriginals:
		l.add("subscriptions parked %s", record)
		l.add("database recovery originals deliver")
	case recovery.CauseUncertainVersion:
		l.add("documents show %s", record)
	case "long_transaction":
		l.add("doctor")
	default:
		l.add("messages failures")
	}
}

func (l *commandList) addForWarning(item api.QueueItem, record string) {
	switch {
	case item.Cause == "gap":
		l.add("messages gaps list --partner %s", item.Partner)
		l.add("messages gaps dismiss %s %s --reason TEXT", item.Partner, item.ID)
	case item.Cause == "test_flagged":
		l.add("documents list --partner %s", item.Partner)
	case item.Cause == "testing_stage":
		l.add("partners checklist %s", item.Partner)
	case item.Cause == "response":
		l.add("documents show %s", record)
	case item.Cause == "certificate" && item.Partner == "":
		l.add("keys list")
		l.add("keys rotate %s LABEL --to NEW-LABEL", item.Supplier)
	case item.Cause == "certificate":
		l.add("partners sheet %s", item.Partner)
		l.add("partners certificates add %s FILE", item.Partner)
	case item.Cause == "silent_partner":
		l.add("partners baseline %s", item.Partner)
	}
}

// returnsWithEveryInvoice reports whether the cause of a blocked payment is normally a habit of the supplier, so that
// only a standing release ends it.
func returnsWithEveryInvoice(cause string) bool {
	return cause == "supplier-collects" || cause == "unknown-effect"
}
