package cli

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/outbox"
)

type outgoingCommand struct {
	Show    outgoingShow    `cmd:"" help:"Whether anything may leave, and what would."`
	Hold    outgoingHold    `cmd:"" help:"Let nothing leave; what is on its way still arrives."`
	Confirm outgoingConfirm `cmd:"" help:"Let leave what is held, after a restore or by hand."`
}

// outgoing is how what leaves stands, as the API tells it.
type outgoing struct {
	outbox.Hold
	Waiting []outbox.Waiting `json:"waiting"`
}

// tell writes it; would is what stands before what waits.
func (o *outgoing) tell(a *app, would string) error {
	text := "What leaves is not held.\n"
	if o.Held {
		text = "Nothing leaves"
		if o.Since != nil {
			text += ", since " + clock(*o.Since)
		}
		text += ", by " + cmp.Or(o.By, "the gateway") + ": " + display.Printable(o.Reason) + ".\n"
	}
	if len(o.Waiting) == 0 {
		would = "Nothing waits.\n"
	}
	if _, err := fmt.Fprint(a.stdout, text, would); err != nil || len(o.Waiting) == 0 {
		return err
	}
	var rows [][]string
	for _, w := range o.Waiting {
		to, state, count := "subscription "+w.Subscription, "", strconv.Itoa(w.Count)
		if w.Subscription == "" {
			to = "target " + w.Target
		}
		if w.Paused {
			state = "paused, and stays so"
		}
		if w.More {
			count += " or more"
		}
		rows = append(rows, []string{to, count, (time.Duration(w.Oldest) * time.Second).String(), state})
	}
	return a.table([]string{"TO", "WAITING", "OLDEST", ""}, rows)
}

type outgoingShow struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"table or json."`
	connection
}

func (c *outgoingShow) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var o outgoing
	text, err := api.Call(a.ctx, http.MethodGet, "/outgoing", nil, nil, &o)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	return o.tell(a, "What waits to leave:\n")
}

type outgoingHold struct {
	Reason string `required:"" placeholder:"TEXT" help:"Why; it is shown, and stands in the audit log."`
	connection
}

func (c *outgoingHold) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var o outgoing
	if _, err := api.Call(a.ctx, http.MethodPost, "/outgoing/hold", nil, map[string]string{"reason": c.Reason}, &o); err != nil {
		return err
	}
	return o.tell(a, "What waits to leave:\n")
}

type outgoingConfirm struct {
	Note string `required:"" placeholder:"TEXT" help:"How you know that it may leave from here; it stands in the audit log."`
	connection
}

func (c *outgoingConfirm) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var o outgoing
	if _, err := api.Call(a.ctx, http.MethodPost, "/outgoing/confirm", nil, map[string]string{"note": c.Note}, &o); err != nil {
		return err
	}
	return o.tell(a, "This leaves now:\n")
}

// outgoing looks whether anything may leave, and reports it.
func (d *doctor) outgoing(ctx context.Context, pool *pgxpool.Pool) (may bool) {
	h, err := outbox.Outgoing{Pool: pool}.Standing(ctx)
	switch {
	case err != nil:
		d.ill("outgoing", "try again", "%v", err)
	case h.Held:
		d.ill("outgoing", "`edigw outgoing show` says what would leave; `edigw outgoing confirm` lets it", "nothing leaves: %s", h.Reason)
	default:
		d.well("outgoing", "what leaves is not held")
		return true
	}
	return false
}
