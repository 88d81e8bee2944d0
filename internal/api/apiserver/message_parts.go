package apiserver

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/store/journal"
)

// partsOf returns the outcomes of the parts of a delivery that is an email or another container. It returns nil for
// other deliveries, if the payload has been purged, and if the user may not see payloads.
func (c *call) partsOf(partner string, d *journal.Delivery) (parts []unwrap.File, _ error) {
	if d.Payload == nil || d.PayloadIn == nil || !c.who.SeesPayloads() {
		return nil, nil
	}
	list, err := c.archive().Evidence(c.ctx(), partner, *d.Payload, *d.PayloadIn)
	err = c.tolerateArchive(err)
	i := slices.IndexFunc(list, func(x journal.ExhibitReader) bool { return x.Name == unwrap.FilesExhibit })
	if i < 0 {
		return nil, err
	}
	if err := json.NewDecoder(list[i]).Decode(&parts); err != nil && !isPurged(err) {
		return nil, fmt.Errorf("read the parts of delivery %s: %w", d.ID, err)
	}
	return parts, nil
}
