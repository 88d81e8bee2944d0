package doctor

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestADocumentThatIsSetAsideFailsTheCheck(t *testing.T) {
	t.Parallel()
	pool, id := pgtest.New(t), uuid.New()
	d := &doctor{}
	if d.setAsideDocuments(t.Context(), pool); !d.OK() {
		t.Errorf("nothing is set aside:\n%s", d.Text())
	}
	if _, err := pool.Exec(t.Context(), `
		insert into job_set_aside (job, subject_id, subject, partner_id, error) values ('matching', $1, 'document', 'acme', 'planted')`,
		id); err != nil {
		t.Fatal(err)
	}
	d.setAsideDocuments(t.Context(), pool)
	for _, want := range []string{"matching", id.String(), "acme", "planted"} {
		if d.OK() || !strings.Contains(d.Text(), want) {
			t.Errorf("want a failure that names %s:\n%s", want, d.Text())
		}
	}
}
