package apiserver

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/partners"
)

// previewTime bounds the dry runs under one setting. It matters only for large payloads.
const previewTime = 10 * time.Second

// remedy is a value of one partner setting that may remove a cause of drift.
type remedy struct {
	setting   string          // as a line of YAML; empty for the current settings
	policy    partners.Policy // with the setting
	inForce   bool
	widensKey bool // it makes more interchanges count as new
}

// remediesFor returns the remedies for a cause, narrowest first. The first keeps the current settings.
func remediesFor(cause string, current partners.Policy) []remedy {
	absorb := func(classes ...compare.Class) remedy {
		p := current
		for _, class := range classes {
			if !slices.Contains(p.Absorb, string(class)) {
				p.Absorb = append(slices.Clip(p.Absorb), string(class))
			}
		}
		return remedy{setting: "absorb: [" + strings.Join(slices.Sorted(slices.Values(p.Absorb)), ", ") + "]", policy: p,
			inForce: len(p.Absorb) == len(current.Absorb)}
	}
	reference := func(value string) remedy {
		p := current
		p.ControlReference = value
		return remedy{setting: "control_reference: " + value, policy: p, inForce: current.ControlReference == value, widensKey: true}
	}
	keep := remedy{policy: current, inForce: true}
	switch {
	case cause == api.CauseReformatted:
		return []remedy{keep, absorb(compare.Formatting)}
	case cause == api.CauseNewEnvelope:
		return []remedy{keep, absorb(compare.Envelope), absorb(compare.Envelope, compare.Formatting)}
	case cause == api.CauseConstantTransportID:
		ignore := remedy{setting: "transport_id: unreliable", policy: current, inForce: current.TransportID == "unreliable"}
		ignore.policy.TransportID = "unreliable"
		return []remedy{keep, ignore}
	case current.ControlReference == "unreliable":
		return []remedy{keep, reference("unreliable")}
	}
	application := remedy{setting: "key_includes_application: true", policy: current, inForce: current.KeyIncludesApplication, widensKey: true}
	application.policy.KeyIncludesApplication = true
	return []remedy{keep, application, reference("unique_per_day"), reference("unreliable")}
}

// previewRemedy returns the effect on some held payloads of the first remedy that no later one improves on.
func (c *call) previewRemedy(remedies []remedy, letters []gateway.Letter) (api.Resolution, error) {
	out := api.Resolution{Setting: remedies[0].setting, DryRun: true}
	deadline := time.Now().Add(previewTime)
	for _, l := range letters {
		effect, err := effectOfReplay(c.api.Gateway.PreviewReplay(c.ctx(), l, remedies[0].policy))
		if err != nil {
			return out, err
		}
		if effect.Accepted == 0 {
			switch wider, err := c.remediesFrom(remedies[1:], l); {
			case err != nil:
				return out, err
			case len(wider) > 0:
				return c.previewRemedy(wider, letters)
			}
		}
		if effect.Accepted > 0 {
			effect.Names = c.namesIn(l, out.Names)
		}
		out.Add(effect)
		if c.ctx().Err() != nil || time.Now().After(deadline) {
			break
		}
	}
	return out, c.ctx().Err()
}

// remediesFrom returns the remedies from the first one that releases a payload. Only a new document justifies a wider
// key; a changed one would just be held again.
func (c *call) remediesFrom(remedies []remedy, l gateway.Letter) ([]remedy, error) {
	for i, r := range remedies {
		if r.inForce {
			continue
		}
		effect, err := effectOfReplay(c.api.Gateway.PreviewReplay(c.ctx(), l, r.policy))
		if err != nil {
			return nil, err
		}
		if effect.Accepted > 0 && (effect.Posted > 0 || !r.widensKey) {
			return remedies[i:], nil
		}
	}
	return nil, nil
}

// namesIn names the documents of a payload, unless the list so far is full. A failure is only logged, because the
// action on the payload has succeeded.
func (c *call) namesIn(l gateway.Letter, soFar gateway.Names) gateway.Names {
	if soFar.CoveredOmitted {
		return gateway.Names{}
	}
	names, err := c.api.Gateway.NamesIn(c.ctx(), l)
	if err != nil {
		c.api.Log.ErrorContext(c.ctx(), "failed to name the documents of a payload", "partner", l.Partner, "message_id", l.MessageID, "err", err)
		names.CoveredOmitted = true
	}
	return names
}

// effectOfReplay counts the result of re-evaluating one payload. After a refusal, or if its key is in use, it stays held.
func effectOfReplay(did *gateway.Replayed, err error) (api.Resolution, error) {
	_, refused := errors.AsType[*gateway.Refusal](err)
	switch {
	case refused, errors.Is(err, gateway.ErrBusy), err == nil && did.State == dedup.Quarantined.String():
		return api.Resolution{Examined: 1}, nil
	case err != nil:
		return api.Resolution{}, err
	}
	return api.Resolution{Examined: 1, Accepted: 1, Posted: did.Posted, Held: did.Held}, nil
}
