package server

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/partners/keys"
)

// signEvidence signs a manifest with the organisation's evidence key.
func (s *Admin) signEvidence(ctx context.Context, organisation string, manifest []byte) (*backend.Signature, error) {
	if err := s.ring.Refresh(ctx); err != nil {
		return nil, err
	}
	key, err := s.ring.Signer(organisation, keys.EvidenceSign, s.clock.Now())
	if errors.Is(err, keys.ErrUnknown) {
		return nil, fmt.Errorf("%w: %s has no evidence key; create one with `edigw keys create %s evidence --for %s`",
			backend.ErrUnsigned, organisation, organisation, keys.EvidenceSign)
	}
	if errors.Is(err, keys.ErrNoMaster) {
		return nil, fmt.Errorf("%w: the gateway cannot decrypt the key of %s; start the gateway with --master-key",
			backend.ErrUnsigned, organisation)
	}
	if err != nil {
		return nil, err
	}
	text, hash := manifest, crypto.Hash(0)
	if _, is := key.Public().(ed25519.PublicKey); !is {
		sum := sha256.Sum256(manifest)
		text, hash = sum[:], crypto.SHA256
	}
	value, err := key.Sign(rand.Reader, text, hash)
	if err != nil {
		return nil, fmt.Errorf("sign evidence with key %q of %s: %w", key.Label, organisation, err)
	}
	return &backend.Signature{Value: value, Certificates: key.Chain}, nil
}
