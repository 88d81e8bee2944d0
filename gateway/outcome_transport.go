package gateway

import (
	"github.com/edigw/edigw/dedup"
)

// TransportArrival is the input to the outcome table for transport IDs.
type TransportArrival struct {
	SHA256       [32]byte
	First        bool // the payload contains an interchange with an unknown key
	Interchanges int  // number of interchanges that have a key
	Effect       bool // under this ID, a message was posted, absorbed, held, deferred or acknowledged positively
	Unreliable   bool // transport_id: unreliable
}

// TransportThen is the action that a rule for transport IDs takes.
type TransportThen int

// The actions.
const (
	ToInterchanges TransportThen = iota // apply the interchange rules
	SameTransport                       // apply the interchange rules, but never treat an interchange as new
	Noted                               // apply the interchange rules, and record the difference in a resolved alert
	JoinTransport                       // count the delivery on the open alert and return the stored response
	StoredAnswer                        // return the stored response
	AdoptTransport                      // record the digest; unknown interchanges count as imported
	TransportDrift                      // quarantine the payload without creating interchange keys
)

// TransportRow is a rule of the outcome table for transport IDs. Found and Text are its documentation.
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
	{Name: "T1", Found: "T is unknown", Then: ToInterchanges, Text: "interchange rules",
		id:   ruleNewTransportID,
		fits: func(_ *TransportArrival, k *dedup.Key, _ *dedup.Variant) bool { return k == nil }},
	{Name: "T2", Found: "D is an open transport drift", Then: JoinTransport, Text: "count the delivery on the alert; stored response",
		id: ruleKnownTransportDrift,
		fits: func(_ *TransportArrival, _ *dedup.Key, v *dedup.Variant) bool {
			return v != nil && v.State == dedup.Quarantined
		}},
	{Name: "T2b", Found: "D is a rejected transport drift", Then: StoredAnswer, Text: "duplicate; stored response",
		id: ruleRejectedTransportDrift,
		fits: func(_ *TransportArrival, _ *dedup.Key, v *dedup.Variant) bool {
			return v != nil && v.State == dedup.Refused
		}},
	{Name: "T3", Found: "D has arrived under T before", Then: SameTransport,
		Text: "interchange rules except I1 and I1b: a purged interchange gets T's stored response, as in I6; " +
			"a part rejected without a key is re-evaluated after settings or rules change",
		id:   ruleKnownPayload,
		fits: func(_ *TransportArrival, _ *dedup.Key, v *dedup.Variant) bool { return v != nil }},
	{Name: "T3b", Found: "T was imported without a digest", Then: AdoptTransport,
		Text: "record D; unknown interchanges count as imported (I8b)",
		id:   ruleImportedTransportID,
		fits: func(_ *TransportArrival, k *dedup.Key, v *dedup.Variant) bool { return v == nil && k.Imported() != nil }},
	{Name: "T4", Found: "nothing under T was posted, absorbed, held, deferred or acknowledged positively", Then: ToInterchanges,
		Text: "interchange rules (a correction)",
		id:   ruleTransportCorrection,
		fits: func(a *TransportArrival, _ *dedup.Key, _ *dedup.Variant) bool { return !a.Effect }},
	{Name: "T5", Found: "D contains interchanges, all with known keys", Then: Noted,
		Text: "interchange rules; a resolved transport alert records the difference",
		id:   ruleNothingNew,
		fits: func(a *TransportArrival, _ *dedup.Key, _ *dedup.Variant) bool { return !a.First && a.Interchanges > 0 }},
	{Name: "T6", Found: "the partner has `transport_id: unreliable`", Then: Noted,
		Text: "as T5",
		id:   ruleUnreliableTransportID,
		fits: func(a *TransportArrival, _ *dedup.Key, _ *dedup.Variant) bool { return a.Unreliable }},
	{Name: "T6", Found: "otherwise", Then: TransportDrift,
		Text: "transport drift: nothing is processed and no interchange key is created",
		id:   ruleTransportDrift,
		fits: func(_ *TransportArrival, _ *dedup.Key, _ *dedup.Variant) bool { return true }},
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
		if v.State == dedup.Accepted && Answer(v.Answer).positive() {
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
