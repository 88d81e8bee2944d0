package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"

	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/internal/platform/usage"
)

// builtInTables parses the built-in structure tables once.
var builtInTables = sync.OnceValues(structure.BuiltIn)

// tables returns the built-in structure tables, extended by those in --tables.
func (a *app) tables() (*structure.Tables, error) {
	t, err := builtInTables()
	if err != nil || a.grammar.Tables == "" {
		return t, err
	}
	files := []string{a.grammar.Tables}
	st, err := os.Stat(a.grammar.Tables)
	if err != nil {
		return nil, fmt.Errorf("--tables: %w", err)
	}
	if st.IsDir() {
		// Glob sorts by name.
		if files, err = filepath.Glob(filepath.Join(filepath.Clean(a.grammar.Tables), "*.txt")); err != nil {
			return nil, fmt.Errorf("--tables: %w", err)
		}
		if len(files) == 0 {
			return nil, usage.Errorf("--tables: no *.txt files found in %s", a.grammar.Tables)
		}
	}
	for _, name := range files {
		f, err := os.Open(name)
		if err != nil {
			return nil, fmt.Errorf("--tables: %w", err)
		}
		t, err = t.With(name, f)
		if err := errors.Join(err, f.Close()); err != nil {
			return nil, fmt.Errorf("--tables: %w", err)
		}
	}
	return t, nil
}
