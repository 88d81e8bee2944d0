package filekind

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit/patterntest"
)

func TestFileStartsMatchLikeAPlainExpression(t *testing.T) {
	patterntest.Agree(t, `(?m)%PDF-\d|-----BEGIN (PGP MESSAGE|PKCS|CMS)|^begin [0-7]{3} \S|(PD94bW|JVBERi0|77u/P)[A-Za-z0-9+/]{20}`,
		fileStart.Match)
}
