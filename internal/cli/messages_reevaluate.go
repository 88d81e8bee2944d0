package cli

import "github.com/edigw/edigw/internal/api"

// messagesReEvaluate validates rejected messages again after a change of settings or an upgrade. Without a key it
// selects those rejected under older settings.
type messagesReEvaluate struct {
	messageSelection
}

func (c *messagesReEvaluate) Run(a *app) error {
	return c.each(a, "/messages/refused", "/messages/re-evaluate", api.Letters{})
}
