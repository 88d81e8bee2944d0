package keys_test

import (
	"errors"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/partners/keys"
)

func TestStoredSecretIsBoundToItsOwnerAndEndpoint(t *testing.T) {
	t.Parallel()
	s, _ := newStore(t)
	set := func(endpoint string, values map[string]string) error {
		return inTx(t, s, func(tx pgx.Tx) error {
			return s.SetSecretsTx(t.Context(), tx, "erp", map[string]string{"token": endpoint}, values)
		})
	}
	if err := errors.Join(set("here", map[string]string{"token": "value"}), set("here", nil)); err != nil {
		t.Fatal(err)
	}
	_, otherOwner := s.Secret(t.Context(), "crm", "token", "here")
	_, otherEndpoint := s.Secret(t.Context(), "erp", "token", "there")
	for i, err := range []error{otherOwner, otherEndpoint, set("there", nil)} {
		if missing, ok := errors.AsType[*keys.MissingSecretError](err); !ok || missing.Moved != (i > 0) {
			t.Errorf("case %d: %v", i, err)
		}
	}

	s.Master = master(t, second, first)
	if err := inTx(t, s, func(tx pgx.Tx) error { _, _, err := s.ResealTx(t.Context(), tx); return err }); err != nil {
		t.Fatal(err)
	}
	s.Master = master(t, second)
	if got, err := s.Secret(t.Context(), "erp", "token", "here"); got != "value" || err != nil {
		t.Errorf("after rotating the master key: %q, %v", got, err)
	}
	s.Master = master(t, "")
	if err := set("here", map[string]string{"token": "value"}); !errors.Is(err, keys.ErrNoMaster) {
		t.Errorf("without a master key: %v", err)
	}
}
