package roles

import (
	"slices"
	"time"

	"github.com/edigw/edigw/edi"
)

// Profile describes an implementation guide, or a family of guides, by its differences from the base tables.
type Profile struct {
	Name string
	For  string // the guide that the profile describes
	By   string // the message header that selects this profile if the partner's settings do not name one

	EDIFACT, X12 Entries // the differences from the base tables

	says         func(syntax string, t *edi.MessageType) bool // By
	zone         *time.Location                               // see Guide.Zone
	edifact, x12 *[kinds]index
}

// Profiles lists the built-in profiles. The first profile that matches a message is used.
var Profiles = []*Profile{
	made(&eancom),
	made(&en16931),
	made(&retailX12),
	made(&edifactD96A),
	made(&vda),
	made(&bdew),
}

// made indexes a profile over the base tables.
func made(p *Profile) *Profile {
	p.edifact, p.x12 = indexAll(&BaseEDIFACT, &p.EDIFACT), indexAll(&BaseX12, &p.X12)
	return p
}

var baseEDIFACT, baseX12 = indexAll(&BaseEDIFACT), indexAll(&BaseX12)

// Names returns the names of the profiles.
func Names() []string {
	names := make([]string, len(Profiles))
	for i, p := range Profiles {
		names[i] = p.Name
	}
	return names
}

func find(name string) *Profile {
	if i := slices.IndexFunc(Profiles, func(p *Profile) bool { return p.Name == name }); i >= 0 {
		return Profiles[i]
	}
	return nil
}

// named gives the profile that a message names, nil if it names none.
func named(syntax string, t *edi.MessageType) *Profile {
	if t == nil {
		return nil
	}
	for _, p := range Profiles {
		if p.says(syntax, t) {
			return p
		}
	}
	return nil
}
