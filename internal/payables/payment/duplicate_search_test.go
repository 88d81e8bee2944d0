package payment

import (
	"encoding/json"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// The plan is made while the table is empty, as in a new installation.
func TestTheCandidateSearchReadsFewPagesOfACrowdedKey(t *testing.T) {
	for _, sql := range []string{scanBefore, scanAfter} {
		checkPagesOfScan(t, sql)
	}
}

func checkPagesOfScan(t *testing.T, sql string) {
	tx, err := pgtest.New(t).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer tx.Rollback(t.Context()) // nothing is to be kept
	const execute = `execute nearest('{1}', '{80000000-0000-0000-0000-000000000000}', '{16}')`
	_, err = tx.Exec(t.Context(), `set local plan_cache_mode = force_generic_plan; prepare nearest as `+sql+`;`+execute+`;
		insert into payment_bill_key select n % 3, md5(n::text)::uuid from generate_series(1, 30000) as n`)
	if err != nil {
		t.Fatal(err)
	}
	var text []byte
	if err := tx.QueryRow(t.Context(), `explain (analyze, buffers, format json) `+execute).Scan(&text); err != nil {
		t.Fatal(err)
	}
	var plans []struct {
		Plan struct {
			Pages int `json:"Shared Hit Blocks"`
		}
	}
	if err := json.Unmarshal(text, &plans); err != nil || plans[0].Plan.Pages == 0 || plans[0].Plan.Pages > 25 {
		t.Errorf("%v: %s", err, text)
	}
}
