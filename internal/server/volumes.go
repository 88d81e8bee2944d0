package server

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/periodic"
)

const (
	// volumeCheckInterval is how often volumes are looked at: a fast disk writes a few hundred
	// megabytes meanwhile, which is less than the mark leaves.
	volumeCheckInterval = time.Second
	// Where --disk-low says nothing: a part of the volume, and no more than so much.
	defaultLowDivisor, defaultLowMax = 20, 1 << 30
	// resumeDivisor of the mark has to be free beyond it before deliveries are taken again, so
	// that a volume at the mark does not take one and refuse the next.
	resumeDivisor = 4
)

// volume is one that a gateway fills: while it has little left, deliveries are refused
// before the database is stopped by it.
type volume struct {
	name string // what stands on it
	dir  string
	low  uint64 // the mark in bytes; 0: by its size

	full        atomic.Pointer[gateway.NoRoom] // while it has too little
	free, total atomic.Uint64
}

// NoRoom gives a *gateway.NoRoom while the volume has too little left.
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

// measure sees how much is left.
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
			log.Error("a volume has little left: deliveries are refused until there is room", "volume", v.name, "dir", v.dir, "free", free, "below", low, "until", resume)
		}
	case was != nil:
		v.full.Store(nil)
		log.Warn("a volume has room again: deliveries are taken", "volume", v.name, "dir", v.dir, "free", free)
	}
	return nil
}

// watch looks until the context ends. A volume that cannot be looked at keeps nothing out.
func (v *volume) watch(ctx context.Context, log *slog.Logger) {
	told := false
	periodic.Run(ctx, volumeCheckInterval, func() {
		err := v.measure(log)
		if err != nil {
			v.full.Store(nil)
			if !told {
				log.Warn("a volume cannot be looked at, and may run full", "volume", v.name, "dir", v.dir, "err", err)
			}
		}
		told = err != nil
	})
}

// volumes are those of the spool and of the database; the latter is nil where it is elsewhere.
func (c *IntakeConfig) volumes(embedded string, log *slog.Logger) (spool, database *volume, err error) {
	if c.DiskLow < 0 {
		return nil, nil, errors.New("--disk-low must be 0 or more bytes")
	}
	spool = &volume{name: "spool", dir: cmp.Or(c.SpoolDir, os.TempDir()), low: uint64(c.DiskLow)}
	if dir := cmp.Or(c.DatabaseVolume, embedded); dir != "" {
		database = &volume{name: "database", dir: dir, low: uint64(c.DiskLow)}
		if err := database.measure(log); err != nil && c.DatabaseVolume != "" {
			return nil, nil, errors.Join(errors.New("--database-volume must be a folder on the volume of the database"), err)
		}
	}
	return spool, database, nil
}

var (
	volumeFree  = prometheus.NewDesc("edigw_volume_free_bytes", "Bytes that may still be written on the volume.", []string{"volume"}, nil)
	volumeTotal = prometheus.NewDesc("edigw_volume_total_bytes", "Bytes of the volume.", []string{"volume"}, nil)
	volumeLow   = prometheus.NewDesc("edigw_volume_low", "1 while deliveries are refused since the volume has little left, else 0.", []string{"volume"}, nil)
)

// volumeCollector tells of volumes.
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
		if v == nil || v.total.Load() == 0 { // or it was never seen
			continue
		}
		low := 0.
		if v.NoRoom() != nil {
			low = 1
		}
		for d, n := range map[*prometheus.Desc]float64{volumeFree: float64(v.free.Load()), volumeTotal: float64(v.total.Load()), volumeLow: low} {
			to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, n, v.name)
		}
	}
}
