package gateway

import (
	"github.com/edigw/edigw/dedup"
)

// TransportArrival is the input to the outcome table for transport IDs.
type TransportArrival struct {
	SHA256       [32]byte
	First        bool // the payload contains an interchange with an unknown key
	Interchanges int  // number of interchanges that have a key
	Effect       bool // under this ID, a message is pending or was posted, absorbed, held or acknowledged positively
	Unreliable   bool // transport_id: unreliable

	imported importVerdict // meaningful only under an imported ID
	proposed bool          // a decision on the payload's alert awaits approval
}

// ignoresID reports whether the payload is processed although transport key k was used for another.
func (a *TransportArrival) ignoresID(k *dedup.Key) bool {
	mayBeOriginal := k.Imported() != nil && a.imported != postdatesImport
	return a.Unreliable && !mayBeOriginal
}

// TransportThen is the action that a rule for transport IDs takes.
type TransportThen int

// The actions.
const (
	ToInterchanges TransportThen = iota // apply the interchange rules
	SameTransport                       // apply the interchange rules, but never treat an interchange as new
	Noted                               // apply the interchange rules, and record the difference in an automatically resolved alert
	JoinTransport                       // count the delivery on the open alert and return the stored response
	StoredAnswer                        // return the stored response
	AdoptTransport                      // record the digest, and treat unknown interchanges as imported
	TransportDrift                      // quarantine the payload without creating interchange keys
)

// TransportRow is a rule of the outcome table for transport IDs. The fields Found and Text describe the rule in the
// documentation.
type TransportRow struct {
	Name  string
	Found string
	Then  TransportThen
	Text  string
	id    ruleID
	fits  func(a *TransportArrival, k *dedup.Key, v *dedup.Variant) bool
}

// Transports is the outcome table for a payload with digest D that arrives under transport ID T. The first rule that
// matches applies. Every digest that has arrived under T is recorded.
var Transports = []TransportRow{
	{Name: "T1",
		Found: "T is unknown",
		Then:  ToInterchanges,
		Text:  "apply the interchange rules",
		id:    ruleNewTransportID,
		fits:  func(_ *TransportArrival, k *dedup.Key, _ *dedup.Variant) bool { return k == nil }},
	{Name: "T2a",
		Found: "D is held as transport drift; no decision on it awaits approval; `transport_id` is now `unreliable`; " +
			"and D cannot be an imported original",
		Then: ToInterchanges,
		Text: "apply the interchange rules, and close the alert unless it has other held payloads",
		id:   ruleTransportDriftReleased,
		fits: func(a *TransportArrival, k *dedup.Key, v *dedup.Variant) bool {
			return v != nil && v.State == dedup.Quarantined && !a.proposed && a.ignoresID(k)
		}},
	{Name: "T2",
		Found: "D is held as transport drift and awaits a decision",
		Then:  JoinTransport,
		Text:  "add the delivery to the existing alert, and return the stored response",
		id:    ruleKnownTransportDrift,
		fits: func(_ *TransportArrival, _ *dedup.Key, v *dedup.Variant) bool {
			return v != nil && v.State == dedup.Quarantined
		}},
	{Name: "T2b",
		Found: "D was held as transport drift and then rejected",
		Then:  StoredAnswer,
		Text:  "treat the delivery as a retry, and return the stored response",
		id:    ruleRejectedTransportDrift,
		fits: func(_ *TransportArrival, _ *dedup.Key, v *dedup.Variant) bool {
			return v != nil && v.State == dedup.Refused
		}},
	{Name: "T3",
		Found: "D has arrived under T before",
		Then:  SameTransport,
		Text: "apply the interchange rules except I1 and I1b; if an interchange has been purged, return the " +
			"response stored for T, as in rule I6; if part of the payload was rejected without a key, validate it " +
			"again if the settings or rules have changed",
		id:   ruleKnownPayload,
		fits: func(_ *TransportArrival, _ *dedup.Key, v *dedup.Variant) bool { return v != nil }},
	{Name: "T3b",
		Found: "T was imported, and the evidence of rule I8b shows that D is its original",
		Then:  AdoptTransport,
		Text:  "record D as the digest of T, and treat unknown interchanges as imported (rule I8b)",
		id:    ruleImportedTransportID,
		fits: func(a *TransportArrival, k *dedup.Key, _ *dedup.Variant) bool {
			return k.UnseenOriginal() != nil && a.imported == repeatsImport
		}},
	{Name: "T4",
		Found: "T was not imported; no message under it was posted, absorbed, held or acknowledged positively, and none is pending",
		Then:  ToInterchanges,
		Text:  "treat the payload as a correction, and apply the interchange rules",
		id:    ruleTransportCorrection,
		fits:  func(a *TransportArrival, _ *dedup.Key, _ *dedup.Variant) bool { return !a.Effect }},
	{Name: "T5",
		Found: "D contains interchanges, and all their keys are known",
		Then:  Noted,
		Text: "apply the interchange rules, and record the difference in a transport alert that is resolved " +
			"automatically",
		id:   ruleNothingNew,
		fits: func(a *TransportArrival, _ *dedup.Key, _ *dedup.Variant) bool { return !a.First && a.Interchanges > 0 }},
	{Name: "T6",
		Found: "the partner's `transport_id` setting is `unreliable`, and D cannot be an imported original",
		Then:  Noted,
		Text:  "proceed as in rule T5",
		id:    ruleUnreliableTransportID,
		fits:  func(a *TransportArrival, k *dedup.Key, _ *dedup.Variant) bool { return a.ignoresID(k) }},
	{Name: "T6",
		Found: "no earlier rule matches",
		Then:  TransportDrift,
		Text:  "hold the payload as transport drift, without processing it or creating interchange keys",
		id:    ruleTransportDrift,
		fits:  func(_ *TransportArrival, _ *dedup.Key, _ *dedup.Variant) bool { return true }},
}

// JudgeTransport returns the rule that applies to arrival a under transport key k. Pass a nil k if the transport ID is
// unknown.
func JudgeTransport(a *TransportArrival, k *dedup.Key) *TransportRow {
	var v *dedup.Variant
	if k != nil {
		v = k.Find(a.SHA256)
	}
	for i := range Transports {
		if Transports[i].fits(a, k, v) {
			return &Transports[i]
		}
	}
	panic("no transport rule matches") // unreachable: the last rule matches everything
}

// effective reports whether anything that transport key t carried has taken effect (rule T4).
func effective(t *dedup.Key, keys map[dedup.Ref]*dedup.Key) bool {
	for _, v := range t.Variants {
		if v.State == dedup.Imported || v.State == dedup.Accepted && Answer(v.Answer).positive() {
			return true
		}
	}
	for _, c := range t.Carried {
		k := keys[c.Ref]
		if k == nil {
			continue
		}
		v := k.Find(c.SHA256)
		if v == nil || v.State == dedup.Quarantined || v.State == dedup.Refused {
			continue
		}
		for i := range v.Messages {
			if f := v.Messages[i].Fate; f.Effective() || f == dedup.Pending {
				return true
			}
		}
	}
	return false
}
