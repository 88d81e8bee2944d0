package server

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/restore/detection"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// submissionLog implements outbound.ReceiptLog.
type submissionLog struct {
	server *Server

	mu   sync.Mutex   // callers wait while the log is being read, so that nothing is accepted or sent meanwhile
	read atomic.Int64 // one more than the restores that had been detected when the log was last read
}

func (l *submissionLog) Append(r *receiptlog.Submission) {
	s := l.server
	r.At, r.Database = s.gateway.Now(), s.database.mark.Load().Identity()
	s.receipts.AppendSubmission(r)
}

// ReadLost asks the database about restores only at startup and after the marker has detected one.
func (l *submissionLog) ReadLost(ctx context.Context, each func(*receiptlog.Submission) error) error {
	mark := l.server.database.mark.Load()
	want := mark.Restores() + 1
	if mark == nil || l.read.Load() >= want {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.read.Load() >= want {
		return nil
	}
	if err := l.server.recovery().ReadLost(ctx, each); err != nil {
		return err
	}
	l.read.Store(want)
	return nil
}

// reportRecovery returns the recovery report, including the submissions that only this gateway's log shows.
func (s *Server) reportRecovery(ctx context.Context, since *time.Time) (*detection.Report, error) {
	if err := s.submissions.Store.Recall(ctx); err != nil {
		return nil, err
	}
	return s.keeper.Report(ctx, since)
}
