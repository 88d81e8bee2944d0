package gateway

import (
	"slices"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/partners"
)

// Verdict classifies a delivery against the stored state of its keys.
type Verdict string

// The verdicts.
const (
	First        Verdict = "first"
	Duplicate    Verdict = "duplicate"
	Retry        Verdict = "retry"
	Reevaluation Verdict = "re-evaluation"
	Correction   Verdict = "correction"
	Completion   Verdict = "completion"
	Reuse        Verdict = "reuse"
	Drift        Verdict = "drift"
)

// Effect is the action that a rule of the outcome table takes.
type Effect int

// The effects. All except None and Join need the parsed interchange.
const (
	None       Effect = iota // a duplicate: do nothing
	Process                  // validate and post every message
	Redo                     // reprocess the dead and rejected messages
	Complete                 // treat messages that have already taken effect as duplicates, and process the rest
	Adopt                    // record the interchange as the original of an imported key
	Absorb                   // store the interchange as accepted, and treat every message as a duplicate
	Quarantine               // store the interchange without processing it, and open an alert
	Join                     // count another delivery of a payload that is already recorded as drift
)

// Prepared reports whether the effect needs the parsed interchange.
func (e Effect) Prepared() bool { return e != None && e != Join }

// works reports whether the effect processes messages.
func (e Effect) works() bool { return e == Process || e == Redo || e == Complete }

// Reply is the source of the response.
type Reply int

// The sources of a response.
const (
	ByOutcome Reply = iota // built from the result of processing
	AsStored               // the response stored for this payload
	Positive               // a new positive response
	OnDrift                // chosen by the partner's on_drift setting
)

// Arrival is the input to the outcome table: an incoming interchange and its owner's settings.
type Arrival struct {
	SHA256         [32]byte
	Content        [32]byte
	ContentVersion int16
	Date           string        // the interchange date, CCYYMMDD; empty if unknown
	Messages       []edi.Message // in order; nil until the interchange is parsed
	SameContentAs  string        // class of the drift from the current variant; empty until they are compared

	Policy     *partners.Policy
	Window     time.Duration // the owner's dedup_window
	KnownSince time.Time     // keys older than this may have been purged under an earlier, shorter window
	Connected  time.Time
	Now        time.Time
	Revision   dedup.Revision

	accepts func(messageType string) bool // whether the partner may send it; nil accepts all

	// Replay is set if an operator is replaying the interchange. A replay does not count as an attempt, and is allowed
	// even if no attempts remain.
	Replay bool

	// Worker is set during deferred processing, which affects only pending messages.
	Worker bool

	// KnownTransport is set if these bytes have arrived under the same transport ID before. In that case an unknown
	// interchange is not new, but has been purged (rule T3).
	KnownTransport bool

	hasSBDH  bool
	valid    bool          // it has messages, and all of them can be posted
	imported importVerdict // meaningful only under an imported key
	release  releaseEvidence
}

// Row is a rule of the outcome table. Name identifies the rule in the journal; the fields Found, Then and Answer
// describe it in the documentation.
type Row struct {
	Name    string
	Found   string
	Verdict Verdict // for I4, see VerdictOf
	Effect  Effect
	Then    string
	Reply   Reply
	Answer  string
	id      ruleID
	fits    func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool
}

