package apiserver

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/guideset"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// The bounds of a guide's trial.
const (
	trialDocuments = 50      // of the message type, in each direction
	trialSearched  = 500     // the latest documents of any type, among which those are found
	trialPayload   = 4 << 20 // bytes of one interchange
	trialMemory    = 100     // bytes for each byte of an interchange: its segments, its documents and their JSON
	trialGuides    = 20
)

// guideTrial compares the results of a partner's recent documents under its present and a proposed guide.
type guideTrial struct {
	*call
	partner  *partners.Partner
	proposed *guideset.Set
	api.GuideTrial
}

// tryGuides tries a guide for each message type. An empty text stands for the removal of the guide.
func (c *call) tryGuides(p *partners.Partner, texts map[string]string) (list []api.GuideTrial, err error) {
	if len(texts) > trialGuides {
		return nil, partners.Faults{{Key: "guides", Text: "too many guides; try at most 20 at a time"}}
	}
	spec, err := c.api.Partners.Spec(c.ctx(), p.ID)
	if err != nil {
		return nil, err
	}
	spec.Guides = maps.Clone(texts)
	maps.DeleteFunc(spec.Guides, func(_, text string) bool { return text == "" })
	if faults := (partners.Spec{Partner: spec}).GuideFaults(guide.Faults); len(faults) > 0 {
		return nil, faults
	}
	proposed := spec.GuideSet()
	for _, messageType := range slices.Sorted(maps.Keys(texts)) {
		t := &guideTrial{c, p, proposed, api.GuideTrial{Message: messageType, Changed: []api.GuideEffect{}}}
		if err := errors.Join(t.tryReceived(), t.trySent()); err != nil {
			return nil, err
		}
		list = append(list, t.GuideTrial)
	}
	return list, nil
}

func (t *guideTrial) tryReceived() error {
	page, err := t.api.Documents.List(t.ctx(), documents.Filter{Partner: t.partner.ID, Limit: trialSearched})
	if err != nil {
		return err
	}
	recent := slices.DeleteFunc(page.Documents, func(d documents.Stored) bool {
		messageType, _, _ := strings.Cut(d.MessageType, " ")
		return messageType != t.Message
	})
	recent = recent[:min(len(recent), trialDocuments)]
	for t.Skipped += len(recent); len(recent) > 0; {
		n := 1
		for n < len(recent) && recent[n].MessageID == recent[0].MessageID && recent[n].Epoch == recent[0].Epoch {
			n++
		}
		if err := t.tryInterchange(recent[:n]); err != nil {
			return err
		}
		recent = recent[n:]
	}
	return nil
}

