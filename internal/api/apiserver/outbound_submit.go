package apiserver

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/protocol/filetimes"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/transport/submit"
)

// maxWarningHeaders limits the warnings of a dry run, because proxies limit the size of a response header.
const maxWarningHeaders = 10

// submitOutbound accepts an interchange or document for sending. The content decides its format, not the Content-Type.
func (c *call) submitOutbound() error {
	if err := c.requireUncompressed(); err != nil {
		return err
	}
	dryRun := c.text["dry_run"] == "true"
	key, err := idempotencyKey(c.r.Header, !dryRun)
	if err != nil {
		return err
	}
	r := submit.Request{Partner: c.text["partner"], Key: key, Body: c.r.Body, Size: c.r.ContentLength, Origin: "api", By: c.who.Person}
	r.ConversationID, r.RefToMessageID = c.text["conversation_id"], c.text["ref_to_message_id"]
	r.Queued = filetimes.Of(c.r.Header).Queued
	if c.recorder() != nil {
		r.Origin = "console"
	}
	if dryRun {
		return c.submissionProblem(c.previewOutbound(r))
	}
	result, err := c.api.Submissions.Submit(c.ctx(), r)
	if err != nil {
		return cmp.Or(c.recordRefusedFile(r, err), c.submissionProblem(err))
	}
	status := http.StatusCreated
	if result.Repeated {
		status = http.StatusOK
	}
	c.w.Header().Set("Location", api.Prefix+api.Path("outbound", "messages", result.Message.ID))
	return c.reply(status, api.Submission{Message: result.Message, Repeated: result.Repeated, Warnings: findingsOf(result.Warnings)})
}

// recordRefusedFile adds a submission to the work queue if it comes from a drop folder, and cause is a refusal.
func (c *call) recordRefusedFile(r submit.Request, cause error) error {
	_, refused := errors.AsType[*outbound.Refusal](cause)
	fromFolder := !r.Queued.IsZero()
	if !fromFolder || !refused && !errors.Is(cause, gateway.ErrTooLarge) {
		return nil
	}
	var owner string
	if c.api.Submissions.Directory.Partner(r.Partner) != nil {
		owner = r.Partner
	}
	return missing.Store{Pool: c.api.Accounts.Pool}.AddSubmission(c.ctx(), owner, c.api.Gateway.Now(),
		missing.Submission{Recipient: r.Partner, Key: r.Key, Detail: cause.Error()})
}

// idempotencyKey reads the Idempotency-Key header. Its value is a quoted string (RFC 8941 §3.3.3), but many clients
// omit the quotes.
func idempotencyKey(h http.Header, required bool) (string, error) {
	values := h.Values("Idempotency-Key")
	switch {
	case len(values) == 0 && !required:
		return "", nil
	case len(values) != 1:
		return "", badParameter("send exactly one Idempotency-Key header, with a value that identifies this submission, " +
			"and send the same value when you retry")
	}
	key := strings.TrimSpace(values[0])
	if len(key) >= 2 && key[0] == '"' && key[len(key)-1] == '"' {
		key = strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(key[1 : len(key)-1])
	}
	if key == "" {
		return "", unfitParameter("the Idempotency-Key header is empty; give it a value that identifies this submission")
	}
	return key, nil
}

// previewOutbound responds with the bytes that a submission would send. They are spooled first, because the partner's
// queue is locked while they are written.
func (c *call) previewOutbound(r submit.Request) error {
	if !c.who.SeesAmounts() {
		return amountsWithheld()
	}
	from, to := io.Pipe()
	r.Preview = to
	var preview *gateway.Spooled
	spooled := make(chan error, 1)
	go func() {
		var err error
		preview, err = c.api.Submissions.Spool.Take(nil, from, -1, 2*submit.MaxSize) // an envelope adds to the size
		from.CloseWithError(err)
		spooled <- err
	}()
	result, err := func() (*submit.Result, error) {
		defer to.Close()
		return c.api.Submissions.Submit(c.ctx(), r)
	}()
	if err := <-spooled; err != nil {
		return err
	}
	defer preview.Close()
	if err != nil {
		return err
	}
	if result.Message.Purged() {
		return errContentPurged()
	}

	h := c.w.Header()
	if h.Set(api.SubmissionHeader, string(result.Message.Status)); result.Repeated {
		h.Set(api.SubmissionHeader, "repeated")
	}
	for _, w := range result.Warnings[:min(len(result.Warnings), maxWarningHeaders)] {
		h.Add(api.WarningHeader, fmt.Sprintf("%+.250q", w.Error()))
	}
	size := preview.Payload.Size()
	return c.download("preview"+extensionOf(result.Message), size, preview.Payload.Reader(0, size))
}

// submissionProblem converts the errors of reading and spooling a body. It returns other errors unchanged.
func (c *call) submissionProblem(err error) error {
	if err == nil {
		return nil
	}
	if b, ok := c.r.Body.(*pacedBody); ok {
		b.leave()
	}
	switch _, noRoom := errors.AsType[*gateway.NoRoom](err); {
	case errors.Is(err, gateway.ErrTooLarge):
		return &http.MaxBytesError{Limit: submit.MaxSize}
	case errors.Is(err, httpbody.ErrSlow):
		return slowBody()
	case errors.Is(err, httpbody.ErrIncomplete):
		return badBody("the body is truncated; send the request again with the same Idempotency-Key")
	case noRoom, errors.Is(err, gateway.ErrSpoolFull), errors.Is(err, gateway.ErrSpoolShare), errors.Is(err, gateway.ErrNotDurable):
		return &api.Problem{Status: http.StatusServiceUnavailable, Type: "busy", RetryAfter: "30",
			Detail: "the submission was not accepted: " + err.Error() + "; try again with the same Idempotency-Key"}
	}
	return err
}

// outboundProblem converts a refused submission or action.
func outboundProblem(r *outbound.Refusal) *api.Problem {
	p := &api.Problem{Status: http.StatusUnprocessableEntity, Type: r.Code, Detail: r.Detail, Findings: findingsOf(r.Findings)}
	if r.Code == outbound.CodeWrongStatus {
		p.Status = http.StatusConflict
	}
	return p
}

func findingsOf(errs []*edi.Error) (list []gateway.Finding) {
	for _, e := range errs {
		list = append(list, gateway.FindingOf(e))
	}
	return list
}
