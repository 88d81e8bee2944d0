package mapping_test

import (
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
)

func TestDocumentsAtTheSizeLimitFit(t *testing.T) {
	t.Parallel()
	for _, size := range [][2]int{{model.MaxLines, 0}, {0, model.MaxPackages}, {model.MaxLines / 2, model.MaxPackages / 2}} {
		m := mapping.Begin(&edi.Interchange{}, 0, model.ClassDespatch, nil)
		if !m.Fits(size[0], size[1]) || m.Fits(size[0], size[1]+1) {
			t.Errorf("%d lines and %d packages are not the limit", size[0], size[1])
		}
	}
}
