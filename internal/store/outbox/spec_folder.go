package outbox

import "slices"

// FolderSpec configures the export of documents as files.
type FolderSpec struct {
	Name string `json:"name" yaml:"name"` // subdirectory of the gateway's export directory; default: the subscription name
}

// DocumentTypes lists the types of the events that refer to a document.
var DocumentTypes = []string{DocumentCreated, DocumentSuperseded}

func (f *FolderSpec) complete(s *Spec, fault faultFunc) error {
	if f.Name == "" {
		f.Name = s.Name
	}
	if !plainName.MatchString(f.Name) {
		return fault("folder.name", "must be a name of up to 40 lower-case letters, digits, dots, hyphens and underscores, "+
			"not a path; the folder is created in the gateway's export directory")
	}
	for _, typ := range s.Wants() {
		if !slices.Contains(DocumentTypes, typ) && !slices.Contains(matchingTypes(PaymentPrefix+"*"), typ) {
			return fault("types", "a folder receives only documents and their payment statuses: use document.* and payment.*")
		}
	}
	return nil
}