// Interchanges is the outcome table for an interchange with payload digest D that arrives under key K. The first rule
// that matches applies. This table detects drift: rule I13 matches every unknown digest under a known key, unless an
// earlier rule has matched. Drift under a transport ID is detected before that, by [Transports]. In a rule's predicate,
// k is nil if the key is unknown, and v is nil if D is unknown.
var Interchanges = []Row{
	{Name: "T3", id: ruleCarriedBefore, Verdict: Duplicate, Effect: None, Reply: AsStored,
		Found:  "D is unknown under K, but has arrived under the same transport ID before",
		Then:   "do nothing",
		Answer: "return the response stored for the transport ID",
		fits:   func(a *Arrival, _ *dedup.Key, v *dedup.Variant) bool { return a.KnownTransport && v == nil }},
	{Name: "I1", id: ruleOutsideWindow, Verdict: Drift, Effect: Quarantine, Reply: OnDrift,
		Found: "D is unknown; K is unknown or has only variants that this rule held; the interchange is dated " +
			"before the start of `dedup_window`, but not before the partner was created",
		Then:   "hold the interchange and open an alert of class `original_purged`",
		Answer: "respond as specified by `on_drift`",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return v == nil && (k == nil || onlyPurgeDrifts(k)) && a.outsideWindow()
		}},
	{Name: "I1b", id: ruleFirst, Verdict: First, Effect: Process, Reply: ByOutcome,
		Found:  "K is unknown",
		Then:   "process the interchange",
		Answer: "report the result of processing",
		fits:   func(a *Arrival, k *dedup.Key, _ *dedup.Variant) bool { return k == nil }},
	{Name: "I2", id: ruleAcceptedDuplicate, Verdict: Duplicate, Effect: None, Reply: AsStored,
		Found:  "D has been accepted or superseded, in any epoch",
		Then:   "do nothing",
		Answer: "respond as in rule I6",
		fits: func(_ *Arrival, _ *dedup.Key, v *dedup.Variant) bool {
			return v != nil && (v.State == dedup.Accepted || v.State == dedup.Superseded)
		}},
	{Name: "I3", id: rulePendingDuplicate, Verdict: Duplicate, Effect: None, Reply: AsStored,
		Found:  "D has been received and is waiting to be processed",
		Then:   "do nothing",
		Answer: "return the stored response",
		fits:   func(_ *Arrival, _ *dedup.Key, v *dedup.Variant) bool { return v != nil && v.State == dedup.Received }},
	{Name: "I4", id: ruleRetry, Verdict: Retry, Effect: Redo, Reply: ByOutcome,
		Found: "D is partly accepted, rejected or dead in the current epoch; it contains every effective message; " +
			"and it has dead messages with attempts left, or messages that were rejected under older settings or " +
			"rules",
		Then:   "reprocess the dead or rejected messages, and make D the current variant",
		Answer: "report the result of processing",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return unfinished(v) && v.Epoch == k.Epoch && containsEffective(k, len(v.Messages), digestsOf(v)) && (hasRetryableDead(a, v) || hasStaleRejection(a, v))
		}},
	{Name: "I5", id: ruleAttemptsExhausted, Verdict: Duplicate, Effect: None, Reply: AsStored,
		Found:  "D would match rule I4, except that its dead messages have no attempts left",
		Then:   "do nothing; the alert stays open",
		Answer: "return the stored response, which is positive if `on_dead` is `hold` and negative otherwise",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return unfinished(v) && v.Epoch == k.Epoch && containsEffective(k, len(v.Messages), digestsOf(v)) && hasDead(v)
		}},
	{Name: "I6", id: ruleFailedDuplicate, Verdict: Duplicate, Effect: None, Reply: AsStored,
		Found:  "D is partly accepted, rejected or dead",
		Then:   "do nothing",
		Answer: "return the stored response, or the problem `replaced` if every earlier response to D had status 503",
		fits:   func(_ *Arrival, _ *dedup.Key, v *dedup.Variant) bool { return unfinished(v) }},
	{Name: "I7a", id: ruleDriftAbsorbed, Verdict: Reevaluation, Effect: Absorb, Reply: Positive,
		Found: "D was held by rule I13 under older settings or rules; no decision on it awaits approval; and it now " +
			"meets the condition of rule I8b or I11",
		Then:   "accept D, treat its messages as duplicates, and close the alert unless it has other held payloads",
		Answer: "return a positive response",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return a.isStaleDrift(k, v) && !a.release.proposed && (a.repeatsImportOf(k) || a.isAbsorbedBy(k.Current()))
		}},
	{Name: "I7b", id: ruleDriftReleased, Verdict: Reevaluation, Effect: Process, Reply: ByOutcome,
		Found: "D was held by rule I13 under older settings or rules; no decision on it awaits approval; its messages " +
			"are valid; nothing under K is dead or pending; D cannot be an imported original; " +
			"its drift has the cause `counter_reset` or `reused_reference`; " +
			"and the settings now give D an unused key that is shown to differ from that of every variant that is not " +
			"held, or `reuse_after` had passed when D first arrived",
		Then:   "start a new epoch, process the interchange, and close the alert as in rule I7a",
		Answer: "report the result of processing",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return a.isStaleDrift(k, v) && !a.release.proposed && a.isNewUnderCurrentSettings(k, v)
		}},
	{Name: "I7", id: ruleKnownDrift, Verdict: Drift, Effect: Join, Reply: AsStored,
		Found:  "D is held",
		Then:   "add the delivery to the existing alert",
		Answer: "return the stored response",
		fits: func(_ *Arrival, _ *dedup.Key, v *dedup.Variant) bool {
			return v != nil && v.State == dedup.Quarantined
		}},
	{Name: "I8", id: ruleRefusedDuplicate, Verdict: Duplicate, Effect: None, Reply: AsStored,
		Found:  "D was refused by an operator",
		Then:   "do nothing",
		Answer: "return the stored response",
		fits:   func(_ *Arrival, _ *dedup.Key, v *dedup.Variant) bool { return v != nil && v.State == dedup.Refused }},
	{Name: "I8b", id: ruleImported, Verdict: Duplicate, Effect: Adopt, Reply: Positive,
		Found: "K was imported, and the [evidence](imports.md#how-a-resend-is-recognised) shows that D is " +
			"its original: the digest of its file or, without an imported digest, the numbers of all its documents",
		Then:   "record D as the digest of K",
		Answer: "return a positive response",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return v == nil && a.repeatsImportOf(k)
		}},
	{Name: "I8c", id: ruleRebuiltHeader, Verdict: Duplicate, Effect: None, Reply: AsStored,
		Found: "K is the instance identifier of an SBDH; D is unknown, and differs from the current variant, which is " +
			"accepted or received, only in the creation time and in formatting",
		Then:   "do nothing",
		Answer: "return the response stored for the current variant",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return v == nil && k != nil && a.hasSBDH && sameContent(a, k.Current()) &&
				(k.Current().State == dedup.Accepted || k.Current().State == dedup.Received)
		}},
	{Name: "I9", id: ruleCorrection, Verdict: Correction, Effect: Process, Reply: ByOutcome,
		Found:  "D is unknown and cannot be an imported original, and K has no effective message",
		Then:   "process the interchange, and make D the current variant",
		Answer: "report the result of processing",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return v == nil && k != nil && len(effectiveMessages(k)) == 0 && !a.mayBeOriginalOf(k)
		}},
	{Name: "I10", id: ruleCompletion, Verdict: Completion, Effect: Complete, Reply: ByOutcome,
		Found: "the current variant is partly accepted; D is unknown, has the same number of messages and contains " +
			"every effective message; and no message is pending",
		Then: "treat messages that are already posted, absorbed or held as duplicates, process the rest, and make D " +
			"the current variant",
		Answer: "report the result of processing",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return v == nil && k != nil && k.Current().State == dedup.Partly && !pending(k) &&
				containsEffective(k, len(a.Messages), a.digest) && len(a.Messages) == len(k.Current().Messages)
		}},
	{Name: "I11", id: ruleEquivalentContent, Verdict: Drift, Effect: Absorb, Reply: Positive,
		Found: "D is unknown; the current variant is accepted; the drift class is listed in the `absorb` setting (empty " +
			"by default); and the content digests are equal, or the messages of D are valid",
		Then:   "accept D, treat its messages as duplicates, and resolve the alert automatically",
		Answer: "return a positive response",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return v == nil && k != nil && a.isAbsorbedBy(k.Current())
		}},
	{Name: "I12", id: ruleReuse, Verdict: Reuse, Effect: Process, Reply: ByOutcome,
		Found: "D and its content digest are unknown; K has been unused for longer than `reuse_after` (off by " +
			"default); nothing under K is held, dead or pending; and D cannot be an imported original",
		Then:   "start a new epoch and process the interchange",
		Answer: "report the result of processing",
		fits: func(a *Arrival, k *dedup.Key, v *dedup.Variant) bool {
			return v == nil && k != nil && a.Policy.ReuseAfter > 0 && a.Now.Sub(k.LastAt) > a.Policy.ReuseAfter &&
				k.Hold() == 0 && !a.mayBeOriginalOf(k) &&
				!slices.ContainsFunc(k.Variants, func(w *dedup.Variant) bool { return sameContent(a, w) })
		}},
	{Name: "I13", id: ruleDrift, Verdict: Drift, Effect: Quarantine, Reply: OnDrift,
		Found:  "D is unknown",
		Then:   "hold the interchange and open an alert",
		Answer: "respond as specified by `on_drift`",
		fits:   func(_ *Arrival, k *dedup.Key, v *dedup.Variant) bool { return v == nil && k != nil }},
}

