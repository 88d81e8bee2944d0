package source

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/transport/submit"
)

// The values of Spec.Direction.
const (
	Inbound  = "inbound"
	Outbound = "outbound"
)

// completeDirection validates the direction. Inbound is stored as "", as earlier releases stored it.
func (s *Spec) completeDirection(fault faultFunc) error {
	switch {
	case s.Direction == Inbound, s.Direction == "":
		s.Direction = ""
	case s.Direction != Outbound:
		return fault("direction", "must be %q or %q, not %q", Inbound, Outbound, s.Direction)
	case !slices.Contains([]string{"kafka", "rabbitmq", "sftp"}, s.Type()):
		return fault("direction", "only kafka, rabbitmq and sftp sources can submit documents")
	case s.Traits().Replies:
		return fault("direction", "an outbound source sends no replies: remove its reply destination, and subscribe to outbound.* events")
	}
	return nil
}

// submit makes one attempt to submit a record for sending. Its results are those of Receive.
func (e *Env) submit(ctx context.Context, r *Record) (_ Result, err error) {
	defer func() { // or the broker would deliver the record to one gateway after another and crash them all
		if cause := recover(); cause != nil {
			e.Log.Error("submitting a record panicked", "origin", r.Origin, "err", cause, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", cause)
		}
		if _, refused := errors.AsType[*RefusedError](err); refused {
			e.Log.Warn("a submission was refused", "origin", r.Origin, "err", err)
			e.backlog.progress()
			e.Counters.record(e.Spec.Name, resultRejected)
		}
	}()
	request, err := e.submission(r)
	digest := sha256.New()
	if r.Reader == nil {
		digest.Write(r.Body)
	} else {
		request.Body = io.TeeReader(request.Body, digest)
	}
	defer func() {
		if refused, ok := errors.AsType[*RefusedError](err); ok {
			err = cmp.Or(e.recordRefusal(ctx, r, request, digest.Sum(nil), refused), err)
		}
	}()
	if err != nil {
		return Result{}, err
	}
	result, err := e.Host.Submit(ctx, request)
	if refusal, ok := errors.AsType[*outbound.Refusal](err); ok {
		if refusal.Code == outbound.CodeNotConfigured && e.Spec.Partner != "" { // it would apply to every record
			return Result{}, fmt.Errorf("partner %s %w: %s", e.Spec.Partner, errPartnerUnavailable, refusal.Detail)
		}
		return Result{}, &RefusedError{Reason: refusal.Code, Partner: request.Partner, Detail: refusal.Detail}
	}
	switch {
	case errors.Is(err, gateway.ErrTooLarge):
		return Result{}, &RefusedError{ReasonTooLarge, request.Partner, fmt.Sprintf("the limit is %d bytes", submit.MaxSize)}
	case errors.Is(err, gateway.ErrSpoolFull), errors.Is(err, gateway.ErrSpoolShare):
		return Result{}, fmt.Errorf("%w: %w", errUnread, err)
	case err != nil:
		return Result{}, err
	}
	e.backlog.progress()
	if result.Repeated {
		e.Counters.record(e.Spec.Name, resultDuplicate)
	} else {
		e.Counters.record(e.Spec.Name, resultAccepted)
	}
	return Result{Partner: result.Message.Partner, Submitted: result.Message}, nil
}

// recordRefusal adds a refused record to the work queue. If it names no partner of the source, it counts for the first.
func (e *Env) recordRefusal(ctx context.Context, r *Record, request submit.Request, digest []byte, why *RefusedError) error {
	partner := request.Partner
	if !slices.Contains(request.Among, partner) {
		partner = request.Among[0]
	}
	return e.Unsent(ctx, partner, e.Gateway.Now(),
		missing.Submission{Source: e.Spec.Name, Recipient: partner, Key: request.Key, SHA256: digest,
			Detail: r.Origin + ": " + why.Detail})
}

// submission returns the request for a record. Without an ID from the producer, the content is the idempotency key.
func (e *Env) submission(r *Record) (submit.Request, error) {
	request := submit.Request{Partner: e.Spec.Partner, Among: e.Spec.PartnerIDs(), Origin: "source " + e.Spec.Name,
		Body: r.Reader, Size: r.Size, Inspect: r.inspect, Queued: r.Queued}
	switch header := e.Spec.PartnerHeader; {
	case header != "":
		if request.Partner = r.header(header); !slices.Contains(e.Spec.Partners, request.Partner) {
			return request, &RefusedError{Reason: ReasonUnknownPartner,
				Detail: fmt.Sprintf("header %s is %.40q, which is not one of the source's partners", header, request.Partner)}
		}
	case len(request.Among) == 1:
		request.Partner = request.Among[0]
	}
	if r.Reader != nil {
		return request, nil
	}

	body, id, as := r.content(e.Spec.IDHeader)
	var err error
	switch as {
	case formText:
		body, err = e.encodeText(body)
	case formInvalid:
		body, id, err = r.documentEvent(e.Spec.IDHeader)
	}
	if e.Spec.IDHeader == "" {
		id = cmp.Or(r.header("idempotency-key"), id)
	}
	request.Key, request.Body, request.Size = strings.TrimSpace(id), io.Reader(bytes.NewReader(body)), int64(len(body))
	return request, err
}

// documentEvent returns the data and the ID of a structured CloudEvent whose data is a JSON document.
func (r *Record) documentEvent(idHeader string) (data []byte, id string, err error) {
	var event struct {
		ID     string          `json:"id"`
		Source string          `json:"source"`
		Data   json.RawMessage `json:"data"`
	}
	if json.Unmarshal(r.Body, &event) != nil || event.ID == "" || !bytes.HasPrefix(event.Data, []byte("{")) {
		return nil, "", &RefusedError{Reason: ReasonInvalidCloudEvent, Detail: "a structured CloudEvent must be JSON in UTF-8, " +
			"with an id and with the document in data, as a string or an object, or in data_base64"}
	}
	if idHeader != "" {
		return event.Data, r.header(idHeader), nil
	}
	return event.Data, cloudEventID(event.Source, event.ID), nil
}
