package api

import (
	"encoding/json"
	"time"

	"github.com/edigw/edigw/gateway"
)

// Trial is what would happen with a payload, or a certificate, of a partner.
type Trial struct {
	Payload     []byte `json:"payload,omitempty"`     // base64
	MessageID   string `json:"message_id,omitempty"`  // Idempotency-Key, if it would be sent under one
	Certificate string `json:"certificate,omitempty"` // PEM, or DER in base64
}

// TrialResult is the answer to a trial; nothing of it was done.
type TrialResult struct {
	Partner     string            `json:"partner"`
	State       string            `json:"state"`
	Certificate *TrialCertificate `json:"certificate,omitempty"`
	Delivery    *TrialDelivery    `json:"delivery,omitempty"`
}

type TrialCertificate struct {
	Subject     string         `json:"subject"`
	Fingerprint string         `json:"sha256_fingerprint"`
	KeyPin      string         `json:"key_sha256"` // of its SubjectPublicKeyInfo, base64
	From        time.Time      `json:"valid_from"`
	Until       time.Time      `json:"valid_until"`
	Purposes    []TrialPurpose `json:"purposes"`
}

type TrialPurpose struct {
	Purpose string `json:"purpose"`
	Taken   bool   `json:"taken"`
	Label   string `json:"label,omitempty"` // of the partner's certificate that it is
	Reason  string `json:"reason,omitempty"`
	Detail  string `json:"detail,omitempty"`
}

type TrialDelivery struct {
	Status  int             `json:"status"` // of plain HTTP
	Verdict gateway.Verdict `json:"verdict,omitempty"`
	Outcome string          `json:"outcome"`
	Rules   []string        `json:"rules,omitempty"`   // rows of the outcome table
	Detail  string          `json:"detail,omitempty"`  // where it would be refused without a key
	Receipt json.RawMessage `json:"receipt,omitempty"` // what the partner would be told; its ids are made up
	AS2     *TriedAS2       `json:"as2,omitempty"`     // of a partner who has names there
}

// TriedAS2 is the result of an AS2 dry run.
type TriedAS2 struct {
	Steps       []string `json:"steps,omitempty"`       // descriptions of the steps and their results
	Disposition string   `json:"disposition,omitempty"` // of the MDN
	Signed      bool     `json:"mdn_signed"`
	Errors      []string `json:"errors,omitempty"` // of the MDN
	Sound       bool     `json:"sound"`            // the MDN is positive and its MIC matches
	Failure     string   `json:"failure,omitempty"`
}
