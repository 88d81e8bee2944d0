package gateway

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stagekey"
)

// missingRecords returns a record for everything that the row set acknowledges although it takes no effect. The sender has no
// reason to send it again, so the work queue must count it.
func (s *rowSet) missingRecords() []missing.Record {
	records := s.unreadFiles()
	for _, r := range s.results {
		if record, found := r.testData(s.in); found {
			records = append(records, record)
		}
	}
	return records
}

// isAgreedTest reports whether both sides treat p as a test.
func (p *part) isAgreedTest() bool { return p.ic.Test && stagekey.Is(p.key.ID) }

func isAccepted(f dedup.Fate) bool {
	return f == dedup.Posted || f == dedup.Absorbed || f == dedup.Held || f == dedup.Pending
}

func isProcessed(f dedup.Fate) bool { return isAccepted(f) && f != dedup.Pending }

// justAccepted reports whether r has accepted message i. Unless the whole interchange is test data, a deferred message counts
// when it is processed, because its function may be unknown until then.
func (r *result) justAccepted(i int) bool {
	before, after := r.before[i], r.variant.Messages[i].Fate
	if r.p.isTest() {
		return !isAccepted(before) && isAccepted(after)
	}
	return !isProcessed(before) && isProcessed(after)
}

// isOneSidedTest reports whether only one side treats message i as a test: the sender by marking it, or the gateway because of a
// testing stage.
func (p *part) isOneSidedTest(i int) bool {
	marked := p.ic.Test || i < len(p.results) && p.results[i].testFunction
	return marked != stagekey.Is(p.key.ID)
}

// testData returns the record of the documents that r has just accepted as test data, and that may be real.
func (r *result) testData(in *deliveryState) (_ missing.Record, found bool) {
	p := r.p
	if p == nil || r.variant == nil {
		return missing.Record{}, false
	}
	tests, first := missing.Tests{Key: p.key.ID, SHA256: r.variant.SHA256[:]}, -1
	for i := range r.before {
		if !p.isOneSidedTest(i) {
			tests.Mixed = true
			continue
		}
		if !r.justAccepted(i) || slices.Contains(missing.AnswerTypes, p.ic.Messages[i].Type.Type) {
			continue
		}
		if first < 0 {
			first = i
		}
		tests.Add(p.nameDocument(i))
	}
	if first < 0 {
		return missing.Record{}, false
	}
	ref := missing.Ref{Partner: p.owner.ID, Kind: missing.TestFlagged, ID: missing.IDOf(tests.Key, tests.SHA256, first)}
	if stagekey.Is(p.key.ID) {
		ref.Kind = missing.TestingStage
		tests.InTesting = p.owner.ID
		if hub := p.carriage.hub; hub != nil && !p.owner.Testing {
			tests.InTesting = hub.ID
		}
	}
	return missing.New(ref, in.now, tests), true
}

func (p *part) nameDocument(i int) missing.Document {
	d := missing.Document{Type: p.ic.Messages[i].Type.Type}
	if i < len(p.results) && p.results[i].mapped {
		d.Class = p.classes[p.results[i].class].Name
	}
	if doc := p.doc(i); doc != nil {
		d.Number = doc.Number
	} else if i < len(p.listed) {
		d.Number = p.listed[i]
	}
	if i < len(p.natures) {
		d.Nature = p.natures[i]
	}
	return d
}

// noteUnread remembers a finding about the bytes ic, if they are a file that could be a further document.
func (in *deliveryState) noteUnread(ic *edi.Interchange, fault *edi.Error) {
	if !unwrap.IsUnreadFile(fault) {
		return
	}
	file := unwrap.File{SHA256: hexOf(ic.PayloadSHA256), Detail: fault.Text}
	if ic.PayloadSHA256 == sha256.Sum256(nil) || ic.PayloadSHA256 == [32]byte{} { // such as an encrypted file
		file.SHA256 = hexOf(sha256.Sum256(fmt.Append(in.SHA256[:], len(in.unread))))
	}
	in.unread = append(in.unread, file)
}

// mailTransport is the transport of a mailbox, which lists the emails that have an unread file itself.
const mailTransport = "imap"

// unreadFiles returns a record for each unread file. It has the file's digest as its ID, so a file that comes with every
// delivery, such as the terms of business, is one item.
func (s *rowSet) unreadFiles() (records []missing.Record) {
	in := s.in
	if len(in.unread) == 0 || in.Transport == mailTransport {
		return nil
	}
	// Without a readable interchange the whole delivery is rejected, which has its own item.
	mayBeReal := slices.ContainsFunc(in.parts, func(p *part) bool { return p.fault == nil && !p.isAgreedTest() })
	own := slices.IndexFunc(s.deliveries, func(d *journal.Delivery) bool { return d.Partner == in.Partner.ID })
	if !mayBeReal || own < 0 {
		return nil
	}
	for _, f := range in.unread {
		digest, _ := hex.DecodeString(f.SHA256) // hexOf or package unwrap wrote it
		records = append(records, missing.New(missing.Ref{Partner: in.Partner.ID, Kind: missing.UnreadFile, ID: f.SHA256}, in.now,
			missing.File{Delivery: in.id, Seq: s.deliveries[own].Seq, SHA256: digest, Detail: f.Detail}))
	}
	return records
}
