package gateway

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/outbox"
)

// plan is everything that a delivery will write and respond, derived from its keys and the outcome tables. If any key
// already exists, the plan is made twice: before the claim, and again under the locks.
type plan struct {
	in               *deliveryState
	transport        *TransportRow
	transportKey     *dedup.Key     // the transport key
	transportVariant *dedup.Variant // its variant for this payload
	drift            *driftChange   // transport drift
	noted            bool           // rule T5, or T6 with transport_id: unreliable
	results          []*result
	payloads         []storedPayload
	claims           []*dedup.Key     // new keys, sorted
	check            doccheck.Check   // zero until documentCheck is called
	advices          []outbox.Event   // application advices on held documents and on findings
	alerts           []*dedup.Alert   // alerts on held documents
	closed           []dedup.Copy     // transport drifts that close because their interchange arrived under another ID
	released         []releasedAlert  // drifts that close because the settings have changed
	kept             []storedPart     // the parts of the transport ID's stored receipt
	fromStore        bool             // the response is the one stored for the transport ID
	answered         bool             // the transport ID gets a new stored response
	ruling           *doccheck.Ruling // set when an operator's decision posts documents

	files []unwrap.File // the outcomes of the files in the payload; set with the receipt

	toReverse map[uuid.UUID]bool // the booked invoices that a decision replaces or cancels
}

// result is the plan for one interchange.
type result struct {
	p       *part
	row     *Row // nil if it was rejected without a key
	verdict Verdict
	key     *dedup.Key
	variant *dedup.Variant
	answer  Answer
	stored  bool // the response is the one stored for the variant
	ack     dedup.Stored
	drift   *driftChange
	before  []dedup.Fate         // message statuses before this plan
	posts   []int32              // messages to post, in order
	checked doccheck.Interchange // the outcomes of the document check
	item    Item

	functional *FunctionalAcknowledgement // to be sent separately from the response

	rejectionAdvice *outbox.Event // the entry of plan.advices that reports its rejected messages
}

// driftChange is a change to a drift alert.
type driftChange struct {
	alert  *dedup.Alert
	opened bool // a new alert
	joined bool // another reception of a payload that the alert has
	added  bool // another payload for an open alert

	numbers []string // of the documents that differ, for the notification
	changes []string // facets in which an added payload differs from the original

	fingerprint string // of an added payload that has only documents of its own
}

// errUnprepared restarts a delivery whose keys changed so that an interchange now has to be parsed.
var errUnprepared = fmt.Errorf("the interchange must be parsed first: %w", errRestart)

// planDelivery applies the outcome tables to the delivery and then to each interchange, in payload order, so that each sees
// the effect of those before it. It modifies in.keys, which must be read again before another call.
func (g *Gateway) planDelivery(in *deliveryState) (*plan, error) {
	pl := &plan{in: in}
	if in.key != (dedup.Ref{}) {
		pl.transportKey = in.keys[in.key]
		if err := cmp.Or(in.checkCarriedLoaded(pl.transportKey), in.keepFirstStage(pl.transportKey)); err != nil {
			return nil, err
		}
		pl.transport = JudgeTransport(in.transportArrival(pl.transportKey), pl.transportKey)
		if in.paused != nil && !pl.transport.treatsPayloadAsNew() {
			return nil, in.paused
		}
		if pl.transportKey != nil {
			pl.transportVariant = pl.transportKey.Find(in.SHA256)
			pl.kept = keptParts(in.acks, pl.transportVariant)
		}
		if in.mode.isReleased() { // an operator releases the payload: treat the ID as unknown
			pl.transport, pl.kept = transportRule(ruleNewTransportID), nil
		}
		if !in.mode.isReleased() && in.keepsFormerResponse(pl.transportVariant) {
			return pl, g.planStoredResponse(pl)
		}
		if pl.transport.id == ruleTransportDriftReleased {
			if err := pl.releaseFromAlert(pl.transportKey, pl.transportVariant, pl.transport.Name); err != nil {
				return nil, err
			}
			pl.transportVariant.State, pl.kept = dedup.Accepted, nil
		}
		switch pl.transport.Then {
		case JoinTransport, StoredAnswer:
			return pl, g.planStoredResponse(pl)
		case TransportDrift:
			g.planTransportDrift(pl)
			return pl, nil
		case Noted:
			pl.noted = true
		case AdoptTransport:
			in.markUnknownAsImported()
		}
	}
	for _, p := range in.parts {
		r, err := g.planInterchange(pl, p)
		if err != nil {
			return nil, err
		}
		pl.results = append(pl.results, r)
	}
	g.planTransportKey(pl)
	pl.collect()
	return pl, nil
}

