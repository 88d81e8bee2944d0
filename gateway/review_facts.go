package gateway

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/later"
	"github.com/edigw/edigw/internal/store/documents"
)

// decisionFacts is the state that a decision is based on. It is stored with a proposal and compared at approval, so its
// encoding must stay stable across releases.
type decisionFacts struct {
	Epoch    int32             `json:"epoch"`
	Current  string            `json:"current"`
	Variants map[string]string `json:"variants"` // state and message statuses by payload digest
	Digests  []string          `json:"digests"`  // of the alert
	Brought  string            `json:"brought"`  // digest of the documents posted under the key
	Touched  []string          `json:"touched"`  // document keys that already existed

	Later []string `json:"later,omitempty"` // IDs of the messages about the documents that followed the held payload
}

// factsOf captures the state of a key before the decision changes it.
func factsOf(k *dedup.Key, a *dedup.Alert, brought []*documents.Brought) *decisionFacts {
	f := &decisionFacts{Epoch: k.Epoch, Variants: map[string]string{}, Digests: []string{}, Touched: []string{}}
	for _, v := range k.Variants {
		fates := make([]byte, len(v.Messages))
		for i := range v.Messages {
			fates[i] = byte(v.Messages[i].Fate)
		}
		sum := sha256.Sum256(fates)
		f.Variants[hexOf(v.SHA256)] = fmt.Sprintf("%s in epoch %d, %x", v.State, v.Epoch, sum[:8])
	}
	if c := k.Current(); c != nil {
		f.Current = hexOf(c.SHA256)
	}
	for _, d := range a.Digests {
		f.Digests = append(f.Digests, hex.EncodeToString(d))
	}
	var ids []byte
	for _, d := range brought {
		ids = fmt.Append(ids, d.ID, d.Over)
	}
	f.Brought = hexOf(sha256.Sum256(ids))
	return f
}

// noteSelection adds the messages and the original that d selects. Release 0.8 would ignore them, so they are recorded
// among the digests, where they make it refuse the approval.
func (f *decisionFacts) noteSelection(d *Decision) {
	if d.selects() {
		f.Digests = append(f.Digests, hexOf(sha256.Sum256(fmt.Append(nil, d.Messages, d.Original))))
	}
}

func (f *decisionFacts) touch(guards []string) {
	f.Touched = append(f.Touched, guards...)
	slices.Sort(f.Touched)
	f.Touched = slices.Compact(f.Touched)
}

// checkUnchanged refuses an approval if the facts differ from those of the proposal, and lists the differences.
func (f *decisionFacts) checkUnchanged(p *dedup.Proposed, since []later.Message) error {
	var then decisionFacts
	if err := json.Unmarshal(p.Facts, &then); err != nil {
		return fmt.Errorf("decode the state recorded with the proposal: %w", err)
	}
	refused := refusal(FactsChanged, "the data has changed since %s proposed this decision; withdraw the proposal and decide again", p.By)
	report := func(changed bool, what string) {
		if changed {
			refused.Why = append(refused.Why, what)
		}
	}
	unseen, err := unseenBy(p, since)
	if err != nil {
		return err
	}
	report(unseen != "", unseen)
	report(then.Epoch != f.Epoch || then.Current != f.Current, "the key's current payload has changed")
	for _, d := range slices.Sorted(maps.Keys(f.Variants)) {
		before, known := then.Variants[d]
		report(!known, "the payload "+d+" arrived")
		report(known && before != f.Variants[d], "the payload "+d+" was decided or processed")
	}
	report(!slices.Equal(then.Digests, f.Digests), "the alert's list of payloads has changed")
	report(then.Brought != f.Brought, "a document received under this key was posted, replaced or cancelled")
	report(!slices.Equal(then.Touched, f.Touched), "a document in the payload was posted or revised by another interchange")
	if len(refused.Why) == 1 {
		return nil
	}
	return refused
}
