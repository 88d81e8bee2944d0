package detection

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/jackc/pgx/v5"
)

// diskState is the condition of a gateway's disks, which its row in the table node shows to the work queue.
type diskState struct {
	writeError string // of the last checkpoint file
	lowSpace   string // see Options.LowSpace
}

// reportDisks stores the state of the disks if it has changed. The caller holds mu.
func (m *Mark) reportDisks(ctx context.Context, writeErr error) error {
	host, _ := os.Hostname() // it only helps to find the gateway
	var state diskState
	if writeErr != nil {
		state.writeError = fmt.Sprintf("%s: %v", host, writeErr)
	}
	if m.LowSpace != nil {
		if dirs := m.LowSpace(); dirs != "" {
			state.lowSpace = host + ": " + dirs
		}
	}
	// A restore or a new ID may have removed a problem from the row, so only its absence is not written again.
	healthy := state == diskState{}
	if healthy && m.disksHealthy {
		return nil
	}
	_, err := m.conn.Exec(ctx, `
		update node set write_error = $2, low_space = $3,
			disk_problem_since = case when $2 <> '' or $3 <> '' then coalesce(disk_problem_since, now()) end
		where node_id = $1 and (write_error, low_space) <> ($2, $3)`, m.ID(), state.writeError, state.lowSpace)
	if err != nil {
		m.disksHealthy = false
		return fmt.Errorf("record the state of the data directory: %w", err)
	}
	m.disksHealthy = healthy
	return nil
}

// adoptUnsaved continues from the row's checkpoint if the previous process could not write that to its file. The row would
// otherwise seem to belong to a copy of the data directory. The caller holds mu, and has verified the file's checkpoint.
func (m *Mark) adoptUnsaved(ctx context.Context) error {
	k := *m.durable.Load()
	c := &k.checkpoint
	err := m.conn.QueryRow(ctx, `select number, token from node where node_id = $1 and number > $2 and write_error <> ''`,
		c.Node, c.Number).Scan(&c.Number, &c.Token)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	} else if err != nil {
		return fmt.Errorf("read the database checkpoint: %w", err)
	}
	m.durable.Store(&k)
	return nil
}
