package server

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/platform/objects/s3"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/projection/archive"
)

// ArchiveConfig says where originals are archived.
type ArchiveConfig struct {
	Archive      string        `setting:"" placeholder:"LOCATION" help:"Archive for originals: an S3-compatible bucket such as https://s3.example/BUCKET/PREFIX, or the absolute path of a folder that all gateways share. A bucket needs the secrets archive-access-key and archive-secret-key. By default, the originals stay in the database; \"database\" moves an archive back there."`
	ArchiveDelay time.Duration `setting:"" default:"15m" placeholder:"TIME" help:"How long an original may wait for others to share its pack in the archive, at most 6h."`
}

const maxArchiveDelay = 6 * time.Hour

// checkArchive validates the settings and normalises the location. It does not contact the store, whose failure must
// not keep the gateway from receiving.
func (s *Server) checkArchive() error {
	c := &s.config
	if c.ArchiveDelay < 0 || c.ArchiveDelay > maxArchiveDelay {
		return usage.Errorf("--archive-delay must be between 0s and 6h, not %v", c.ArchiveDelay)
	}
	switch {
	case c.Archive == "", c.Archive == archive.Database:
		return nil
	case filepath.IsAbs(c.Archive):
		c.Archive = filepath.Clean(c.Archive)
	default:
		c.Archive = strings.TrimRight(c.Archive, "/")
	}
	if _, err := s.openArchive(c.Archive); err != nil {
		return usage.Errorf("--archive: %v", err)
	}
	return nil
}

func (s *Server) openArchive(location string) (objects.Store, error) {
	if filepath.IsAbs(location) {
		return objects.Folder(location), nil
	}
	if !strings.Contains(location, "://") {
		return nil, errors.New("expected the https URL of a bucket, or the absolute path of a folder")
	}
	secrets := &targets.Secrets{Dir: s.config.SecretsDir, Env: s.config.LookupEnv}
	keys := s3.Keys(func() (access, secret string, err error) {
		if access, err = secrets.Secret("archive-access-key"); err == nil {
			secret, err = secrets.Secret("archive-secret-key")
		}
		return access, secret, err
	})
	bucket, err := s3.Open(location, keys, s.egress.Client(0).Transport)
	if err != nil {
		return nil, err
	}
	if _, _, err := keys(); err != nil {
		return nil, err
	}
	return bucket, s.egress.Refuse(location)
}

func (s *Server) newArchive(ctx context.Context) error {
	s.archive = &archive.Archive{Pool: s.database.Pool, Location: s.config.Archive, Open: s.openArchive, TempDir: s.config.SpoolDir,
		Hook: func(point string) { s.hook("archive " + point) }}
	s.gateway.Archived = s.archive.Original
	s.archive.Describe = s.gateway.DescribeInvoices
	if err := s.registry.Register(archiveCollector{s.archive, s.collectFailed("archive")}); err != nil {
		return fmt.Errorf("register metrics: %w", err)
	}
	return s.archive.Activate(ctx)
}

func (s *Server) archiveProjection() projection.Projection {
	w := &archive.Worker{Archive: s.archive, Partners: s.Admin.partners, Name: s.clock.NewID().String(), Delay: s.config.ArchiveDelay}
	return projection.Projection{Name: archive.Job, Interval: w.Interval(), Pass: w.Pass}
}

// archiveCollector exports the state of the archive that all processes share.
type archiveCollector struct {
	archive *archive.Archive
	fail    func(error)
}

var (
	archiveLag = prometheus.NewDesc("edigw_archive_lag_seconds",
		"Seconds since no original was last overdue for the archive, or 0 without a bucket or folder.", nil, nil)
	archiveFailing = prometheus.NewDesc("edigw_archive_failing", "1 if the latest attempt to archive failed, otherwise 0.", nil, nil)
	archiveDamaged = prometheus.NewDesc("edigw_archive_damaged_packs", "Packs in which an object was found missing or altered.", nil, nil)
)

// Describe implements prometheus.Collector.
func (archiveCollector) Describe(to chan<- *prometheus.Desc) {
	to <- archiveLag
	to <- archiveFailing
	to <- archiveDamaged
}

// Collect implements prometheus.Collector. It omits the series if the query fails.
func (c archiveCollector) Collect(to chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), collectTimeout)
	defer cancel()
	s, err := c.archive.Status(ctx)
	if err != nil {
		c.fail(err)
		return
	}
	failing := 0.0
	if s.Failure != "" {
		failing = 1
	}
	to <- prometheus.MustNewConstMetric(archiveLag, prometheus.GaugeValue, s.Lag)
	to <- prometheus.MustNewConstMetric(archiveFailing, prometheus.GaugeValue, failing)
	to <- prometheus.MustNewConstMetric(archiveDamaged, prometheus.GaugeValue, float64(s.Damaged))
}
