package source_test

import (
	"testing"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
)

func TestAnEditKeepsTheSettingsOfALaterRelease(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	put := func(partner string) {
		r.change(store.Put(kafkaSpec(source.Spec{Partner: partner})))
		r.change(outbox.Put(outbox.Spec{Name: "out", Originals: true, Partners: []string{partner}, Folder: &outbox.FolderSpec{}}, new(bool)))
	}
	put("acme")
	_, err := r.pool.Exec(t.Context(), `
		update source set spec = jsonb_set(spec, '{kafka,rack}', '"a"');
		update subscription set spec = jsonb_set(spec, '{originals,folder,mode}', '"b"')`)
	r.check(err)
	put("bolt")
	put("bolt")
	var got string
	r.check(r.pool.QueryRow(t.Context(), `
		select concat_ws(' ', s.revision, s.spec ->> 'partner', s.spec #>> '{kafka,rack}',
			o.revision, o.spec #>> '{originals,partners,0}', o.spec #>> '{originals,folder,mode}')
		from source s, subscription o`).Scan(&got))
	equal(t, "revisions and settings", "2 bolt a 2 bolt b", got)
}