// markUnknownAsImported marks the delivery's unknown interchanges as imported: a former gateway processed this
// transport ID, and so everything in it.
func (in *deliveryState) markUnknownAsImported() {
	for _, p := range in.parts {
		if p.key == (dedup.Ref{}) || in.keys[p.key] != nil {
			continue
		}
		k := dedup.NewKey(p.key, dedup.Interchange, in.now, purgeOn(in.now, p.owner.Retention.DedupWindow))
		k.Add(&dedup.Variant{NoDigest: true, State: dedup.Imported, Answer: int16(ToldAccepted)})
		in.keys[p.key] = k
	}
}

// checkCarriedLoaded checks that the lookup included every interchange that transport key t carried with other
// payloads. It returns errRestart if t has gained one since.
func (in *deliveryState) checkCarriedLoaded(t *dedup.Key) error {
	if t == nil || t.Find(in.SHA256) != nil {
		return nil
	}
	for _, c := range t.Carried {
		if !in.lookedUp[c.Ref] {
			return errRestart
		}
	}
	return nil
}

func (in *deliveryState) transportArrival(k *dedup.Key) *TransportArrival {
	a := &TransportArrival{SHA256: in.SHA256, Unreliable: in.Partner.Policy.TransportID == "unreliable"}
	if k != nil {
		a.Effect = effective(in.sinceGoLive(k), in.keys)
		a.imported = in.compareTransportWithImport(k)
		a.proposed = in.hasProposal(k, k.Find(in.SHA256))
	}
	for _, p := range in.parts {
		if p.key == (dedup.Ref{}) {
			continue
		}
		a.Interchanges++
		if Judge(&p.arrival, in.keys[p.key]).is(ruleFirst) {
			a.First = true
		}
	}
	return a
}

// planInterchange applies the interchange rules to one interchange.
func (g *Gateway) planInterchange(pl *plan, p *part) (*result, error) {
	in, r := pl.in, &result{p: p}
	again, known := in.carriedBefore(pl, p)
	if p.key == (dedup.Ref{}) {
		return r, g.planUnkeyed(pl, r, known && !again)
	}
	k := in.keys[p.key]
	a := &p.arrival
	a.KnownTransport = known && !again
	if err := g.compareWithin(in, p, k); err != nil {
		return nil, err
	}
	in.completeArrival(p, k)
	r.row = Judge(a, k)
	if r.row.Effect.Prepared() && !p.prepared || p.checkOnly && !r.row.is(ruleFirst) {
		return nil, errUnprepared
	}
	r.key = k
	if k != nil {
		r.variant = k.Find(a.SHA256)
		r.verdict = r.row.VerdictOf(a, k)
	} else {
		r.verdict = r.row.Verdict
	}
	switch r.row.Effect {
	case None:
		if r.stored = true; r.row.is(ruleRebuiltHeader) {
			r.variant = k.Current()
		}
		if r.variant == nil { // rule T3
			if r.answer = pl.keptAnswer(Answer(pl.transportVariant.Answer)); r.answer == ToldTryAgain { // as in I6; 503 would make the partner retry forever
				r.stored, r.answer = false, ToldReplaced
			}
			break
		}
		r.answer = Answer(r.variant.Answer)
		if r.answer == ToldTryAgain { // it only ever got 503
			r.stored = false
			if r.row.is(ruleAttemptsExhausted) { // a retry would be pointless
				g.setResponse(pl, r, Tell(a, r.variant, false))
			} else {
				r.answer = ToldReplaced
			}
		}
	case Join:
		r.stored, r.answer = true, Answer(r.variant.Answer)
		r.drift = &driftChange{alert: &dedup.Alert{Partner: p.owner.ID, ID: r.variant.AlertID}, joined: true}
	case Adopt:
		r.variant = adoptOriginal(k, a.SHA256)
		r.variant.Content, r.variant.ContentVersion, r.variant.DeliveryID = p.ic.ContentSHA256, contentVersion(p), in.id
		g.setResponse(pl, r, ToldAccepted)
	case Process, Complete, Redo, Absorb:
		if err := g.planMessages(pl, r); err != nil {
			return nil, err
		}
	case Quarantine:
		if err := g.planDrift(pl, r); err != nil {
			return nil, err
		}
	}
	if r.key != nil {
		r.key.Delivered(in.now, purgeOn(in.now, p.owner.Retention.DedupWindow))
	}
	return r, nil
}

// planMessages plans a rule that processes the messages or treats them as duplicates.
func (g *Gateway) planMessages(pl *plan, r *result) error {
	switch {
	case r.row.is(ruleDriftAbsorbed), r.row.is(ruleDriftReleased):
		return g.planRelease(pl, r)
	case r.row.Effect == Absorb:
		v := g.newVariant(pl, r)
		r.drift = g.openDrift(pl, r, r.p.compared, "auto_resolved", "absorb: "+r.p.arrival.SameContentAs)
		v.AlertID = r.drift.alert.ID
		g.absorbMessages(pl, r)
	default:
		g.planProcessing(pl, r)
	}
	return nil
}

