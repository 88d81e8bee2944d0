package server

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/periodic"
)

const (
	// volumeCheckInterval is short enough that a fast disk cannot fill the remaining space between two checks.
	volumeCheckInterval = time.Second
	// The default threshold is a fraction of the volume, up to a maximum.
	defaultLowDivisor, defaultLowMax = 20, 1 << 30
	// resumeDivisor adds hysteresis: deliveries resume when free space exceeds the threshold by this fraction.
	resumeDivisor = 4
)

// volume monitors free disk space, so that deliveries are refused before a full disk stops the database.
type volume struct {
	name string // "spool" or "database"
	dir  string
	low  uint64 // threshold in bytes; 0 derives it from the volume's size

	full        atomic.Pointer[gateway.NoRoom] // set while space is low
	free, total atomic.Uint64
}

// NoRoom returns a *gateway.NoRoom while space is low. A nil volume always has room.
func (v *volume) NoRoom() error {
	if v == nil {
		return nil
	}
	if full := v.full.Load(); full != nil {
		return full
	}
	return nil
}

// Check is NoRoom for /readyz.
func (v *volume) Check(context.Context) error { return v.NoRoom() }

// measure updates the free space and the low-space state.
func (v *volume) measure(log *slog.Logger) error {
	free, total, err := diskSpace(v.dir)
	if err != nil {
		return err
	}
	v.free.Store(free)
	v.total.Store(total)
	low := cmp.Or(v.low, min(total/defaultLowDivisor, defaultLowMax))
	resume := low + low/resumeDivisor
	was := v.full.Load()
	switch {
	case free < low, was != nil && free < resume:
		v.full.Store(&gateway.NoRoom{Volume: v.name, Free: free, Until: resume})
		if was == nil {
			log.Error("disk space is low; refusing deliveries", "volume", v.name, "dir", v.dir, "free", free, "below", low,
				"until", resume)
		}
	case was != nil:
		v.full.Store(nil)
		log.Warn("disk space has recovered; accepting deliveries", "volume", v.name, "dir", v.dir, "free", free)
	}
	return nil
}

// watch measures until ctx is cancelled. A volume that cannot be measured does not block deliveries.
func (v *volume) watch(ctx context.Context, log *slog.Logger) {
	logged := false
	periodic.Run(ctx, volumeCheckInterval, func() {
		err := v.measure(log)
		if err != nil {
			v.full.Store(nil)
			if !logged {
				log.Warn("failed to measure disk space; the volume may fill up unnoticed", "volume", v.name, "dir", v.dir, "err", err)
			}
		}
		logged = err != nil
	})
}

// volumes returns the monitors for the spool and the database. The latter is nil for a remote database.
func (c *IntakeConfig) volumes(embedded string, log *slog.Logger) (spool, database *volume, err error) {
	if c.DiskLow < 0 {
		return nil, nil, errors.New("--disk-low must not be negative")
	}
	spool = &volume{name: "spool", dir: cmp.Or(c.SpoolDir, os.TempDir()), low: uint64(c.DiskLow)}
	_ = spool.measure(log) // watch reports a failure
	if dir := cmp.Or(c.DatabaseVolume, embedded); dir != "" {
		database = &volume{name: "database", dir: dir, low: uint64(c.DiskLow)}
		if err := database.measure(log); err != nil && c.DatabaseVolume != "" {
			return nil, nil, errors.Join(errors.New("--database-volume must be a directory on the database's volume"), err)
		}
	}
	return spool, database, nil
}

// lowSpace lists the directories whose volumes are low on space.
func (s *Server) lowSpace() string {
	var dirs []string
	for _, v := range []*volume{s.spoolVolume, s.databaseVolume} {
		if v.NoRoom() != nil {
			dirs = append(dirs, v.dir)
		}
	}
	return strings.Join(dirs, ", ")
}

var (
	volumeFree  = prometheus.NewDesc("edigw_volume_free_bytes", "Bytes available on the volume.", []string{"volume"}, nil)
	volumeTotal = prometheus.NewDesc("edigw_volume_total_bytes", "Size of the volume in bytes.", []string{"volume"}, nil)
	volumeLow   = prometheus.NewDesc("edigw_volume_low",
		"1 if deliveries are being refused because the volume is low on space, otherwise 0.", []string{"volume"}, nil)
)

// volumeCollector exports disk space.
type volumeCollector []*volume

// Describe implements prometheus.Collector.
func (volumeCollector) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{volumeFree, volumeTotal, volumeLow} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (c volumeCollector) Collect(to chan<- prometheus.Metric) {
	for _, v := range c {
		if v == nil || v.total.Load() == 0 { // not measured yet
			continue
		}
		low := 0.
		if v.NoRoom() != nil {
			low = 1
		}
		for d, n := range map[*prometheus.Desc]float64{volumeFree: float64(v.free.Load()),
			volumeTotal: float64(v.total.Load()), volumeLow: low} {
			to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, n, v.name)
		}
	}
}
