package queue

import (
	"context"
	"fmt"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/pgrows"
)

// ReportFolders replaces the stray folders of one watched directory. It also deletes those that no watcher has reported
// for a week.
func (q *Queue) ReportFolders(ctx context.Context, report api.FolderReport) error {
	names, files := []string{}, []int32{}
	for _, f := range report.Folders {
		names = append(names, f.Name)
		files = append(files, f.Files)
	}
	if _, err := q.services.Feed.Pool.Exec(ctx, `
		with gone as (
			delete from stray_folder
			where case when watched = $1 then name <> all($2) else reported_at < now() - $4::interval end)
		insert into stray_folder as f (watched, name, files)
		select $1, name, max(files) from unnest($2::text[], $3::int[]) as r (name, files) group by name
		on conflict (watched, name) do update
		set files = excluded.files, reported_at = now(), grown_at = case when excluded.files > f.files then now() else f.grown_at end`,
		report.Watched, names, files, Window); err != nil {
		return fmt.Errorf("store the report of a folder watcher: %w", err)
	}
	return nil
}

// findStrayFolders finds the files that wait in a drop folder that belongs to no partner.
func findStrayFolders(ctx context.Context, s *Search) error {
	var watched, name string
	var files int
	var since, reported, grown time.Time
	return pgrows.Each(ctx, s.Feed.Pool, []any{&watched, &name, &files, &since, &reported, &grown}, func() {
		item := Item{Count: files, Last: grown, Expires: reported.Add(Window), words: watched + "/" + name, QueueItem: api.QueueItem{
			ID: api.ItemID("stray_folder", watched, name), Kind: api.QueueFailure, Cause: "stray_folder", Risk: "high", Since: since}}
		item.Reason = item.words
		item.Summary = locale.Count("queue.row.stray_folder", files, item.words)
		s.Add(item)
	}, `select watched, name, files, since, reported_at, grown_at from stray_folder where reported_at > $1`, s.Now.Add(-Window))
}
