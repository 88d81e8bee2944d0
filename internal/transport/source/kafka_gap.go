package source

import (
	"context"
	"fmt"

	"github.com/edigw/edigw/internal/protocol/kafka"
)

// A partition's position is the offset below which every record has been received or reported as missing. The
// client silently resumes at the start of the log when the group's offset is no longer there, and the group's offsets
// expire after a week without members, so positions are also stored in the database.

func (c *consumer) positionKey(id int32) string { return fmt.Sprintf("%s/%d", c.spec.Topic, id) }

func (c *consumer) gap(id int32, from, to int64, cause string) Gap {
	return Gap{Missing: fmt.Sprintf("topic=%s partition=%d offsets=%d-%d", c.spec.Topic, id, from, to-1), Cause: cause}
}

// checkContinuity reports the records that are missing before the one at offset. next follows the worker's previous
// record, and is -1 if it has had none.
func (c *consumer) checkContinuity(ctx context.Context, id int32, next, offset int64) error {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	if next < 0 {
		committed, err := c.committedOffsets(ctx, c.client, []int32{id})
		if err != nil {
			return fmt.Errorf("read the offsets of group %s: %w", c.spec.Group, err)
		}
		if at, ok := committed[id]; ok {
			next = at
		}
	}
	if next >= offset {
		return nil
	}
	starts, err := c.listOffsets(ctx, c.client, []int32{id}, earliestOffset)
	if err != nil {
		return kafka.TopicError(c.spec.Topic, err)
	}
	start, compacted := min(starts[id], offset), c.compacted.Load()
	if next >= start && !compacted { // an aborted transaction
		return nil
	}
	stored, err := c.env.Gaps.Positions(ctx, c.env.Spec.Name)
	if err != nil {
		return err
	}
	if at, ok := stored[c.positionKey(id)]; ok {
		next = max(next, at)
	}
	if next < 0 { // the source is new
		return nil
	}
	if next < start {
		if err := c.env.reportGap(ctx, c.gap(id, next, start, GapExpired)); err != nil {
			return err
		}
	}
	if next = max(next, start); next < offset && compacted {
		return c.env.reportGap(ctx, c.gap(id, next, offset, GapCompacted))
	}
	return nil
}

// advancePositions stores the positions. It also reports the gap in a partition whose unread records have all expired,
// where no later record reveals it.
//
// unreported counts the offsets that had expired from empty partitions, and were not yet known as a gap.
func (c *consumer) advancePositions(ctx context.Context, partitions map[int32]offsets) (unreported int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, adminTimeout)
	defer cancel()
	stored, err := c.env.Gaps.Positions(ctx, c.env.Spec.Name)
	if err != nil {
		return unreported, err
	}
	changed := map[string]int64{}
	for id, o := range partitions {
		was, known := stored[c.positionKey(id)]
		position := max(was, o.committed)
		if !known && o.committed < 0 || position > o.end { // the source is new, or the topic was recreated
			position = o.next()
		}
		// Only the partition's owner knows whether it holds the records in memory.
		fetched, assigned := c.fetched.Load(id)
		if o.start == o.end {
			unreported += max(0, o.start-position)
		}
		if assigned && position < o.start && o.start == o.end && fetched.(int64) <= position {
			if err := c.env.reportGap(ctx, c.gap(id, position, o.start, GapExpired)); err != nil {
				return unreported, err
			}
			position = o.start
		}
		if !known || position != was {
			changed[c.positionKey(id)] = position
		}
	}
	return unreported, c.env.Gaps.SetPositions(ctx, c.env.Spec.Name, changed)
}

// storeCommitted stores the positions of partitions that this member gives up, since it may be the last one.
func (c *consumer) storeCommitted(ctx context.Context, partitions []int32) error {
	stored, err := c.env.Gaps.Positions(ctx, c.env.Spec.Name)
	if err != nil {
		return err
	}
	changed, committed := map[string]int64{}, c.client.CommittedOffsets()[c.spec.Topic]
	for _, id := range partitions {
		if at := committed[id].Offset; at > stored[c.positionKey(id)] {
			changed[c.positionKey(id)] = at
		}
	}
	return c.env.Gaps.SetPositions(ctx, c.env.Spec.Name, changed)
}
