package cli

import (
	"net/http"
	"strconv"
	"time"
)

type tasksCommand struct {
	List    tasksList    `cmd:"" help:"List outbound tasks, newest first."`
	Resolve tasksResolve `cmd:"" help:"Record the outcome of a task that was abandoned or whose result is unknown."`
}

type tasksList struct {
	Partner     string `placeholder:"ID" help:"Filter by partner."`
	Destination string `placeholder:"NAME" help:"Filter by destination, such as folder."`
	State       string `placeholder:"WORD" help:"Filter by state: pending, started, done, given_up or unknown. Use \"stuck\" to match either given_up or unknown."`
	listing
}

// effect is an item of GET /effects.
type effect struct {
	Partner  string     `json:"partner"`
	Event    string     `json:"event_id"`
	Target   string     `json:"target"`
	State    string     `json:"state"`
	Attempts int        `json:"attempts"`
	Failure  string     `json:"failure"`
	Created  time.Time  `json:"created_at"`
	Next     *time.Time `json:"next_try"`
}

func (c *tasksList) Run(a *app) error {
	return list(a, c.listing, "/effects", c.filters("partner", c.Partner, "target", c.Destination, "state", c.State),
		[]string{"CREATED", "PARTNER", "DESTINATION", "STATE", "FAILED", "NEXT TRY", "EVENT", "FAILURE"}, func(e effect) []string {
			return []string{formatTime(e.Created), e.Partner, e.Target, e.State, strconv.Itoa(e.Attempts),
				formatOptionalTime(e.Next), e.Event, e.Failure}
		})
}

// formatOptionalTime formats an optional time.
func formatOptionalTime(t *time.Time) string {
	if t == nil {
		return ""
	}
	return formatTime(*t)
}

type tasksResolve struct {
	Partner     string `arg:"" help:"Partner ID."`
	Event       string `arg:"" help:"Event ID, as shown by \"outbound tasks list\"."`
	Destination string `default:"folder" placeholder:"NAME" help:"Destination, as shown by \"outbound tasks list\"."`
	As          string `required:"" placeholder:"WORD" help:"Use \"done\" if the delivery succeeded, or \"repeat\" to try it again."`
	Note        string `required:"" help:"How you verified the outcome. The note is recorded in the audit log."`
	connection
}

func (c *tasksResolve) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	asked := map[string]string{"partner": c.Partner, "event_id": c.Event, "target": c.Destination, "as": c.As, "note": c.Note}
	_, err = api.Call(a.ctx, http.MethodPost, "/effects/resolve", nil, asked, nil)
	return err
}
