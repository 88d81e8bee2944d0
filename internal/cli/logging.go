package cli

import (
	"encoding"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
)

// logFlags configure the log, which is written to standard error.
type logFlags struct {
	LogFormat string `setting:"" enum:"text,json" default:"text" help:"Log format: text or json."`
	LogLevel  string `setting:"" enum:"debug,info,warn,error" default:"info" help:"Log level: debug, info, warn or error."`
}

// logger returns a logger that writes to standard error, leaving standard output for data.
func (a *app) logger(format, level string) *slog.Logger {
	var least slog.Level
	if err := least.UnmarshalText([]byte(level)); err != nil {
		least = slog.LevelInfo // unreachable: kong validates the level
	}
	o := &slog.HandlerOptions{Level: least}
	handlerFor := func(w io.Writer) slog.Handler {
		if format == "json" {
			o.ReplaceAttr = describeValue
			return slog.NewJSONHandler(w, o)
		}
		return slog.NewTextHandler(w, o)
	}
	if !a.toJournal() {
		return slog.New(handlerFor(a.stderr))
	}
	out := &journalWriter{to: a.stderr}
	return slog.New(journalHandler{handlerFor(out), out})
}

// describeValue lets a value that has no JSON form of its own describe itself. Otherwise a struct without exported fields
// would appear as {}.
func describeValue(_ []string, attr slog.Attr) slog.Attr {
	if attr.Value.Kind() != slog.KindAny {
		return attr
	}
	switch value := attr.Value.Any().(type) {
	case error, json.Marshaler, encoding.TextMarshaler:
	case interface{ MarshalLog() any }: // logr.Marshaler, which OpenTelemetry uses
		attr.Value = slog.AnyValue(value.MarshalLog())
	case fmt.Stringer:
		attr.Value = slog.StringValue(fmt.Sprint(value)) // Sprint also accepts a nil pointer
	}
	return attr
}

// reportExit prints the error that ends a command.
func (a *app) reportExit(err error) {
	if a.exitLog != nil {
		a.exitLog.Error("the gateway is exiting", "error", err)
		return
	}
	w := a.stderr
	if a.toJournal() {
		w = &journalWriter{to: w, level: slog.LevelError}
	}
	fmt.Fprintf(w, "edigw: %v\n", err)
}
