package recovery

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/restore/detection"
)

// rule says what becomes of an audited action that a restore has removed. The zero value lists it, so that an action of a
// later release is not forgotten.
type rule struct {
	again    effect // what applies again
	ignored  string // why it is neither logged nor listed
	frequent bool   // programs take it for every document, so the response does not wait for the receipt log
}

// effect selects the data that Keeper.describe records, and thereby the function that applies it again.
type effect int

const (
	noEffect effect = iota
	rejection
	release
	booking
	importing
	settingChange
	destinationChange
	rightChange
	withdrawal
	retirement
	safeguard
	registerChange
	discarding
	driftDecision
)

var (
	onlyListed = rule{}

	changesNothing = rule{ignored: "it changes no stored data"}
	undecided      = rule{ignored: "it decides nothing, and its subject remains open"}
	partOfAnother  = rule{ignored: "it is part of another action, which has its own rule"}
	askedAgain     = rule{ignored: "the work runs again, or returns to the work queue"}
	ofOneRestore   = rule{ignored: "every restore pauses outbound delivery, and needs its own answers"}
)

// rules has the rule of every audited action. TestEveryAuditedActionHasARule compares it with the source code.
var rules = map[string]rule{
	"payment.rejected":             {again: rejection},
	"payment.released":             {again: release},
	"erp.manual":                   {again: booking},
	"erp.resend":                   {again: booking},
	"erp_destination.books_loaded": {again: importing},
	"import.finished":              {again: importing},
	"partners.applied":             {again: settingChange},
	"partner.changed":              {again: settingChange},
	"partner.restored":             {again: settingChange},
	"erp_destination.applied":      {again: destinationChange},
	"user.role":                    {again: rightChange},
	"user.amounts":                 {again: rightChange},
	"user.payloads":                {again: rightChange},
	"token.revoked":                {again: withdrawal},
	"partner_token.revoked":        {again: withdrawal},
	"user.disabled":                {again: withdrawal},
	"user.password":                {again: withdrawal},
	"user.unlinked":                {again: withdrawal},
	"source.paused":                {again: withdrawal},
	"source.deleted":               {again: withdrawal},
	"subscription.paused":          {again: withdrawal},
	"subscription.deleted":         {again: withdrawal},
	"key.retired":                  {again: retirement},
	"legal_hold.added":             {again: safeguard},
	"retention.paused":             {again: safeguard},
	"payment.standing_revoked":     {again: safeguard},
	"suppliers.loaded":             {again: registerChange},
	"message.discarded":            {again: discarding},
	"drift.decided":                {again: driftDecision},
	"drift.approved":               {again: driftDecision},
	"drift.messages_decided":       {again: driftDecision},
	"drift.messages_approved":      {again: driftDecision},

	"document.reported":            {frequent: true},
	"acknowledgement.sent":         onlyListed,
	"as2.sent":                     onlyListed,
	"as4.sent":                     onlyListed,
	"drift.declined":               onlyListed,
	"drift.withdrawn":              onlyListed,
	"effect.resolved":              onlyListed,
	"erp.arrived":                  onlyListed,
	"erp.done":                     onlyListed,
	"erp_destination.backfill":     onlyListed,
	"erp_destination.deleted":      onlyListed,
	"event.dismissed":              onlyListed,
	"events.resent":                onlyListed,
	"key.certified":                onlyListed,
	"key.created":                  onlyListed,
	"key.imported":                 onlyListed,
	"key.rotated":                  onlyListed,
	"key.sign_from":                onlyListed,
	"keys.resealed":                onlyListed,
	"legal_hold.ended":             onlyListed,
	"mappings.changed":             onlyListed,
	"message.re-evaluated":         onlyListed,
	"message.replayed":             onlyListed,
	"organisation.switch_declined": onlyListed,
	"outbound.cancel":              onlyListed,
	"outbound.close":               onlyListed,
	"outbound.reissue":             onlyListed,
	"outbound.release":             onlyListed,
	"outbound.resend":              onlyListed,
	"partner.go_live_declined":     onlyListed,
	"partner.go_live_withdrawn":    onlyListed,
	"partner.went_live":            onlyListed,
	"partner_token.issued":         onlyListed,
	"payment.declined":             onlyListed,
	"retention.resumed":            onlyListed,
	"source.applied":               onlyListed,
	"source.mail_assigned":         onlyListed,
	"source.mail_declined":         onlyListed,
	"source.resumed":               onlyListed,
	"subscription.applied":         onlyListed,
	"subscription.backfilled":      onlyListed,
	"subscription.resumed":         onlyListed,
	"token.created":                onlyListed,
	"user.added":                   onlyListed,
	"user.enabled":                 onlyListed,
	"user.link":                    onlyListed,
	"user.linked":                  onlyListed,

	"documents.exported":           changesNothing,
	"documents.read":               changesNothing,
	"erp_destination.tested":       changesNothing,
	"evidence.exported":            changesNothing,
	"evidence.read":                changesNothing,
	"partner.connection_tested":    changesNothing,
	"payload.read":                 changesNothing,
	"source.tested":                changesNothing,
	"subscription.tested":          changesNothing,
	"user.role_kept":               changesNothing,
	"user.signed_in":               {ignored: "the user signs in again"},
	"drift.assigned":               undecided,
	"drift.proposed":               undecided,
	"erp.proposed":                 undecided,
	"partner.go_live_requested":    undecided,
	"payment.proposed":             undecided,
	"queue.assigned":               undecided,
	"source.mail_proposed":         undecided,
	"import.started":               partOfAnother,
	"legal_hold.partner_added":     partOfAnother,
	"legal_hold.partner_ended":     partOfAnother,
	"payment.confirmed":            partOfAnother,
	"supplier.accounts_changed":    partOfAnother,
	"drift.settled":                askedAgain,
	"erp.check":                    askedAgain,
	"erp_destination.refresh":      askedAgain,
	"gap.dismissed":                askedAgain,
	"outbound.queue_resumed":       askedAgain,
	"queue.dismissed":              askedAgain,
	"queue.retried":                askedAgain,
	"retention.clock_confirmed":    askedAgain,
	"retention.purge_asked":        askedAgain,
	"source.record_dismissed":      askedAgain,
	"archive.reindexed":            ofOneRestore,
	"erp_destination.recovered":    ofOneRestore,
	"outgoing.confirmed":           ofOneRestore,
	"outgoing.held":                ofOneRestore,
	"recovery.closed":              ofOneRestore,
	"recovery.imports_closed":      ofOneRestore,
	"recovery.originals_delivered": ofOneRestore,
	"recovery.originals_skipped":   ofOneRestore,
	"recovery.replayed":            ofOneRestore,
}

// loggedActions is a PostgreSQL regular expression for the actions that are not ignored.
var loggedActions = func() string {
	var ignored []string
	for _, action := range slices.Sorted(maps.Keys(rules)) {
		if rules[action].ignored != "" {
			ignored = append(ignored, regexp.QuoteMeta(action))
		}
	}
	return "^(?!(?:" + strings.Join(ignored, "|") + ")$)"
}()

// ingestLabel matches the label of the temporary token that client.OpenIngress issues.
var ingestLabel = regexp.MustCompile(`^ingest \d{4}-\d\d-\d\dT[\d:.]+Z$`)

// isHousekeeping reports whether edigw took an action by itself, for the credentials of its command line. Nobody has to
// repeat it, so it is not listed. A revocation still applies again.
func isHousekeeping(d detection.Decision) bool {
	switch d.Action {
	case "user.added", "token.created", "token.revoked":
		return d.Who == "edigw serve"
	case "partner_token.issued", partnerTokenRevoked:
		return ingestLabel.MatchString(d.Subject)
	}
	return false
}
