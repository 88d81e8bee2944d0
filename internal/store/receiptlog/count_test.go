package receiptlog

import (
	"log/slog"
	"testing"
	"time"
)

func TestCountFindsEveryKindOfLineAboutAPartner(t *testing.T) {
	l := &Log{Dir: t.TempDir(), Days: 14, Cap: 1 << 20, Log: slog.New(slog.DiscardHandler)}
	if err := l.Open(); err != nil {
		t.Fatal(err)
	}
	at := time.Date(2026, 11, 28, 10, 0, 0, 0, time.UTC)
	l.Append(&Entry{At: at.Add(-time.Hour), Partner: "acme-2"})
	l.Append(&Entry{At: at.Add(time.Hour), Partner: "acme"})
	l.Append(&Entry{At: at, Partner: "hub", Interchanges: []Interchange{{Partner: "acme"}}})
	l.AppendSubmission(&Submission{At: at.Add(time.Minute), Partner: "acme"})
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	lines, oldest, written, err := Count(t.Context(), l.Dir, "acme")
	if err != nil || lines != 3 || !oldest.Equal(at) || written.IsZero() {
		t.Errorf("%d lines since %v, written %v: %v", lines, oldest, written, err)
	}
}