// absorbMessages accepts the variant, and treats all its messages as duplicates.
func (g *Gateway) absorbMessages(pl *plan, r *result) {
	r.variant.State = dedup.Accepted
	for i := range r.variant.Messages {
		r.variant.Messages[i].Fate = dedup.Absorbed
	}
	g.setResponse(pl, r, ToldAccepted)
}

// planProcessing plans the processing of an interchange's messages.
func (g *Gateway) planProcessing(pl *plan, r *result) {
	k := r.key
	if r.variant == nil {
		g.newVariant(pl, r)
		k = r.key
	}
	v := r.variant
	if r.row.is(ruleReuse) || r.row.is(ruleDriftReleased) {
		k.NextEpoch(v)
	} else if len(k.Variants) > 1 {
		k.SetCurrent(v)
	}
	r.assignStatuses()
	g.setResponse(pl, r, Tell(&r.p.arrival, v, r.p.onlyUnsupported()))
}

// assignStatuses assigns the message statuses and collects the messages to post.
func (r *result) assignStatuses() {
	k, v := r.key, r.variant
	found := make([]dedup.Fate, len(r.p.results))
	for i := range r.p.results {
		found[i] = r.p.results[i].status
	}
	for _, i := range r.rejectReusedReferences() {
		found[i] = dedup.RefusedMsg
	}
	r.before = fates(v)
	r.p.arrival.accepts = r.p.accepts
	Settle(&r.p.arrival, k, v, found, r.row.Effect == Redo)
	v.State = dedup.StateOf(v.Messages, r.stateWithoutMessages())
	k.Touch(v)
	for i := range v.Messages {
		if v.Messages[i].Fate == dedup.Posted && r.before[i] != dedup.Posted {
			r.posts = append(r.posts, int32(i))
		}
	}
}

// stateWithoutMessages returns the state of an interchange without messages. It is accepted if its syntax allows that,
// as for one that contains only a TA1.
func (r *result) stateWithoutMessages() dedup.State {
	if r.p != nil && edi.Worst(r.p.ic.Errors) < edi.SeverityError {
		return dedup.Accepted
	}
	return dedup.Rejected
}

// rejectReusedReferences rejects and returns the valid messages whose reference belongs to another message that has
// already taken effect. Within an epoch, a reference identifies one content.
func (r *result) rejectReusedReferences() []int {
	p, v := r.p, r.variant
	for _, i := range p.referenceConflicts { // undo the plan made before the keys were locked
		p.errs[i] = slices.DeleteFunc(p.errs[i], func(e *edi.Error) bool { return e.Code == referenceTaken })
	}
	p.referenceConflicts = p.referenceConflicts[:0]
	if p.owner.Policy.MessageReference == "unreliable" || len(r.key.Variants) < 2 {
		return nil
	}
	done := processedMessages(r.key, v)
	whose := map[string]int{}
	for i := range v.Messages {
		if done[v.Messages[i].SHA256] {
			whose[p.ic.MessageReference(i)] = i
		}
	}
	for i := range v.Messages {
		first, taken := whose[p.ic.MessageReference(i)]
		if !taken || done[v.Messages[i].SHA256] || p.results[i].status != dedup.Posted && p.results[i].status != dedup.DeadMsg {
			continue
		}
		p.referenceConflicts = append(p.referenceConflicts, i)
		p.addFindings(i, append(p.errs[i], &edi.Error{Code: referenceTaken, Standard: standardCode(p.ic, "26", "23"), Severity: edi.SeverityError,
			Location: edi.Location{Offset: p.ic.Messages[i].Offset, Segment: 1, Tag: standardCode(p.ic, "", "ST")},
			Text:     fmt.Sprintf("The message reference is already used by message %d of this interchange, which was processed earlier.", first+1)}))
	}
	return p.referenceConflicts
}

const referenceTaken = "message-reference-taken"

func fates(v *dedup.Variant) []dedup.Fate {
	f := make([]dedup.Fate, len(v.Messages))
	for i := range v.Messages {
		f[i] = v.Messages[i].Fate
	}
	return f
}

