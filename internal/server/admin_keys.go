package server

import (
	"encoding/hex"
	"time"

	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// KeyInfo is the public description of a private key, for the command line and the audit log.
type KeyInfo struct {
	Organisation string            `json:"organisation"`
	Label        string            `json:"label"`
	ID           string            `json:"key_id"`
	Purposes     []string          `json:"purposes"`
	Algorithm    string            `json:"algorithm"`
	State        string            `json:"state,omitempty"`
	Fingerprint  string            `json:"sha256_fingerprint"` // of the current certificate
	SPKI         string            `json:"spki_sha256"`
	Issuer       string            `json:"issuer"`
	From         time.Time         `json:"use_from"` // start of signing
	Until        time.Time         `json:"use_until"`
	By           string            `json:"created_by"`
	Created      time.Time         `json:"created_at"`
	Retired      *time.Time        `json:"retired_at,omitempty"`
	Master       string            `json:"sealed_under"`
	Opens        *bool             `json:"opens,omitempty"` // whether the configured master keys decrypt it
	Certificates []CertificateInfo `json:"certificates"`
}

// CertificateInfo describes a current or earlier certificate of a key.
type CertificateInfo struct {
	Fingerprint string    `json:"sha256_fingerprint"`
	Subject     string    `json:"subject"`
	Issuer      string    `json:"issuer"`
	Serial      string    `json:"serial"` // hex
	From        time.Time `json:"use_from"`
	NotAfter    time.Time `json:"not_after"`
	Shown       bool      `json:"shown"`
}

// DescribeKey returns the description of k. It leaves State and Opens unset.
func DescribeKey(k *keys.Key) KeyInfo {
	now := time.Now()
	shown, leaf := k.Shown(now), k.Present(now).Leaf()
	t := KeyInfo{Organisation: k.Organisation, Label: k.Label, ID: k.ID.String(), Purposes: k.Purposes, Algorithm: k.Algorithm,
		Fingerprint: partners.Fingerprint(leaf), SPKI: hex.EncodeToString(k.SPKI[:]), Issuer: leaf.Issuer.String(),
		From: k.From.UTC(), Until: k.End().UTC(), By: k.By, Created: k.Created.UTC(), Retired: k.Retired, Master: hex.EncodeToString(k.Under)}
	for i := range k.Certificates {
		c := &k.Certificates[i]
		from, _ := c.Window()
		t.Certificates = append(t.Certificates,
			CertificateInfo{partners.Fingerprint(c.Leaf()), c.Leaf().Subject.String(), c.Leaf().Issuer.String(),
				c.Leaf().SerialNumber.Text(16), from.UTC(), c.Leaf().NotAfter.UTC(), c == shown})
	}
	return t
}
