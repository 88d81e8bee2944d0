package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/partners"
)

type driftResolve struct {
	Partner string `arg:"" help:"Partner ID."`
	Cause   string `arg:"" enum:"reformatted,new_envelope,counter_reset,reused_reference,constant_transport_id" help:"Cause, as shown by \"edigw queue\": reformatted, new_envelope, counter_reset, reused_reference or constant_transport_id."`
	DryRun  bool   `help:"Show the recommended setting and its effect, without changing anything."`
	actionFlags
}

func (c *driftResolve) Run(a *app) error {
	var owner api.PartnerDetail
	if _, err := a.call(c.connection, http.MethodGet, api.Path("partners", c.Partner), nil, nil, &owner); err != nil {
		return err
	}
	var groups api.Page[api.DriftCause]
	if _, err := a.call(c.connection, http.MethodGet, "/drift/causes", filters("partner", c.Partner, "cause", c.Cause), nil, &groups); err != nil {
		return err
	}
	if len(groups.Items) == 0 {
		return c.print(a, api.Resolution{DryRun: c.DryRun}, locale.Say("cause.none"))
	}
	group := groups.Items[0]
	result, err := c.step(a, api.NewResolution{DryRun: true})
	if err == nil && !c.DryRun {
		result, err = c.apply(a, result.Setting, group.Payloads)
	}
	if err != nil {
		return err
	}
	if err := c.print(a, result, resolutionText(group, result)); err != nil {
		return err
	}
	if result.Setting != "" && owner.ManagedBy == partners.ByFile {
		a.progress("partner %s is managed in a file; add the setting there too, or applying the file will undo it", c.Partner)
	}
	if stay := result.Examined - result.Accepted; stay > 0 && !c.DryRun {
		return fmt.Errorf("%d of %d interchanges are still held; repeat the command with --dry-run, or list them with "+
			"`edigw queue --partner %s --change %s`", stay, result.Examined, c.Partner, group.Change)
	}
	return nil
}

func (c *driftResolve) step(a *app, asked api.NewResolution) (result api.Resolution, err error) {
	asked.Partner, asked.Cause = c.Partner, c.Cause
	_, err = a.call(c.connection, http.MethodPost, "/drift/causes/resolve", nil, asked, &result)
	return result, err
}

// apply changes the setting, and re-evaluates all drifts with the cause.
func (c *driftResolve) apply(a *app, setting string, total int) (api.Resolution, error) {
	sum := api.Resolution{Setting: setting}
	for asked := (api.NewResolution{Setting: setting}); ; {
		step, err := c.step(a, asked)
		sum.Add(step)
		if err != nil || step.Next == "" {
			return sum, err
		}
		a.progress("%s", locale.Say("cause.progress", sum.Examined, max(total, sum.Examined)))
		asked = api.NewResolution{Cursor: step.Next}
	}
}

func (c *driftResolve) print(a *app, result api.Resolution, text string) error {
	if c.Output != "json" {
		_, err := fmt.Fprintln(a.stdout, text)
		return err
	}
	body, err := json.Marshal(result)
	if err != nil {
		return err
	}
	return a.rawJSON(body)
}

func resolutionText(g api.DriftCause, r api.Resolution) string {
	lines := []string{locale.Word("cause.summary", g.Cause),
		"Held: " + joinDetails(locale.Count("cause.interchanges", g.Payloads), heldAmountText(&g), g.Period())}
	if r.Setting != "" {
		lines = append(lines, "Setting: "+r.Setting, locale.SettingEffect(r.Setting))
	}
	if noRemedy := r.Accepted == 0 && r.Setting == "" && r.Examined >= g.Payloads; noRemedy {
		lines = append(lines, locale.Say("cause.no_remedy"))
	} else {
		lines = append(lines, r.Effects()...)
	}
	if r.DryRun && r.Examined < g.Payloads {
		lines = append(lines, locale.Say("cause.sample", r.Examined, g.Payloads))
	}
	if r.DryRun {
		lines = append(lines, "This was a dry run; nothing was changed.")
	}
	return strings.Join(lines, "\n")
}

func heldAmountText(g *api.DriftCause) string {
	if g.Partial && len(g.Amounts) > 0 {
		return moneyList(g.Amounts) + " (" + locale.Say("cause.partial") + ")"
	}
	return moneyList(g.Amounts)
}

func moneyList(sums []model.Money) string {
	var texts []string
	for _, m := range sums {
		texts = append(texts, strings.TrimSpace(m.Amount.String()+" "+display.Printable(m.Currency)))
	}
	return strings.Join(texts, " + ")
}
