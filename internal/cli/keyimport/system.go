package keyimport

import "strings"

// withoutSystemFiles omits the files that Windows adds to folders. Only their names distinguish them from a partner's office
// documents and text files, and the gateway does not see names.
func (s Store) withoutSystemFiles() Store {
	return func(visit func(File) error) error {
		return s(func(f File) error {
			name := f.Name[strings.LastIndexAny(f.Name, `/\`)+1:]
			if strings.EqualFold(name, "Thumbs.db") || strings.EqualFold(name, "desktop.ini") {
				return nil
			}
			return visit(f)
		})
	}
}
