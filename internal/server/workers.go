package server

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/lease"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/targets"
)

// WorkerConfig say what this process does after COMMIT.
type WorkerConfig struct {
	Workers            int           `setting:"" default:"2" placeholder:"N" help:"Deferred messages processed at once; 0 leaves them to other processes."`
	WorkLease          time.Duration `setting:"" default:"30s" placeholder:"TIME" help:"How long a message or document that a process has taken is left alone after that process was last heard of."`
	AcknowledgementDir string        `setting:"" placeholder:"DIR" help:"Folder into which functional acknowledgements are put, of partners with acknowledge_by: folder."`
	HandOverDir        string        `setting:"" placeholder:"DIR" help:"Folder into which posted documents are put as JSON, of partners with hand_over: folder."`
}

const minLease = time.Second

// prepareWork makes the workers, and the gateway's way to wake them. They are
// started last.
func (s *Server) prepareWork() error {
	c, g := &s.config, s.gateway
	if c.Workers < 0 || c.WorkLease != 0 && c.WorkLease < minLease {
		return usage.Errorf("--workers must be 0 or more and --work-lease %v or more", minLease)
	}
	if c.Workers > 0 {
		w := &lease.Workers{Source: g.Deferred(), Count: c.Workers, Term: c.WorkLease, Log: s.log}
		g.Wake = w.Wake
		s.workers = append(s.workers, w)
	}
	if c.HandOverDir == "" {
		if waiting := folderExportPartners(s.Admin.directory.Partners()); len(waiting) > 0 {
			s.log.Warn("--hand-over-dir is not set; another process must export these partners' documents", "partners", waiting)
		}
		return nil
	}
	folder := &targets.Folder{Dir: c.HandOverDir, Content: exportContent(documents.Store{Pool: s.database.Pool}), Hook: s.hook}
	if err := folder.Open(); err != nil {
		return fmt.Errorf("the folder for documents that are handed over: %w", err)
	}
	relay := &outbox.Relay{Pool: s.database.Pool, Target: folder.Target(), NewID: g.NewID, Log: s.log, Hook: s.hook}
	s.workers = append(s.workers, &lease.Workers{Source: relay.Source(), Count: 1, Term: c.WorkLease, Log: s.log})
	return nil
}

// folderExportPartners names the partners whose documents are handed over to a folder.
func folderExportPartners(list []*partners.Partner) (ids []string) {
	for _, p := range list {
		if p.Policy.HandOver == targets.FolderName {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// document is a document as it is handed over.
type exportedDocument struct {
	Event    uuid.UUID         `json:"event_id"` // the same each time it is handed over
	Type     string            `json:"type"`
	Time     time.Time         `json:"time"`
	Document *documents.Stored `json:"document"`
}

// exportContent gives what a file of a posted document holds.
func exportContent(store documents.Store) func(context.Context, *outbox.Step) ([]byte, error) {
	return func(ctx context.Context, s *outbox.Step) ([]byte, error) {
		var of struct {
			Document uuid.UUID `json:"document_id"`
		}
		if err := json.Unmarshal(s.Body, &of); err != nil {
			return nil, fmt.Errorf("event %s: %w", s.Event, err)
		}
		d, err := store.Get(ctx, s.Partner, of.Document)
		if err != nil {
			return nil, err
		}
		return display.IndentedJSON(exportedDocument{s.Event, s.Type, s.At.UTC(), d})
	}
}

// startWork starts what prepareWork made.
func (s *Server) startWork() {
	for _, w := range s.workers {
		w.Start()
	}
	if s.runner != nil {
		s.runner.Start()
	}
}

// stopWork takes nothing more, and waits for what is being done as long as ctx.
func (s *Server) stopWork(ctx context.Context) {
	for _, w := range s.workers {
		w.Stop(ctx)
	}
	if s.runner != nil {
		s.runner.Stop(ctx)
	}
}