// Judge returns the rule that applies to arrival a under key k. Pass a nil k if the key is unknown.
func Judge(a *Arrival, k *dedup.Key) *Row {
	var v *dedup.Variant
	if k != nil {
		v = k.Find(a.SHA256)
	}
	for i := range Interchanges {
		if Interchanges[i].fits(a, k, v) {
			return &Interchanges[i]
		}
	}
	panic("no outcome rule matches") // unreachable: I13 matches everything else
}

// VerdictOf returns the rule's verdict. For rule I4, the verdict is Retry if a dead message is reprocessed, and
// Reevaluation otherwise.
func (r *Row) VerdictOf(a *Arrival, k *dedup.Key) Verdict {
	if r.Effect != Redo {
		return r.Verdict
	}
	for _, m := range k.Find(a.SHA256).Messages {
		if m.Fate.IsDead() && redo(a, &m) {
			return Retry
		}
	}
	return Reevaluation
}

func (a *Arrival) outsideWindow() bool {
	d, err := time.Parse("20060102", a.Date)
	return err == nil && (d.Before(a.Now.Add(-a.Window)) || d.Before(a.KnownSince)) && !d.Before(day(a.Connected))
}

func day(t time.Time) time.Time { return t.UTC().Truncate(24 * time.Hour) }

