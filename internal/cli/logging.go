package cli

import (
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
	if format == "json" {
		return slog.New(slog.NewJSONHandler(a.stderr, o))
	}
	return slog.New(slog.NewTextHandler(a.stderr, o))
}
