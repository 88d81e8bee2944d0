package server

import (
	"context"
	"fmt"
	"time"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// WorkerConfig controls the work that follows a delivery's commit.
type WorkerConfig struct {
	Workers            int           `setting:"" default:"2" placeholder:"N" help:"Number of deferred messages to process concurrently. 0 leaves them to other processes."`
	WorkLease          time.Duration `setting:"" default:"30s" placeholder:"TIME" help:"How long a process can be unresponsive before another process takes over its task."`
	AcknowledgementDir string        `setting:"" placeholder:"DIR" help:"Directory for the functional acknowledgements of partners with \"acknowledge_by: folder\"."`
	SendDir            string        `setting:"" placeholder:"DIR" help:"Directory for outbound documents, for partners whose send.by is \"folder\". All gateways must share it."`
	HandOverDir        string        `setting:"" hidden:"" placeholder:"DIR" help:"Directory to which posted documents are exported as JSON, for partners with \"hand_over: folder\"."`
}

const minLease = time.Second

// prepareWork creates the workers for deferred processing and folder export. startWork starts them.
func (s *Server) prepareWork() error {
	c, g := &s.config, s.gateway
	if c.Workers < 0 || c.WorkLease != 0 && c.WorkLease < minLease {
		return usage.Errorf("--workers must not be negative, and --work-lease must be at least %v", minLease)
	}
	if c.Workers > 0 {
		g.Wake = s.addWorkers(g.Deferred(), c.Workers).Wake
	}
	if c.HandOverDir == "" {
		if waiting := folderExportPartners(s.Admin.directory.Partners()); len(waiting) > 0 {
			s.log.Warn("these partners have the deprecated setting hand_over, which needs a gateway with --hand-over-dir; "+
				"use a folder subscription instead (edigw subscriptions template folder)", "partners", waiting)
		}
		return nil
	}
	folder := &targets.Folder{Dir: c.HandOverDir, Content: s.eventDocuments().stepFile, Hook: s.hook}
	if err := folder.Open(); err != nil {
		return fmt.Errorf("--hand-over-dir: %w", err)
	}
	relay := &outbox.Relay{Pool: s.database.Pool, Target: folder.Target(), NewID: g.NewID, Log: s.log, Hook: s.hook}
	s.addWorkers(relay.Source(), 1)
	return nil
}

// folderExportPartners returns the partners whose documents are exported to a folder.
func folderExportPartners(list []*partners.Partner) (ids []string) {
	for _, p := range list {
		if p.Policy.HandOver == targets.FolderName {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// worker runs jobs in the background, like lease.Workers.
type worker interface {
	Start()
	Stop(context.Context)
}

// startWork starts all workers.
func (s *Server) startWork() {
	for _, w := range s.workers {
		w.Start()
	}
	if s.runner != nil {
		s.runner.Start()
	}
}

// stopWork stops claiming tasks and waits for running ones until ctx is done.
func (s *Server) stopWork(ctx context.Context) {
	for _, w := range s.workers {
		w.Stop(ctx)
	}
	if s.runner != nil {
		s.runner.Stop(ctx)
	}
}
