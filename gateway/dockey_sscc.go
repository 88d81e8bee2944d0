package gateway

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/documents/checks"
	"github.com/edigw/edigw/edi"
)

// maxUnits bounds the SSCCs per interchange that are checked against other despatch advices.
const maxUnits = 5_000

// namedUnit is a logistic unit in a message.
type namedUnit struct {
	documents.Unit
	message int32
	number  string // of the despatch advice
}

// errDuplicateSSCC restarts a delivery after messages were rejected for duplicate SSCCs.
var errDuplicateSSCC = fmt.Errorf("some SSCCs are already used in other despatch advices: %w", errRestart)

// noteSSCCs records the SSCCs of message i for the duplicate check, unless the check is off or the message is a
// cancellation.
func (p *part) noteSSCCs(i int, d *documents.Document) {
	if d == nil || len(d.Units()) == 0 || d.Revision() == documents.RevisionCancel || checks.Of(p.owner.Policy.Checks, documents.CodeElsewhere) == checks.Off {
		return
	}
	number := strings.Clone(d.Number) // do not pin the buffer that the values point into
	for _, u := range d.Units() {
		if u.Comparable() && len(p.units) < maxUnits {
			u.SSCC = strings.Clone(u.SSCC)
			p.units = append(p.units, namedUnit{u, int32(i), number})
		}
	}
}

// queueSSCCLookup looks for the SSCCs of the despatch advices to be posted in those already posted. It queues one statement
// per partner, and none if there are no SSCCs. It takes no locks, so concurrent deliveries can miss each other.
func queueSSCCLookup(b *pgx.Batch, plans ...*plan) {
	type of struct {
		partner string
		test    bool
	}
	type named struct {
		pl *plan
		p  *part
		u  *namedUnit
	}
	var order []of
	units := map[of][]named{}
	for _, pl := range plans {
		pl.ssccsQueued = true
		for _, r := range pl.results {
			p := r.p
			if p == nil {
				continue
			}
			p.duplicateSSCCs = nil
			k := of{p.owner.ID, p.isTest()}
			for i := range p.units {
				if _, posted := slices.BinarySearch(r.posts, p.units[i].message); !posted {
					continue
				}
				if units[k] == nil {
					order = append(order, k)
				}
				units[k] = append(units[k], named{pl, p, &p.units[i]})
			}
		}
	}
	for _, k := range order {
		list := units[k]
		var ssccs, numbers []string
		var asked []named
		first := make(map[string]named, len(list))
		for _, x := range list {
			before, ok := first[x.u.SSCC]
			switch {
			case !ok:
				first[x.u.SSCC] = x
				ssccs, numbers, asked = append(ssccs, x.u.SSCC), append(numbers, x.u.number), append(asked, x)
			case before.u.number != x.u.number:
				x.p.addDuplicateSSCC(x.u, before.u.number, writtenDay(before.p.ic.Date))
			}
		}
		documents.QueueCarried(b, k.partner, k.test, ssccs, numbers, func(c documents.Carried) {
			x := asked[c.At]
			if x.pl.ruling.EndsDespatch(c.Number) {
				return
			}
			x.p.addDuplicateSSCC(x.u, c.Number, c.Received.UTC().Format("2006-01-02"))
		})
	}
}

func (p *part) addDuplicateSSCC(u *namedUnit, number, day string) {
	if p.duplicateSSCCs == nil {
		p.duplicateSSCCs = map[int][]*edi.Error{}
	}
	i := int(u.message)
	p.duplicateSSCCs[i] = append(p.duplicateSSCCs[i], documents.Elsewhere(u.Unit, number, day))
}

// writtenDay formats CCYYMMDD as CCYY-MM-DD.
func writtenDay(date string) string {
	if len(date) != 8 {
		return date
	}
	return date[:4] + "-" + date[4:6] + "-" + date[6:]
}

// checkSSCCs rejects messages with duplicate SSCCs if the partner's checks say so, and then restarts the delivery. It
// must follow the document key check, because an absorbed message merely repeats its own SSCCs. A message that an
// operator decides to post gets the finding but is not rejected; a payload released after a transport drift is treated
// as an ordinary delivery.
func (pl *plan) checkSSCCs() error {
	refused := false
	for _, r := range pl.results {
		p := r.p
		if p == nil || len(p.duplicateSSCCs) == 0 {
			continue
		}
		maps.DeleteFunc(p.duplicateSSCCs, func(i int, _ []*edi.Error) bool { return r.variant.Messages[i].Fate == dedup.Absorbed })
		if pl.ruling != nil || checks.Of(p.owner.Policy.Checks, documents.CodeElsewhere) != checks.Refuse {
			continue
		}
		for i, found := range p.duplicateSSCCs {
			errs := slices.Clone(p.errs[i])
			for _, e := range found {
				errs = append(errs, documents.Refuse(p.ic.Syntax, e))
			}
			p.results[i] = p.rejectMessage(i, errs...)
			refused = true
		}
		p.duplicateSSCCs = nil
	}
	if refused {
		return errDuplicateSSCC
	}
	return nil
}
