package erp

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/internal/store/outbox"
)

// idleProbeAfter is how long a due probe waits for a job before the connection test takes its place. It exceeds the
// longest backoff of an invoice.
const idleProbeAfter = 90 * time.Second

// HealthWatcher notices the fixes that no job would: a replaced secret file, and the recovery of a destination that has
// no work.
type HealthWatcher struct {
	Store *Store

	secrets map[string][sha256.Size]byte // by destination; never stored, because a digest can reveal a weak password
}

// Pass implements projection.Projection.
func (w *HealthWatcher) Pass(ctx context.Context) (more bool, err error) {
	s := w.Store
	states, err := health.Failing(ctx, s.Pool)
	if err != nil {
		return false, err
	}
	list, err := s.Destinations(ctx)
	if err != nil {
		return false, err
	}
	if len(states) > 0 {
		projection.Repeat(ctx) // a secret can change outside the database
	}
	previous := w.secrets
	w.secrets = map[string][sha256.Size]byte{}
	checks := passes{}
	for _, d := range list {
		w.secrets[d.Name] = s.externalSecrets(d)
		before, known := previous[d.Name]
		state, replaced := states[servicePrefix+d.Name], known && before != w.secrets[d.Name]
		checks[d.Name] = func(ctx context.Context) (more bool, err error) {
			switch {
			case state == nil || !state.Limited:
			case replaced:
				err = s.Resume(ctx, d.Name)
			case s.Now().Sub(state.Due) > idleProbeAfter:
				err = s.probeIdle(ctx, d)
			}
			return false, err
		}
		delete(states, servicePrefix+d.Name)
	}
	_, err = s.runIndependently(ctx, HealthJob, func([]string) (due passes, err error) {
		due, checks = checks, nil // each runs once, because its state is then outdated
		return due, nil
	})
	for service := range states {
		if strings.HasPrefix(service, servicePrefix) { // the destination has been removed
			err = errors.Join(err, s.monitor.Forget(ctx, s.Pool, service))
		}
	}
	return false, err
}

// externalSecrets returns a digest of the secrets that can change without a new revision of the destination.
func (s *Store) externalSecrets(d *Destination) [sha256.Size]byte {
	var values []byte
	if k := s.Kind(d.Kind); k != nil {
		for _, f := range k.Fields {
			name := d.Settings[f.Name]
			if f.Type == adapter.Secret && name != "" && !strings.HasPrefix(name, outbox.StoredPrefix) {
				value, _ := s.Env(d, nil).Secret(f.Name) // an unreadable secret counts as empty
				values = fmt.Appendf(values, "%q", value)
			}
		}
	}
	return sha256.Sum256(values)
}

func (s *Store) probeIdle(ctx context.Context, d *Destination) error {
	permit, err := s.admit(ctx, d, jobStatus)
	if permit == nil {
		return err
	}
	defer permit.Release(ctx)
	a, failure := s.open(d)
	if tester, ok := a.(adapter.Tester); ok {
		limited, cancel := context.WithTimeout(ctx, testTimeout)
		defer cancel()
		_, failure = tester.Test(limited)
	}
	if failure != nil {
		return s.reportHealth(ctx, permit, "", adapter.Unavailable(failure))
	}
	return s.Resume(ctx, d.Name) // a test proves less than a delivery, so the next job still runs alone
}

// TestPassed resumes the stored destination if it has the settings that passed a connection test. entered is as in Test.
func (s *Store) TestPassed(ctx context.Context, tested *Destination, entered map[string]string) error {
	list, err := s.Destinations(ctx)
	if len(entered) > 0 || !slices.ContainsFunc(list, func(d *Destination) bool {
		return d.Name == tested.Name && d.Kind == tested.Kind && maps.Equal(d.Settings, tested.Settings)
	}) {
		return err
	}
	return s.Resume(ctx, tested.Name)
}
