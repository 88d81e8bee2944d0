package cli

import (
	"net/http"
	"strconv"
	"time"
)

type acknowledgementsCommand struct {
	List   acknowledgementsList   `cmd:"" help:"List outbound acknowledgements with their delivery state and the partner's response."`
	Send   acknowledgementsSend   `cmd:"" help:"Send acknowledgements that were stored while the partner had no channel for them."`
	Resend acknowledgementsResend `cmd:"" help:"Resend an acknowledgement or MDN unchanged, regardless of its delivery state."`
}

type acknowledgementsList struct {
	Partner    string `placeholder:"ID" help:"Filter by partner."`
	MessageID  string `name:"message-id" placeholder:"KEY" help:"Filter by the deduplication key of the acknowledged interchange."`
	Reference  string `placeholder:"REFERENCE" help:"Filter by the acknowledgement's control reference."`
	AnswerID   string `name:"answer-message-id" placeholder:"KEY" help:"Filter by the deduplication key of the interchange that carried the partner's response."`
	Acceptance string `placeholder:"WORD" help:"Filter by the partner's latest response: rejected, partly accepted, accepted with errors, accepted, received or unknown."`
	listing
}

// sentAcknowledgement is an item of GET /acknowledgements.
type sentAcknowledgement struct {
	Partner    string    `json:"partner"`
	Event      string    `json:"event_id"`
	Reference  string    `json:"reference"`
	Type       string    `json:"type"`
	By         string    `json:"by"`
	MessageID  string    `json:"message_id"`
	Created    time.Time `json:"created_at"`
	State      string    `json:"state"`
	Attempts   int       `json:"attempts"`
	Failure    string    `json:"failure"`
	AnsweredBy string    `json:"answered_by"`
	Acceptance string    `json:"acceptance"`
}

func (c *acknowledgementsList) Run(a *app) error {
	return list(a, c.listing, "/acknowledgements",
		c.filters("partner", c.Partner, "message_id", c.MessageID, "reference", c.Reference, "acceptance", c.Acceptance,
			"answer_message_id", c.AnswerID),
		sentTitles, sentAcknowledgement.row)
}

var sentTitles = []string{"CREATED", "PARTNER", "TYPE", "REFERENCE", "BY", "STATE", "FAILED", "ANSWER", "ID", "FAILURE"}

func (s sentAcknowledgement) row() []string {
	answer := s.AnsweredBy
	if s.Acceptance != "" {
		answer += " " + s.Acceptance
	}
	return []string{formatTime(s.Created), s.Partner, s.Type, s.Reference, s.By, s.State, strconv.Itoa(s.Attempts), answer,
		s.Event, s.Failure}
}

type acknowledgementsResend struct {
	Partner string `arg:"" help:"Partner ID."`
	ID      string `arg:"" help:"Acknowledgement ID, as shown by \"outbound acknowledgements list\"."`
	Note    string `required:"" placeholder:"TEXT" help:"Reason, recorded in the audit log."`
	connection
}

func (c *acknowledgementsResend) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	asked := map[string]string{"partner": c.Partner, "event_id": c.ID, "as": "repeat", "note": c.Note}
	_, err = api.Call(a.ctx, http.MethodPost, "/effects/resolve", nil, asked, nil)
	return err
}
