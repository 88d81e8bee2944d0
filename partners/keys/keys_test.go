package keys_test

import (
	"bytes"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/partners/keys"
)

var (
	first  = base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{1}, 32))
	second = hex.EncodeToString(bytes.Repeat([]byte{2}, 32))
)

func master(t *testing.T, current string, former ...string) *keys.Master {
	t.Helper()
	m, err := keys.ParseMaster(current, former...)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

type clock struct{ time.Time }

func newStore(t *testing.T) (*keys.Store, *clock) {
	c := &clock{time.Now().UTC().Truncate(time.Second)}
	s := &keys.Store{Pool: pgtest.New(t), Master: master(t, first), Now: func() time.Time { return c.Time }}
	for _, o := range []string{"north", "south"} {
		if _, err := s.Pool.Exec(t.Context(), `insert into organisation (organisation_id, spec, applied_at) values ($1, '{}', now())`, o); err != nil {
			t.Fatal(err)
		}
	}
	return s, c
}

func inTx(t *testing.T, s *keys.Store, do func(tx pgx.Tx) error) error {
	t.Helper()
	return pgx.BeginFunc(t.Context(), s.Pool, do)
}

// ring is what a gateway of the store's master key holds now.
func ring(t *testing.T, s *keys.Store) *keys.Ring {
	t.Helper()
	r := &keys.Ring{Store: s, Log: slog.New(slog.DiscardHandler)}
	if err := r.Load(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}

func create(t *testing.T, s *keys.Store, label, algorithm string, purposes ...string) *keys.Key {
	t.Helper()
	k, err := tryCreate(t, s, label, algorithm, purposes...)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func tryCreate(t *testing.T, s *keys.Store, label, algorithm string, purposes ...string) (k *keys.Key, err error) {
	t.Helper()
	err = inTx(t, s, func(tx pgx.Tx) (err error) {
		k, err = s.CreateTx(t.Context(), tx, keys.New{Organisation: "north", Label: label, Purposes: purposes, Algorithm: algorithm, Valid: 365 * 24 * time.Hour, SignFrom: s.Now(), By: "anna"})
		return err
	})
	return k, err
}

func TestSealing(t *testing.T) {
	t.Parallel()
	t.Run("what stands in the database is no key, and a key shows nothing of itself", func(t *testing.T) {
		s, clock := newStore(t)
		create(t, s, "a", "ed25519", keys.AS2Sign)
		p, err := ring(t, s).Signer("north", keys.AS2Sign, clock.Time)
		if err != nil {
			t.Fatal(err)
		}
		plain, err := x509.MarshalPKCS8PrivateKey(p.Signer)
		if err != nil {
			t.Fatal(err)
		}
		secret := plain[len(plain)-32:] // the seed
		var row []byte
		if err := s.Pool.QueryRow(t.Context(), `select convert_to(k::text, 'UTF8') from private_key k`).Scan(&row); err != nil {
			t.Fatal(err)
		}
		for _, text := range []string{string(row), fmt.Sprintf("%v %+v", p, p), p.String()} {
			for _, form := range []string{string(secret), hex.EncodeToString(secret), base64.StdEncoding.EncodeToString(secret), fmt.Sprint([]byte(secret))} {
				if strings.Contains(text, form) {
					t.Errorf("the key stands in %.60q", text)
				}
			}
		}
	})
	t.Run("without its master key, under another, changed or swapped, it does not open", func(t *testing.T) {
		s, clock := newStore(t)
		create(t, s, "a", "ec-p256", keys.AS2Sign)
		create(t, s, "b", "ec-p256", keys.AS4Sign)
		open := func(m *keys.Master) error {
			with := *s
			with.Master = m
			_, err := ring(t, &with).Signer("north", keys.AS2Sign, clock.Time)
			return err
		}
		if err := open(master(t, "")); !errors.Is(err, keys.ErrNoMaster) {
			t.Errorf("without: %v", err)
		}
		if err := open(master(t, second)); !errors.Is(err, keys.ErrNoMaster) {
			t.Errorf("under another: %v", err)
		}
		if err := open(master(t, second, first)); err != nil {
			t.Errorf("under a former one: %v", err)
		}
		if _, err := s.Pool.Exec(t.Context(), `update private_key k set sealed = o.sealed from private_key o where k.label = 'a' and o.label = 'b'`); err != nil {
			t.Fatal(err)
		}
		if err := open(s.Master); err == nil || !strings.Contains(err.Error(), "cannot decrypt the stored key") {
			t.Errorf("swapped: %v", err)
		}
		for _, change := range []string{`set_byte(sealed, length(sealed) - 1, get_byte(sealed, length(sealed) - 1) # 1)`, `substr(sealed, 1, 5)`, `''`} {
			if _, err := s.Pool.Exec(t.Context(), `update private_key set sealed = `+change+` where label = 'b'`); err != nil {
				t.Fatal(err)
			}
			if _, err := ring(t, s).Signer("north", keys.AS4Sign, clock.Time); err == nil {
				t.Errorf("changed by %s: it opens", change)
			}
		}
	})
	t.Run("sealed anew, the former master key is not needed any more", func(t *testing.T) {
		s, clock := newStore(t)
		create(t, s, "a", "ec-p256", keys.AS2Sign)
		with := *s
		with.Master = master(t, second, first)
		for _, want := range []int{1, 0} {
			if err := inTx(t, s, func(tx pgx.Tx) error {
				n, lost, err := with.ResealTx(t.Context(), tx)
				if n != want || lost != 0 {
					t.Errorf("%d were sealed, want %d; %d are lost", n, want, lost)
				}
				return err
			}); err != nil {
				t.Fatal(err)
			}
		}
		with.Master = master(t, second)
		if _, err := ring(t, &with).Signer("north", keys.AS2Sign, clock.Time); err != nil {
			t.Error(err)
		}
		if err := inTx(t, s, func(tx pgx.Tx) error { _, _, err := s.ResealTx(t.Context(), tx); return err }); !errors.Is(err, keys.ErrNoMaster) {
			t.Errorf("without the one it is sealed under: %v", err)
		}
	})
	t.Run("without a master key none is made", func(t *testing.T) {
		s, _ := newStore(t)
		s.Master = master(t, "")
		if _, err := tryCreate(t, s, "a", "ec-p256", keys.AS2Sign); !errors.Is(err, keys.ErrNoMaster) || !strings.Contains(err.Error(), "openssl rand") {
			t.Errorf("got %v", err)
		}
	})
}

func TestParseMaster(t *testing.T) {
	for text, want := range map[string]string{
		"short": "the master key must be 32 bytes", strings.Repeat("a", 63): "the master key must be 32 bytes", base64.StdEncoding.EncodeToString(make([]byte, 31)): "the master key must be 32 bytes",
	} {
		_, err := keys.ParseMaster(text)
		if err == nil || !strings.HasPrefix(err.Error(), want) || strings.Contains(err.Error(), text) {
			t.Errorf("%q: %v", text, err)
		}
	}
	if _, err := keys.ParseMaster(first, "bad"); err == nil || !strings.HasPrefix(err.Error(), "former master key 1 ") {
		t.Errorf("got %v", err)
	}
	if _, err := keys.ParseMaster(first, first); err == nil {
		t.Error("one key twice is taken")
	}
	if _, err := keys.ParseMaster("", first); err == nil {
		t.Error("a former one alone is taken")
	}
}
