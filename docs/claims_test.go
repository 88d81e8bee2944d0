package docs_test

import (
	"regexp"
	"strings"
	"testing"
)

// edigw has no SBDH, SMP or Peppol PKI support, so a page that mentions Peppol must say that it is no access point.
func TestPeppolIsNotAdvertised(t *testing.T) {
	t.Parallel()
	disclaimer := regexp.MustCompile(`\bnot\s+(\w+\s+){0,3}Peppol\s+access\s+point`)
	for _, p := range pages(t) {
		if strings.Contains(strings.ToLower(p.source), "peppol") && !disclaimer.MatchString(p.source) {
			t.Errorf("%s mentions Peppol without saying that edigw is not an access point", p.path)
		}
	}
}
