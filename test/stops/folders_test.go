//go:build integration

package stops_test

import (
	"os"
	"path/filepath"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/site"
)

// strayFolders returns the scenarios in which files are uploaded to a directory that belongs to no partner.
func strayFolders() []scenario {
	named := func(name, folder string) scenario {
		var root string
		return scenario{name: "folder/" + name,
			setUp: func(r *rig) {
				root = r.t.TempDir()
				must(r.t, os.Mkdir(filepath.Join(root, folder), 0o755))
				site.Start(r.t, r.program.Command("sources", "watch", root))
			},
			send: func(r *rig, n int) {
				testkit.WriteFile(r.t, filepath.Join(root, folder, number(n)+".edi"), []byte(invoice(n)))
			},
			repair: func(r *rig) { must(r.t, os.Rename(filepath.Join(root, folder), filepath.Join(root, "acme"))) },
		}
	}
	return []scenario{named("misspelt", "acem"), named("invalid-name", "Acme GmbH")}
}
