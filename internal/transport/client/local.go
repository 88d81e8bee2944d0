package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// LocalAccess is the content of api.json, which a running gateway writes for the local command line. Only the
// gateway's user can read it.
type LocalAccess struct {
	URL                string `json:"url"`
	Token              string `json:"token"`
	Ingress            string `json:"ingress"`                       // URL of the partner-facing listener
	Certificate        string `json:"certificate,omitempty"`         // certificate file of the operations listener, if it uses TLS
	IngressCertificate string `json:"ingress_certificate,omitempty"` // the same for the ingress
}

// LocalAccessFile returns the path of api.json.
func LocalAccessFile(dataDir string) string { return filepath.Join(dataDir, "api.json") }

// ReadLocalAccess reads api.json from a data directory.
func ReadLocalAccess(dataDir string) (LocalAccess, error) {
	var at LocalAccess
	text, err := os.ReadFile(LocalAccessFile(dataDir))
	if err != nil {
		return at, err
	}
	if err := json.Unmarshal(text, &at); err != nil {
		return at, fmt.Errorf("%s: %w; restart the gateway to rewrite the file", LocalAccessFile(dataDir), err)
	}
	return at, nil
}

// isAbsent reports whether err from ReadLocalAccess means that this user has no local gateway.
func isAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)
}
