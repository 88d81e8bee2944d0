package doccheck

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
)

// A message from a previous gateway's file is never imported under its stored key, which would absorb any content. Its
// number gets only the keys that hold a message, and a further key absorbs the same content. Releases that do not know
// that key hold a duplicate too.

// FileKeys returns the keys to import for d, the document of message i. The markers hold a later message with its number.
// The proof makes the same content a duplicate, so it must be imported only if the message can have been processed.
func (o *Origin) FileKeys(i int, b *edi.Body, d *model.Document) (markers [][32]byte, proof [32]byte) {
	id, facts := o.identify(i, b, d)
	if !facts.Numbered() { // its stored key is derived from its content
		return nil, id.key
	}
	p := d.Profile()
	f := formerOf(&p)
	markers = append(ImportMarkers(f, p.Issuer.Value), f.MarkerKey(), f.SpellingKey())
	if p.TaxID != "" { // another format may identify the issuer only by that
		markers = append(markers, ImportMarkers(f, p.TaxID)...)
	}
	if issued, err := time.Parse(time.DateOnly, p.IssueDate); err == nil && issued.Month() >= time.October {
		markers = append(markers, yearEndKey(&p, issued.Year()))
	}
	if facts.Corrects() {
		markers = append(markers, correctedKey(&p, p.Number), correctedKey(&p, p.PrecedingNumber))
	}
	return markers, id.contentKey()
}

func formerOf(p *model.Profile) model.Former {
	return model.Former{Class: p.Class, TypeCode: p.TypeCode, Number: p.Number, IssueDate: p.IssueDate, Test: p.Test,
		Issuer: p.Issuer}
}

// contentKey identifies a document together with its content.
func (d *digests) contentKey() [32]byte {
	return sha256.Sum256(slices.Concat([]byte("imported content"), d.key[:], d.content[:]))
}

// correctedKey marks a number that an imported message replaces or cancels.
func correctedKey(p *model.Profile, number string) [32]byte {
	return model.Former{Class: p.Class, TypeCode: "corrected", Number: number, Test: p.Test}.MarkerKey()
}

// yearEndKey marks a number from the last quarter of a year. Every other key includes the year of issue, and would miss
// a copy that is redated into the next year.
func yearEndKey(p *model.Profile, year int) [32]byte {
	f := formerOf(p)
	f.TypeCode, f.IssueDate = "year end "+p.TypeCode, strconv.Itoa(year)
	return f.SpellingKey()
}

// redatedProbes returns the key of the previous year's number, if the message is from the first quarter of a year.
func (x *message) redatedProbes() [][32]byte {
	issued, err := time.Parse(time.DateOnly, x.profile.IssueDate)
	if err != nil || issued.Month() > time.March {
		return nil
	}
	return [][32]byte{yearEndKey(&x.profile, issued.Year()-1)}
}

// fileProbes returns the keys that repeatsImportedFile tests.
func (x *message) fileProbes() [][32]byte {
	return [][32]byte{x.contentKey(), correctedKey(&x.profile, x.profile.Number)}
}

// repeatsImportedFile reports whether the message's content was imported and is still in force. If the number was
// corrected, the import does not show which version is in force, and the message may be a reissue. Nor does it
// show which document of a series came last.
func (x *message) repeatsImportedFile(has func(key [32]byte) bool) bool {
	return has(x.contentKey()) && !has(correctedKey(&x.profile, x.profile.Number)) && !posting.InSeries(x.facts)
}
