package readers_test

import (
	"testing"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/format/readers"
)

func TestEveryMappedTypeHasExactlyOneReader(t *testing.T) {
	count := map[string]int{}
	for _, format := range readers.Formats {
		for name := range format {
			if count[name]++; msgtype.ClassOfType(name) == nil {
				t.Errorf("%s has a reader, but no class in msgtype.Types", name)
			}
		}
	}
	for _, typ := range msgtype.Types {
		if typ.Class != "" && count[typ.Name] != 1 {
			t.Errorf("%s has %d readers, want 1", typ.Name, count[typ.Name])
		}
	}
}
