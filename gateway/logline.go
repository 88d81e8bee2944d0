package gateway

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/internal/store/journal"
)

// Line describes a completed delivery for the log and the metrics. It must not contain payloads or secrets.
type Line struct {
	Transport string
	Partner   string // configured partner ID, or UnknownPartner
	Claimed   string // the configured partner that an unauthenticated sender claimed to be, if any
	Remote    string
	Status    int // HTTP status of the response
	Bytes     int64
	Took      time.Duration
	MessageID string // used if there is no receipt

	Signer string   // label of the partner certificate that signed the message
	Notes  []string // tolerated irregularities

	Receipt *Receipt // nil if the delivery failed with Reason or Err
	Word    string   // outcome of a request that is acknowledged but not processed: "tested"
	Reason  string   // the transport's rejection reason, from a fixed set
	Err     error    // a *Rejection, a *Paused, ErrBusy, ErrCrowded or an internal error
	Lost    error    // error writing the response

	Diagnosis *journal.Diagnosis // of a failed request that names its sender; otherwise nil
	Request   refusals.Request   // of a failed request; not logged
}

// maxLoggedKeys bounds the keys and rules listed in a log line.
const maxLoggedKeys = 8

// Outcome returns the outcome label. If there is a receipt, the label is one of the Word values in Answers. Otherwise
// it is "tested", "busy", "crowded", "refused" or "failed".
func (l *Line) Outcome() string {
	var r *Rejection
	switch {
	case l.Receipt != nil:
		return l.Receipt.Outcome()
	case errors.Is(l.Err, ErrBusy):
		return "busy"
	case errors.Is(l.Err, ErrCrowded):
		return "crowded"
	case l.Reason != "" || errors.As(l.Err, &r) || errors.As(l.Err, new(*Paused)):
		return "refused"
	case l.Word != "" && l.Err == nil:
		return l.Word
	}
	return "failed"
}

// Write logs the line. Internal failures are logged as errors, and rejections as warnings. If ctx has a span, Write
// also records the result on that span.
func (l *Line) Write(ctx context.Context, log *slog.Logger) {
	level, outcome := slog.LevelInfo, l.Outcome()
	l.describe(tracing.From(ctx), outcome)
	switch {
	case outcome == "failed":
		level = slog.LevelError
	case outcome == "refused" || outcome == "crowded" || l.Receipt != nil && l.Receipt.Answer.Told().HTTP >= 400:
		level = slog.LevelWarn
	}
	if !log.Enabled(ctx, level) {
		return
	}
	attrs := make([]slog.Attr, 0, 20)
	add := func(a slog.Attr) { attrs = append(attrs, a) }
	add(slog.String("partner", l.Partner))
	if l.Claimed != "" {
		add(slog.String("claimed", l.Claimed))
	}
	add(slog.String("transport", l.Transport))
	add(slog.String("outcome", outcome))
	if r := l.Receipt; r != nil {
		add(slog.String("verdict", string(r.Verdict)))
		add(slog.String("delivery", r.Delivery.String()))
		add(slog.String("message_id", r.MessageID))
		add(slog.Any("keys", r.Keys[:min(len(r.Keys), maxLoggedKeys)]))
		if n := len(r.Keys) - maxLoggedKeys; n > 0 {
			add(slog.Int("keys_omitted", n))
		}
		add(slog.Any("rules", r.Rules[:min(len(r.Rules), maxLoggedKeys)]))
		add(slog.Int("documents", r.Posted))
		if r.AlertID != uuid.Nil {
			add(slog.String("alert", r.AlertID.String()))
		}
	} else if l.MessageID != "" {
		add(slog.String("message_id", l.MessageID))
	}
	if reason := l.reason(); reason != "" {
		add(slog.String("reason", reason))
	}
	if l.Err != nil {
		add(slog.String("error", l.Err.Error()))
	}
	if d := l.Diagnosis; d != nil {
		bounded := d.Bounded()
		add(slog.String("from", bounded.From))
		add(slog.String("to", bounded.To))
	}
	if l.Signer != "" {
		add(slog.String("signer", l.Signer))
	}
	if len(l.Notes) > 0 {
		add(slog.Any("let_pass", l.Notes))
	}
	if l.Lost != nil {
		add(slog.String("answer_lost", l.Lost.Error()))
	}
	add(slog.Int("status", l.Status))
	add(slog.Int64("bytes", l.Bytes))
	add(slog.Duration("took", l.Took))
	add(slog.String("remote", l.Remote))
	// Logger.LogAttrs would also walk the stack to find its caller.
	record := slog.NewRecord(time.Now(), level, "delivery", 0)
	record.AddAttrs(attrs...)
	_ = log.Handler().Handle(ctx, record) // as Logger does
}