func onlyPurgeDrifts(k *dedup.Key) bool {
	for _, v := range k.Variants {
		if !v.ViaPurge || v.State != dedup.Quarantined && v.State != dedup.Refused {
			return false
		}
	}
	return true
}

func unfinished(v *dedup.Variant) bool {
	return v != nil && (v.State == dedup.Partly || v.State == dedup.Rejected || v.State == dedup.Dead)
}

func hasDead(v *dedup.Variant) bool {
	return slices.ContainsFunc(v.Messages, func(m dedup.MessageState) bool { return m.Fate.IsDead() })
}

func hasRetryableDead(a *Arrival, v *dedup.Variant) bool {
	return slices.ContainsFunc(v.Messages, func(m dedup.MessageState) bool {
		return m.Fate == dedup.DeadMsg && (a.Replay || int(m.Attempts) < a.Policy.Attempts)
	})
}

func hasStaleRejection(a *Arrival, v *dedup.Variant) bool {
	return slices.ContainsFunc(v.Messages, func(m dedup.MessageState) bool {
		return (m.Fate == dedup.RefusedMsg || m.Fate == dedup.WithOthers) && m.Revision.Before(a.Revision)
	})
}

// redo reports whether rule I4, or a worker, reprocesses message m.
func redo(a *Arrival, m *dedup.MessageState) bool {
	if a.Worker {
		return m.Fate == dedup.Pending
	}
	switch m.Fate {
	case dedup.DeadMsg:
		return a.Replay || int(m.Attempts) < a.Policy.Attempts
	case dedup.DeadWithOne:
		return true
	case dedup.RefusedMsg, dedup.WithOthers:
		return m.Revision.Before(a.Revision)
	}
	return false
}

func pending(k *dedup.Key) bool { return k.Hold()&dedup.HoldPending != 0 }

func sameContent(a *Arrival, v *dedup.Variant) bool {
	return a.ContentVersion != 0 && v.ContentVersion == a.ContentVersion && v.Content == a.Content
}

// isAbsorbedBy reports whether the absorb setting makes the interchange a duplicate of the current variant. The content
// digest covers references, the order of messages and the notation of numbers, so unchanged messages can have another one.
func (a *Arrival) isAbsorbedBy(current *dedup.Variant) bool {
	unchanged := a.SameContentAs == string(compare.Envelope) || a.SameContentAs == string(compare.Formatting)
	return current.State == dedup.Accepted && slices.Contains(a.Policy.Absorb, a.SameContentAs) &&
		(sameContent(a, current) || unchanged && a.valid)
}

func (a *Arrival) digest(i int) [32]byte { return a.Messages[i].SHA256 }

func digestsOf(v *dedup.Variant) func(i int) [32]byte {
	return func(i int) [32]byte { return v.Messages[i].SHA256 }
}

// effectiveMessages returns the digests of the effective messages under k: those of the current epoch, in variants that are not
// superseded, that are posted, absorbed, held, pending, or dead but acknowledged positively. A variant whose messages
// are unknown, such as an imported one, contributes its own digest, which no message matches.
func effectiveMessages(k *dedup.Key) map[[32]byte]bool {
	s := map[[32]byte]bool{}
	for _, v := range k.Variants {
		if v.Epoch != k.Epoch || v.State == dedup.Superseded || v.State == dedup.Quarantined || v.State == dedup.Refused {
			continue
		}
		if v.State == dedup.Imported || v.State == dedup.Accepted && len(v.Messages) == 0 {
			s[v.SHA256] = true
		}
		for i := range v.Messages {
			m := &v.Messages[i]
			if m.Fate.Effective() || m.Fate == dedup.Pending || m.Fate.IsDead() && Answer(v.Answer).positive() {
				s[m.SHA256] = true
			}
		}
	}
	return s
}

// containsEffective reports whether the n given digests include every effective message under k.
func containsEffective(k *dedup.Key, n int, digest func(i int) [32]byte) bool {
	s := effectiveMessages(k)
	for i := range n {
		delete(s, digest(i))
	}
	return len(s) == 0
}
