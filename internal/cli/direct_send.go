package cli

import (
	"errors"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// checkDirectSend refuses payloads that the gateway itself would not send now. A ping has no payloads.
func checkDirectSend(a *app, store *keys.Store, p *partners.Partner, payloads ...*edi.Payload) error {
	if len(payloads) == 0 {
		return nil
	}
	pause, err := outbox.Outgoing{Pool: store.Pool}.Standing(a.ctx)
	if err != nil {
		return err
	}
	if pause.Held {
		return errors.New("outbound delivery is paused, so nothing was sent; see `edigw outbound show`, and run `edigw outbound resume` first")
	}
	if !p.Testing && !p.Send.Test {
		return nil
	}
	for _, payload := range payloads {
		if err := gateway.Walk(payload, formats.All(nil), codec.Reading{}, func(_ *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
			if isOtherFile := fault != nil && ic.Sender.ID == ""; isOtherFile {
				return nil
			}
			return outbound.CheckTestMode(p, ic.Syntax, ic.Test)
		}); err != nil {
			return err
		}
	}
	return nil
}
