package partners

import (
	"slices"
	"time"
)

// owners maps a value that must be unique to the IDs that use it.
type owners[K comparable] map[K][]string

func (o owners[K]) add(key K, id string) { o[key] = append(o[key], id) }

func (o owners[K]) addOnce(key K, id string) {
	if !slices.Contains(o[key], id) {
		o.add(key, id)
	}
}

// senderAddress is a partner's address in an organisation.
type senderAddress struct {
	organisation string
	Identifier
}

// other returns the first owner of key besides id.
func (o owners[K]) other(key K, id string) (string, bool) {
	for _, owner := range o[key] {
		if owner != id {
			return owner, true
		}
	}
	return "", false
}

// uniqueValues indexes the values that no two partners or organisations may share, so that checking n specs takes
// linear time.
type uniqueValues struct {
	identifiers       owners[senderAddress]
	as2Names          owners[[2]string] // by organisation and name
	as4Pairs          owners[as4Pair]
	declaredTokens    owners[string]      // by digest
	organisationNames owners[string]      // AS2 names
	storedTokens      map[string]Token    // by digest
	issuedLabels      map[[2]string]Token // live issued tokens, by partner and label
}

func (c *configuration) uniqueValues() uniqueValues {
	u := uniqueValues{
		owners[senderAddress]{}, owners[[2]string]{}, owners[as4Pair]{}, owners[string]{}, owners[string]{},
		map[string]Token{}, map[[2]string]Token{},
	}
	for id, o := range sorted(c.organisations) {
		for _, name := range o.AS2.Names {
			u.organisationNames.add(name, id)
		}
	}
	for id, p := range sorted(c.partners) {
		for _, address := range p.spec.Identifiers {
			u.identifiers.add(senderAddress{p.spec.Organisation, address}, id)
		}
		for _, name := range p.spec.AS2.Names {
			u.as2Names.add([2]string{p.spec.Organisation, name}, id)
		}
		if p.spec.AS4.Profile != AS4None {
			u.as4Pairs.add(p.spec.AS4.pair(), id)
		}
		for _, t := range p.spec.HTTP.Tokens {
			u.declaredTokens.add(t.SHA256, id)
		}
	}
	for _, t := range c.tokens {
		u.storedTokens[t.hex()] = t
		if !t.Declared && t.Revoked == nil {
			u.issuedLabels[[2]string{t.Partner, t.Label}] = t
		}
	}
	return u
}

// conflicts checks specs against the rest of the configuration, which already includes them.
func (c *configuration) conflicts(specs []Spec) (faults Faults) {
	u := c.uniqueValues()
	for _, spec := range specs {
		if o := spec.Organisation; o != nil {
			for _, name := range o.AS2.Names {
				if id, ok := u.organisationNames.other(name, o.ID); ok {
					faults = append(faults, spec.fault("as2.names", "%q is already an AS2 name of organisation %s", name, id))
				}
			}
		} else if spec.Partner != nil {
			faults = append(faults, c.checkReferences(spec)...)
			faults = append(faults, u.checkAddresses(spec)...)
			faults = append(faults, u.checkTokens(spec)...)
			faults = append(faults, c.checkAS2(spec)...)
			faults = append(faults, c.checkSender(spec)...)
		}
	}
	return append(faults, c.checkHubs(specs)...)
}

func (c *configuration) checkReferences(spec Spec) (faults Faults) {
	p := spec.Partner
	if c.organisations[p.Organisation] == nil {
		faults = append(faults, spec.fault("organisation", "there is no organisation %s: create the organisation first, or define it in the same file with `kind: Organisation`", p.Organisation))
	}
	for _, id := range p.SpeaksFor {
		if c.partners[id] == nil {
			faults = append(faults, spec.fault("speaks_for", "there is no partner %s", id))
		}
	}
	return faults
}

func (u uniqueValues) checkAddresses(spec Spec) (faults Faults) {
	p := spec.Partner
	for _, address := range p.Identifiers {
		if id, ok := u.identifiers.other(senderAddress{p.Organisation, address}, p.ID); ok {
			faults = append(faults, spec.fault("identifiers", "%s belongs to partner %s", address, id))
		}
	}
	if id, ok := u.as4Pairs.other(p.AS4.pair(), p.ID); ok && p.AS4.Profile != AS4None {
		faults = append(faults, spec.fault("as4.from", "the combination of sender %s and recipient %s is already used by partner %s; each partner needs its own eb:PartyId", p.AS4.From.ID, p.AS4.To.ID, id))
	}
	for _, name := range p.AS2.Names {
		if id, ok := u.as2Names.other([2]string{p.Organisation, name}, p.ID); ok {
			faults = append(faults, spec.fault("as2.names", "%q is already an AS2 name of partner %s in organisation %s", name, id, p.Organisation))
		}
	}
	return faults
}

func (u uniqueValues) checkTokens(spec Spec) (faults Faults) {
	p := spec.Partner
	fault := func(format string, args ...any) { faults = append(faults, spec.fault("http.tokens", format, args...)) }
	for _, t := range p.HTTP.Tokens {
		stored, isStored := u.storedTokens[t.SHA256]
		if id, ok := u.declaredTokens.other(t.SHA256, p.ID); ok {
			fault("token %q is already used by partner %s; each partner needs its own token", t.Label, id)
		}
		if isStored && stored.Revoked != nil {
			fault("token %q was revoked on %s; remove it", t.Label, stored.Revoked.Format(time.DateOnly))
		} else if isStored && stored.Partner != p.ID && !stored.Declared {
			fault("token %q is already used by partner %s; each partner needs its own token", t.Label, stored.Partner)
		}
		if issued, ok := u.issuedLabels[[2]string{p.ID, t.Label}]; ok && issued.hex() != t.SHA256 {
			fault("label %q belongs to a token issued by the gateway; use another label, or revoke that token", t.Label)
		}
	}
	return faults
}