// tryInterchange tries received documents that share a deduplication key.
func (t *guideTrial) tryInterchange(list []documents.Stored) error {
	k, err := t.api.Inbox.Get(t.ctx(), dedup.Ref{Partner: t.partner.ID, ID: list[0].MessageID})
	if k == nil || err != nil {
		return err
	}
	for _, v := range k.Variants {
		wanted := map[int]documents.Stored{}
		list = slices.DeleteFunc(list, func(d documents.Stored) bool {
			found := d.MessageIndex < len(v.Messages) && hexOf(v.Messages[d.MessageIndex].SHA256) == d.MessageSHA256
			if found {
				wanted[d.MessageIndex] = d
			}
			return found
		})
		if len(wanted) == 0 || v.Length > trialPayload {
			continue
		}
		load := func() ([]byte, error) {
			return t.api.Journal.Payload(t.ctx(), t.partner.ID, v.Payload.ID, v.Payload.Month, v.Offset, v.Length)
		}
		err := t.compare(v.Length, load, t.receive, func(i int) bool { _, ok := wanted[i]; return ok }, func(i int, e api.GuideEffect) {
			e.Direction, e.ID, e.Number = "received", wanted[i].ID.String(), wanted[i].Number
			t.Received, t.Skipped = t.Received+1, t.Skipped-1
			t.record(e)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (t *guideTrial) trySent() error {
	if t.api.Submissions == nil {
		return nil
	}
	store := t.api.Submissions.Store
	messages, err := store.List(t.ctx(), outbound.Filter{Partner: t.partner.ID, Limit: trialSearched})
	left := trialDocuments
	for _, m := range messages {
		if m.Type != t.Message || left == 0 || err != nil {
			continue
		}
		n := min(m.DocumentCount, left)
		if left, t.Skipped = left-n, t.Skipped+n; m.Purged() || m.Size > trialPayload {
			continue
		}
		load := func() ([]byte, error) { return io.ReadAll(store.Content(t.ctx(), m)) }
		err = t.compare(m.Size, load, t.send, func(i int) bool { return i < n }, func(_ int, e api.GuideEffect) {
			e.Direction, e.ID = "sent", m.ID.String()
			t.Sent, t.Skipped = t.Sent+1, t.Skipped-1
			t.record(e)
		})
	}
	return err
}

func (t *guideTrial) record(e api.GuideEffect) {
	if len(e.Added)+len(e.Removed)+len(e.Fields) > 0 {
		t.Changed = append(t.Changed, e)
	}
}

// trialResult is what becomes of one message under one set of guides.
type trialResult struct {
	number   string
	findings []*edi.Error
	fields   map[string]json.RawMessage
}

// trialStep processes message i as the gateway would.
type trialStep func(guides *guideset.Set, ic *edi.Interchange, i int, b *edi.Body) (trialResult, error)

func (t *guideTrial) receive(guides *guideset.Set, ic *edi.Interchange, i int, b *edi.Body) (r trialResult, err error) {
	policy := &t.partner.Policy
	d, found := guide.Map(guides, ic, i, b, mapping.Reading{Roles: policy.Roles, Checks: policy.Checks}, readers.Map)
	_, found = mapping.Judge(policy.Checks, ic.Syntax, d, found)
	if r.findings = slices.Concat(ic.MessageErrors[i], found); d == nil {
		return r, nil
	}
	d.Detail.Findings = nil
	text, err := json.Marshal(d)
	return r, errors.Join(err, json.Unmarshal(text, &r.fields))
}

func (t *guideTrial) send(guides *guideset.Set, ic *edi.Interchange, i int, b *edi.Body) (r trialResult, _ error) {
	if d, _ := readers.Map(ic, i, b, nil); d != nil {
		r.number = d.Number
	}
	if g := guide.For(guides, t.Message); g != nil {
		for _, f := range g.CheckOutbound(ic, i, b) {
			r.findings = append(r.findings, f.Error)
		}
	}
	return r, nil
}

// compare reads an interchange under the present and the proposed guides, and calls each for the wanted messages. It
// does nothing if the interchange has been purged or cannot be read.
func (t *guideTrial) compare(size int64, load func() ([]byte, error), step trialStep, wanted func(int) bool, each func(int, api.GuideEffect)) error {
	release, err := t.api.Gateway.ReserveRead(t.ctx(), trialMemory*size, false)
	if err != nil {
		return err
	}
	defer release()
	text, err := load()
	if isPurged(err) {
		return nil
	} else if err != nil {
		return err
	}
	before, err := t.results(text, t.partner.Policy.Guides, step, wanted)
	if err != nil {
		return err
	}
	after, err := t.results(text, t.proposed, step, wanted)
	for _, i := range slices.Backward(slices.Sorted(maps.Keys(after))) {
		was, is := before[i], after[i]
		e := api.GuideEffect{Number: is.number, Refused: edi.Worst(is.findings) >= edi.SeverityError,
			Added: findingsOnlyIn(is, was), Removed: findingsOnlyIn(was, is)}
		all := maps.Collect(maps.All(was.fields))
		maps.Copy(all, is.fields)
		for _, name := range slices.Sorted(maps.Keys(all)) {
			if was.fields != nil && is.fields != nil && !bytes.Equal(was.fields[name], is.fields[name]) {
				e.Fields = append(e.Fields, name)
			}
		}
		each(i, e)
	}
	return err
}

func (t *guideTrial) results(text []byte, guides *guideset.Set, step trialStep, wanted func(int) bool) (_ map[int]trialResult, err error) {
	read := codec.Reading{Tolerance: t.partner.Policy.Reading, Undigested: true, Guides: guides,
		UnreliableMessageReferences: t.partner.Policy.MessageReference == "unreliable"}
	results := map[int]trialResult{}
	unwrapped, err := gateway.Unwrap(edi.Bytes(text), t.api.Gateway.Formats, read)
	if edi.AsError(err) != nil {
		return results, nil
	} else if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, unwrapped.Close()) }()
	return results, unwrapped.Walk(func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil || len(results) > 0 {
			return nil
		}
		return f.Scan(unwrapped.Payload, ic, read, func(i int, b *edi.Body) (err error) {
			if wanted(i) && ic.Messages[i].Type.Type == t.Message {
				results[i], err = step(guides, ic, i, b)
			}
			return errors.Join(err, t.ctx().Err())
		})
	})
}

// findingsOnlyIn describes the findings of a that b does not have.
func findingsOnlyIn(a, b trialResult) (list []string) {
	for _, e := range a.findings {
		if !slices.ContainsFunc(b.findings, func(o *edi.Error) bool { return *o == *e }) {
			list = append(list, e.Error())
		}
	}
	return list
}
