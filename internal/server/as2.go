package server

import (
	"context"
	"math"
	"os"
	"runtime/debug"
	"slices"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/web"
)

// AS2Config are what AS2 does that is no partner's setting.
type AS2Config struct {
	UnknownAS2 string `setting:"" name:"unknown-as2" enum:"mdn,403" default:"mdn" help:"What is told to who sends under AS2 names that are nobody's: mdn, an unsigned MDN where one is asked for, or 403. Either way it is the same for all of them, and leaves nothing."`
	AS2Memory  int64  `setting:"" name:"as2-memory" placeholder:"BYTES" help:"Bytes that large messages may hold together while they are opened over AS2; one of them twice its size at least. A quarter of GOMEMLIMIT if left out, 1 GiB where that is not set."`
}

// as2Memory is what large messages that are opened may hold together, in bytes: what the
// setting says, else a quarter of what the heap was told to be held to, else the default.
func (c AS2Config) as2Memory() int64 {
	if c.AS2Memory > 0 {
		return c.AS2Memory
	}
	if _, given := os.LookupEnv("GOMEMLIMIT"); given {
		if limit := debug.SetMemoryLimit(-1); limit != math.MaxInt64 {
			return limit / 4
		}
	}
	return as2.DefaultMemory
}

// as2DryRun is what the API asks for `partners test`: the message that the partner would
// send, made here, and foreseen.
func as2DryRun(over *as2.Handler, store *partners.Store, g *gateway.Gateway) func(context.Context, *partners.Partner, []byte) (*web.TriedAS2, error) {
	return func(ctx context.Context, p *partners.Partner, payload []byte) (*web.TriedAS2, error) {
		organisations, err := store.Organisations(ctx)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(organisations, func(o partners.OrganisationSpec) bool { return o.ID == p.Organisation })
		if i < 0 || len(organisations[i].AS2.Names) == 0 {
			return &web.TriedAS2{Failure: "organisation " + p.Organisation + " has no AS2 name: whatever this partner sends is nobody's"}, nil
		}
		t, err := over.Try(ctx, p, organisations[i].AS2.Names[0], payload, g.Foresee)
		if err != nil {
			return &web.TriedAS2{Failure: err.Error()}, nil
		}
		return &web.TriedAS2{Steps: t.Steps, Disposition: t.Disposition, Signed: t.Signed, Errors: t.Errors, Sound: t.Sound}, nil
	}
}

// startsInterchange reports whether text begins an interchange of any format.
func startsInterchange(formats []gateway.Format) func([]byte) bool {
	return func(text []byte) bool {
		for _, f := range formats {
			if f.Leads(text) {
				return true
			}
		}
		return false
	}
}
