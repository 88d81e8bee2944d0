package keys

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
)

// MissingSecretError reports that a secret of a subscription or source has to be entered.
type MissingSecretError struct {
	Name  string
	Moved bool // a value is stored, but for another endpoint
}

// Error describes the cause and the remedy.
func (e *MissingSecretError) Error() string {
	if e.Moved {
		return "secret " + e.Name + " must be entered again, because the address or its TLS settings have changed"
	}
	return "secret " + e.Name + " has no value: enter it in the console, or set it in secret_values"
}

// sealedSecret is a row of connection_secret.
type sealedSecret struct {
	Owner, Name             string
	Endpoint, Sealed, Under []byte
}

// bound is the additional authenticated data, which ties the ciphertext to its row and its endpoint.
func (r sealedSecret) bound() []byte {
	return fmt.Appendf(nil, "edigw connection secret\x00%s\x00%s\x00%x", r.Owner, r.Name, r.Endpoint)
}

const selectSecrets = `select owner, name, endpoint, sealed, sealed_under from connection_secret `

func collectSecrets(rows pgx.Rows, err error) (list []sealedSecret, _ error) {
	if err == nil {
		list, err = pgx.CollectRows(rows, pgx.RowToStructByPos[sealedSecret])
	}
	if err != nil {
		return nil, fmt.Errorf("read stored secrets: %w", err)
	}
	return list, nil
}

func endpointDigest(endpoint string) []byte {
	sum := sha256.Sum256([]byte(endpoint))
	return sum[:]
}

// findSecret returns the named secret if it was stored for endpoint.
func findSecret(list []sealedSecret, name, endpoint string) (sealedSecret, error) {
	i := slices.IndexFunc(list, func(r sealedSecret) bool { return r.Name == name })
	if i < 0 || !bytes.Equal(list[i].Endpoint, endpointDigest(endpoint)) {
		return sealedSecret{}, &MissingSecretError{Name: name, Moved: i >= 0}
	}
	return list[i], nil
}

// Secret decrypts a secret of a subscription or source. The error is a *MissingSecretError unless the secret was stored
// for the same owner and endpoint.
func (s *Store) Secret(ctx context.Context, owner, name, endpoint string) (string, error) {
	list, err := collectSecrets(s.Pool.Query(ctx, selectSecrets+`where owner = $1 and name = $2`, owner, name))
	if err != nil {
		return "", err
	}
	r, err := findSecret(list, name, endpoint)
	if err != nil {
		return "", err
	}
	plain, err := s.openSecret(r)
	return string(plain), err
}

func (s *Store) openSecret(r sealedSecret) ([]byte, error) {
	plain, err := s.Master.open(r.Sealed, r.Under, r.bound())
	switch {
	case errors.Is(err, ErrNoMaster):
		return nil, fmt.Errorf("secret %s of %s: %w: configure master key %x, or enter the secret again",
			r.Name, r.Owner, ErrNoMaster, r.Under)
	case err != nil:
		return nil, fmt.Errorf("secret %s of %s is damaged: enter it again", r.Name, r.Owner)
	}
	return plain, nil
}

// HasSecrets reports whether any subscription or source has a stored secret. It needs no master key.
func (s *Store) HasSecrets(ctx context.Context) (found bool, err error) {
	if err := s.Pool.QueryRow(ctx, `select exists (select from connection_secret)`).Scan(&found); err != nil {
		return false, fmt.Errorf("read stored secrets: %w", err)
	}
	return found, nil
}

// SetSecretsTx makes endpoints, which maps secret names to the endpoints that receive them, the complete set of an
// owner's secrets. A secret that has no entry in values keeps its stored value, provided that its endpoint is
// unchanged; otherwise the error is a *MissingSecretError. Storing a value without a master key gives ErrNoMaster.
func (s *Store) SetSecretsTx(ctx context.Context, tx pgx.Tx, owner string, endpoints, values map[string]string) error {
	stored, err := collectSecrets(tx.Query(ctx, `
		delete from connection_secret where owner = $1 returning owner, name, endpoint, sealed, sealed_under`, owner))
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(endpoints)) {
		r := sealedSecret{Owner: owner, Name: name, Endpoint: endpointDigest(endpoints[name])}
		if value, entered := values[name]; entered {
			r.Sealed, r.Under, err = s.Master.seal([]byte(value), r.bound())
		} else {
			r, err = findSecret(stored, name, endpoints[name])
		}
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `
			insert into connection_secret (owner, name, endpoint, sealed, sealed_under) values ($1, $2, $3, $4, $5)`,
			r.Owner, r.Name, r.Endpoint, r.Sealed, r.Under); err != nil {
			return fmt.Errorf("store secret %s of %s: %w", name, owner, err)
		}
	}
	return nil
}

// resealSecrets re-encrypts the stored secrets under the current master key and returns the number changed.
func (s *Store) resealSecrets(ctx context.Context, tx pgx.Tx) (n int, err error) {
	list, err := collectSecrets(tx.Query(ctx, selectSecrets+`order by owner, name for update`))
	if err != nil {
		return 0, err
	}
	for _, r := range list {
		if s.Master.present(r.Under) {
			continue
		}
		plain, err := s.openSecret(r)
		if err == nil {
			r.Sealed, r.Under, err = s.Master.seal(plain, r.bound())
		}
		if err != nil {
			return 0, err
		}
		if _, err := tx.Exec(ctx, `update connection_secret set sealed = $3, sealed_under = $4 where owner = $1 and name = $2`,
			r.Owner, r.Name, r.Sealed, r.Under); err != nil {
			return 0, fmt.Errorf("store secret %s of %s: %w", r.Name, r.Owner, err)
		}
		n++
	}
	return n, nil
}
