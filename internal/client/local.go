package client

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// LocalAccess is what a running gateway leaves for the command line on its own
// machine, readable by its own user alone.
type LocalAccess struct {
	URL                string `json:"url"`
	Token              string `json:"token"`
	Ingress            string `json:"ingress"`                       // where partners send to
	Certificate        string `json:"certificate,omitempty"`         // file of the one that the operations listener shows, where it speaks TLS
	IngressCertificate string `json:"ingress_certificate,omitempty"` // that of the ingress
}

func LocalAccessFile(dataDir string) string { return filepath.Join(dataDir, "api.json") }

func ReadLocalAccess(dataDir string) (LocalAccess, error) {
	var at LocalAccess
	text, err := os.ReadFile(LocalAccessFile(dataDir))
	if err != nil {
		return at, err
	}
	if err := json.Unmarshal(text, &at); err != nil {
		return at, fmt.Errorf("%s: %w; start the gateway anew, it writes the file", LocalAccessFile(dataDir), err)
	}
	return at, nil
}

// isAbsent reports whether err from ReadLocalAccess means that this user has no local gateway.
func isAbsent(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)
}
