package keys

import (
	"fmt"
	"strings"
)

// Add adds a master key, in the format that [ParseMaster] accepts, unless m already has it. The key becomes the
// current one if m has no keys, and a former one otherwise. Add must not be called once m is in use.
func (m *Master) Add(text string) error {
	k, err := parseMasterKey(strings.TrimSpace(text))
	if err != nil {
		return fmt.Errorf("the master key %w", err)
	}
	if !m.has(k.id[:]) {
		m.keys = append(m.keys, k)
	}
	return nil
}
