package server

import (
	"context"
	"slices"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/partners"
)

// AS2Config holds the AS2 settings that apply to all partners.
type AS2Config struct {
	UnknownAS2 string `setting:"" name:"unknown-as2" enum:"mdn,403" default:"mdn" help:"Response to unknown AS2 IDs: \"mdn\" (an unsigned unknown-trading-partner MDN, if an MDN is requested) or \"403\". Nothing is stored."`
	AS2Memory  int64  `setting:"" name:"as2-memory" placeholder:"BYTES" help:"Memory for decoding large AS2 messages (default: a quarter of GOMEMLIMIT, or 1 GiB if GOMEMLIMIT is not set). Decoding a message takes at least twice its size in memory."`
}

// as2Limits returns the limits that the AS2 endpoint applies and the connection sheet states.
func (c *Config) as2Limits() as2.Limits {
	return as2.Limits{MaxBody: c.MaxBody, Memory: c.as2Memory()}
}

// as2Memory returns the memory available for decoding large AS2 messages, in bytes.
func (c AS2Config) as2Memory() int64 {
	if c.AS2Memory > 0 {
		return c.AS2Memory
	}
	return admission.ProcessBudget().AS2Decoded
}

// as2DryRun implements "partners test" for AS2. It builds the message that the partner would send and processes it
// without storing anything.
func as2DryRun(over *as2.Handler, store *partners.Store, g *gateway.Gateway) func(context.Context, *partners.Partner,
	[]byte) (*api.TriedAS2, error) {
	return func(ctx context.Context, p *partners.Partner, payload []byte) (*api.TriedAS2, error) {
		organisations, err := store.Organisations(ctx)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(organisations, func(o partners.OrganisationSpec) bool { return o.ID == p.Organisation })
		if i < 0 || len(organisations[i].AS2.Names) == 0 {
			return &api.TriedAS2{Failure: "organisation " + p.Organisation + " has no AS2 name, so this partner's messages would be rejected"}, nil
		}
		t, err := over.Try(ctx, p, organisations[i].AS2.Names[0], payload, g.Foresee)
		if err != nil {
			return &api.TriedAS2{Failure: err.Error()}, nil
		}
		return &api.TriedAS2{Steps: t.Steps, Disposition: t.Disposition, Signed: t.Signed, Errors: t.Errors, Sound: t.Sound}, nil
	}
}

// startsInterchange reports whether text begins an interchange of any format.
func startsInterchange(formats []codec.Format) func([]byte) bool {
	return func(text []byte) bool {
		for _, f := range formats {
			if f.Leads(text) && (f.Supports == nil || f.Supports(text)) {
				return true
			}
		}
		return false
	}
}
