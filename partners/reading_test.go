package partners_test

import "testing"

func TestLineWraps(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	apply(t, s, north+partner("plain")+partner("chosen", "reading: {line_wraps: refuse}")+partner("strict", "preset: strict")+
		partner("lenient", "preset: lenient", "reading: {line_wraps: refuse}"))
	check := func(want map[string]bool) {
		t.Helper()
		for id, refuse := range want {
			if got := get(t, s, id).Policy.Reading; got.RefuseLineWraps != refuse || got.LineWraps {
				t.Errorf("%s: %+v, want RefuseLineWraps %v", id, got, refuse)
			}
		}
	}
	check(map[string]bool{"plain": false, "chosen": true, "strict": true, "lenient": true})
	apply(t, s, partner("chosen", "reading: {line_wraps: refuse}"))
	if revision := get(t, s, "chosen").Revision; revision != 1 {
		t.Errorf("applying the same refusal again counts as a change: revision %d", revision)
	}

	// Earlier releases stored refuse as the default, without the marker.
	if _, err := s.Pool.Exec(t.Context(), `update partner set spec = jsonb_set(spec::jsonb - 'refuse_line_wraps', '{reading,line_wraps}', '"refuse"')`); err != nil {
		t.Fatal(err)
	}
	check(map[string]bool{"plain": false, "chosen": false, "strict": false, "lenient": true})
	apply(t, s, partner("plain")+partner("chosen", "reading: {line_wraps: refuse}"))
	check(map[string]bool{"plain": false, "chosen": true})
	if revision := get(t, s, "plain").Revision; revision != 1 {
		t.Errorf("the stored default counts as a change: revision %d", revision)
	}
}
