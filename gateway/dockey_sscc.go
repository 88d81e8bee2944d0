package gateway

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/store/documents"
)

// maxUnits bounds the SSCCs per interchange that can get the finding sscc-elsewhere.
const maxUnits = 5_000

// namedUnit is a logistic unit in a message.
type namedUnit struct {
	model.Unit
	message int32
}

// errDuplicateSSCC restarts a delivery after messages were rejected for duplicate SSCCs.
var errDuplicateSSCC = fmt.Errorf("some SSCCs are already used in other despatch advices: %w", errRestart)

// noteSSCCs records the locations of the SSCCs of message i, unless the finding is off or the message is a
// cancellation.
func (p *part) noteSSCCs(i int, d *model.Document) {
	if d == nil || len(d.Units()) == 0 || d.Revision() == model.RevisionCancel || checks.Of(p.owner.Policy.Checks, model.CodeElsewhere) == checks.Off {
		return
	}
	for _, u := range d.Units() {
		if u.Comparable() && len(p.units) < maxUnits {
			u.SSCC = strings.Clone(u.SSCC) // do not pin the buffer that it points into
			p.units = append(p.units, namedUnit{u, int32(i)})
		}
	}
}

// reportOverlaps sets the findings for the SSCCs that the document check found in other despatch advices.
func (p *part) reportOverlaps(overlaps map[int][]doccheck.Overlap) {
	p.duplicateSSCCs = nil
	if len(overlaps) == 0 {
		return
	}
	p.duplicateSSCCs = map[int][]*edi.Error{}
	for _, u := range p.units {
		i := int(u.message)
		key := shipment.KeyOf(shipment.SSCC, u.SSCC)
		for _, o := range overlaps[i] {
			if o.Has(key) {
				p.duplicateSSCCs[i] = append(p.duplicateSSCCs[i], documents.Elsewhere(u.Unit, o.Number, o.Day))
			}
		}
	}
}

// checkSSCCs rejects messages with duplicate SSCCs if the partner's checks say so, and then restarts the delivery. It
// must follow the document check, which finds them. A message that an
// operator decides to post gets the finding but is not rejected; a payload released after a transport drift is treated
// as an ordinary delivery.
func (pl *plan) checkSSCCs() error {
	refused := false
	for _, r := range pl.results {
		p := r.p
		if p == nil {
			continue
		}
		p.reportOverlaps(r.checked.Overlaps)
		if pl.ruling != nil || checks.Of(p.owner.Policy.Checks, model.CodeElsewhere) != checks.Refuse {
			continue
		}
		for i, found := range p.duplicateSSCCs {
			errs := slices.Clone(p.errs[i])
			for _, e := range found {
				errs = append(errs, mapping.Refuse(p.ic.Syntax, e))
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
