package apiserver

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/goccy/go-yaml"
	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// maxPreviewed limits the payloads in a preview. If later ones need a wider setting, they stay in the queue, and the
// next preview recommends it.
const maxPreviewed = 500

func (c *call) resolveDriftCause() error {
	var asked api.NewResolution
	if err := c.decode(&asked); err != nil {
		return err
	}
	out, err := c.resolveCause(asked)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, out)
}

// resolveCauseOf applies the action of a row of the queue whose drifts have a cause.
func (c *call) resolveCauseOf(item queue.Item, asked api.NewQueueResolution) error {
	r, err := c.resolveCause(api.NewResolution{Partner: item.Partner, Cause: item.Reason, DryRun: asked.DryRun,
		Setting: asked.Setting, Cursor: asked.Cursor})
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.QueueResolution{Examined: r.Examined, Resolved: r.Accepted, Posted: r.Posted, Held: r.Held,
		Names: r.Names, Setting: r.Setting, Next: r.Next, DryRun: asked.DryRun, Until: asked.Until})
}

func (c *call) resolveCause(asked api.NewResolution) (out api.Resolution, _ error) {
	after, err := uuid.Parse(asked.Cursor)
	if err != nil && asked.Cursor != "" {
		return out, notAsAsked("invalid cursor: use the next value of the previous response, or omit it to start again")
	}
	p, err := c.api.Partners.Get(c.ctx(), asked.Partner)
	if err != nil {
		return out, err
	}
	remedies := remediesFor(asked.Cause, p.Policy)
	if asked.DryRun {
		return c.previewResolution(asked, remedies)
	}
	if err := c.applyRemedy(p, remedies, asked.Setting); err != nil {
		return out, err
	}
	return c.reevaluateCause(asked, after)
}

func (c *call) previewResolution(asked api.NewResolution, remedies []remedy) (api.Resolution, error) {
	letters, _, err := c.lettersWithCause(asked, uuid.Nil, maxPreviewed)
	if err != nil {
		return api.Resolution{}, err
	}
	return c.previewRemedy(remedies, letters[:min(len(letters), maxPreviewed)])
}

// applyRemedy gives the partner the setting of one of the remedies, unless it has it, and makes this process use it.
func (c *call) applyRemedy(p *partners.Partner, remedies []remedy, setting string) error {
	i := slices.IndexFunc(remedies, func(r remedy) bool { return r.setting == setting })
	if i < 0 {
		return notAsAsked(fmt.Sprintf("nothing was changed: %q does not fit this cause and the partner's current settings; "+
			"preview the action again", setting))
	}
	revision := p.Revision
	if !remedies[i].inForce {
		if err := c.changeSetting(p, setting); err != nil {
			return err
		}
		revision++
	}
	if c.api.Directory != nil && orZero(c.api.Gateway.Partner(p.ID)).Revision < revision {
		return c.api.Directory.Reload(c.ctx())
	}
	return nil
}

// changeSetting applies a line of YAML under the rules of PATCH /partners/{partner}.
func (c *call) changeSetting(p *partners.Partner, setting string) error {
	if !c.who.Role.AtLeast(accounts.Admin) {
		return &api.Problem{Status: http.StatusForbidden, Type: "not-allowed",
			Detail: fmt.Sprintf("nothing was changed: setting %q for partner %s requires the admin role", setting, p.ID)}
	}
	patch, err := yaml.YAMLToJSON([]byte(setting))
	if err != nil {
		return err
	}
	if err := c.leavesFiles(p.ID, patch); err != nil {
		return err
	}
	_, err = c.api.PatchPartner(c.ctx(), c.who, p.ID, p.Revision, patch)
	if errors.Is(err, partners.ErrMoved) {
		return notAsAsked("nothing was changed: " + err.Error() + "; preview the action again")
	}
	return err
}

// reevaluateCause re-evaluates the next drifts with a cause. It takes one connection at a time, so deliveries continue.
func (c *call) reevaluateCause(asked api.NewResolution, after uuid.UUID) (api.Resolution, error) {
	letters, next, err := c.lettersWithCause(asked, after, MaxLetters)
	out := api.Resolution{Setting: asked.Setting, Next: next}
	if err != nil {
		return out, err
	}
	for _, l := range letters {
		if err := c.ctx().Err(); err != nil {
			return out, err
		}
		effect, err := effectOfReplay(c.api.Gateway.Replay(c.ctx(), l, c.person(), false))
		if err != nil { // it stays in the queue, and must not keep the others there
			c.api.Log.ErrorContext(c.ctx(), "failed to re-evaluate a drift", "partner", l.Partner, "message_id", l.MessageID, "err", err)
			effect.Examined = 1
		}
		if effect.Accepted > 0 {
			effect.Names = c.namesIn(l, out.Names)
		}
		out.Add(effect)
	}
	return out, nil
}

// lettersWithCause returns the held payloads of the oldest drifts with a cause that follow an alert. It stops after the
// drift with which it has enough, and returns its ID if there are more.
func (c *call) lettersWithCause(asked api.NewResolution, after uuid.UUID, enough int) (letters []gateway.Letter, next string, err error) {
	for {
		alerts, err := c.api.Alerts.UndecidedAfter(c.ctx(), asked.Partner, after, enough+1)
		if err != nil || len(alerts) == 0 {
			return letters, "", err
		}
		for _, a := range alerts {
			if queue.CauseOf(a) != asked.Cause {
				after = a.ID
				continue
			}
			if len(letters) >= enough {
				return letters, after.String(), nil
			}
			held, err := c.heldPayloads(a)
			if err != nil {
				return nil, "", err
			}
			for _, p := range held {
				letters = append(letters, gateway.Letter{Partner: p.Partner, MessageID: p.ID, Digest: p.SHA256[:]})
			}
			after = a.ID
		}
	}
}