// newVariant adds the interchange to its key as a new variant, creating the key if necessary.
func (g *Gateway) newVariant(pl *plan, r *result) *dedup.Variant {
	in, p := pl.in, r.p
	v := &dedup.Variant{SHA256: p.ic.PayloadSHA256, DeliveryID: in.id}
	p.describeIn(v)
	v.Offset, v.Length = p.ic.Offset, p.ic.Length
	if r.key == nil {
		r.key = dedup.NewKey(p.key, dedup.Interchange, in.now, purgeOn(in.now, p.owner.Retention.DedupWindow))
		in.keys[p.key] = r.key
	}
	v.Epoch = r.key.Epoch
	r.variant = r.key.Add(v)
	return v
}

// collectMessages is the number of messages above which their records are allocated only after a garbage collection. The
// heap may be at its limit, and a single allocation is not held to that.
const collectMessages = 100_000

// describeIn gives v the content digest of p, and a record without a status for each of its messages.
func (p *part) describeIn(v *dedup.Variant) {
	v.Content, v.ContentVersion = p.ic.ContentSHA256, contentVersion(p)
	if len(p.ic.Messages) > collectMessages {
		runtime.GC()
	}
	v.Messages = make([]dedup.MessageState, len(p.ic.Messages))
	for i := range v.Messages {
		v.Messages[i].SHA256 = p.ic.Messages[i].SHA256
	}
}

func contentVersion(p *part) int16 {
	if !p.prepared {
		return 0
	}
	return edi.ContentVersion
}

// setResponse sets the response and stores it for the variant. A 503 is not an acknowledgement, so it never
// overwrites an earlier response.
func (g *Gateway) setResponse(pl *plan, r *result, a Answer) {
	r.answer = a
	if a != ToldTryAgain || r.variant.Answer == 0 {
		r.variant.Answer = int16(a)
	}
	if a != ToldTryAgain {
		r.ack = dedup.Stored{ID: g.NewID(), Month: month(pl.in.now, r.p.owner, r.p.owner.Retention.Acknowledgements)}
		r.variant.Ack = r.ack
	}
	r.key.Touch(r.variant)
}

// planUnkeyed responds to a part that has no key: unreadable text, or an interchange from a sender that the partner
// may not use. known says that the transport ID carried it before, under the same settings and rules.
func (g *Gateway) planUnkeyed(pl *plan, r *result, known bool) error {
	r.verdict, r.answer = First, ToldUnreadable
	switch {
	case r.p.reject != nil:
		r.answer = r.p.reject.Answer
	case r.p.fault.Code == "empty":
		r.answer = ToldEmpty
	}
	if known {
		r.verdict, r.stored, r.answer = Duplicate, true, pl.keptAnswer(r.answer)
	}
	return nil
}

// keptAnswer returns the response to the current part in the transport ID's stored receipt, or otherwise if that has
// been purged.
func (pl *plan) keptAnswer(otherwise Answer) Answer {
	if n := len(pl.results); n < len(pl.kept) {
		return pl.kept[n].Answer
	}
	return otherwise
}

// carriedBefore reports whether the transport ID has carried this payload (known, rule T3), and whether the part must
// be evaluated again because it was rejected without a key under older settings or rules.
func (in *deliveryState) carriedBefore(pl *plan, p *part) (again, known bool) {
	if pl.transport == nil || pl.transport.Then != SameTransport {
		return false, false
	}
	records := pl.transportVariant.Messages
	for i := range records { // starting at the part's own position, where it nearly always is
		if m := &records[(len(pl.results)+i)%len(records)]; m.SHA256 == p.ic.PayloadSHA256 {
			return m.Fate == dedup.RefusedMsg && m.Revision.Before(in.unkeyed), true
		}
	}
	// An earlier release split these bytes differently and never saw this part.
	return len(records) > 0, true
}

// collect gathers the new keys in lock order and decides where the payload is stored.
func (pl *plan) collect() {
	for _, k := range pl.in.keys {
		if k.New() {
			pl.claims = append(pl.claims, k)
		}
	}
	slices.SortFunc(pl.claims, func(a, b *dedup.Key) int { return a.Compare(b.Ref) })
	pl.placePayload()
}

// adopt takes over the rows that the first plan claimed. It updates those that this plan also needs and deletes the
// rest, so that no key is committed without an outcome.
func (pl *plan) adopt(s *pgtx.Tx, claimed *plan) error {
	rows := map[dedup.Ref]bool{}
	for _, k := range claimed.claims {
		rows[k.Ref] = true
	}
	for _, k := range pl.claims {
		if !rows[k.Ref] {
			return errRestart
		}
		delete(rows, k.Ref)
		k.Adopted()
	}
	pl.claims = nil
	var unused []dedup.Ref
	for r := range rows {
		unused = append(unused, r)
	}
	if len(unused) > 0 {
		dedup.QueueDelete(s.Batch, dedup.SortRefs(unused))
	}
	return nil
}

func purgeOn(now time.Time, window time.Duration) time.Time {
	y, m, d := now.UTC().Add(window).Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
}
