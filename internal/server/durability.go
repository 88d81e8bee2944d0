package server

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/platform/periodic"
)

// AssumeDurable is the PostgreSQL setting with which an operator states that the storage is durable without fsync or
// full_page_writes. It describes the database, so it is set in the URL or on the server, not with a flag.
const AssumeDurable = "edigw.assume_durable"

// durabilityInterval is the least interval between checks of the server's settings, which a reload or failover can change.
const durabilityInterval = time.Second

// durabilitySettings are the settings that CheckDurability reads. The wake-up reports a change of them.
var durabilitySettings = []string{"fsync", "full_page_writes", AssumeDurable}

// CheckDurability returns an error that wraps [gateway.ErrNotDurable] if a server setting could lose acknowledged
// messages. It ignores synchronous_commit, which each connection sets and verifies.
func CheckDurability(ctx context.Context, pool *pgxpool.Pool) error {
	var off []string
	var assume string
	err := pool.QueryRow(ctx, `
		select array(select name from unnest(array['fsync', 'full_page_writes']) as name where current_setting(name) = 'off'),
			coalesce(current_setting($1, true), '')`, AssumeDurable).Scan(&off, &assume)
	if err != nil {
		return err
	}
	switch strings.ToLower(assume) {
	case "on", "true", "yes", "1":
		return nil
	}
	if len(off) == 0 {
		return nil
	}
	return fmt.Errorf("%s off: %w, so deliveries are refused; enable fsync and full_page_writes in postgresql.conf "+
		"and reload PostgreSQL, or, if the storage is durable without them, add %s=on to the database URL",
		strings.Join(off, " and "), gateway.ErrNotDurable, AssumeDurable)
}

// checkDurability starts or stops refusing deliveries. It returns an error only if the settings cannot be read.
func (s *Server) checkDurability(ctx context.Context) error {
	err := CheckDurability(ctx, s.database.Pool)
	unsafe := errors.Is(err, gateway.ErrNotDurable)
	if err != nil && !unsafe {
		return fmt.Errorf("read the durability settings: %w", err)
	}
	switch was := s.notDurable.Swap(unsafe); {
	case unsafe && !was:
		s.log.Error("with its current settings, the database could lose acknowledged messages", "err", err)
	case was && !unsafe:
		s.log.Info("the database writes commits durably again; accepting deliveries")
	}
	return nil
}

// watchDurability repeats checkDurability after each change, until ctx is cancelled.
func (s *Server) watchDurability(ctx context.Context) {
	periodic.Follow(ctx, durabilityInterval, s.changes, nil, func(bool) (again bool) {
		return s.checkDurability(ctx) != nil // the last result stays in force, and /readyz reports an unreachable database
	})
}

// refuseDeliveries returns the reason why the database must not take deliveries now, or nil.
func (s *Server) refuseDeliveries() error {
	if s.notDurable.Load() {
		return gateway.ErrNotDurable
	}
	return s.databaseVolume.NoRoom()
}
