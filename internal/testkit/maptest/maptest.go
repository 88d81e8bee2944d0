// Package maptest builds sample messages and maps them, for the tests of the model, the readers and the store. It
// imports no reader, so that the readers' own tests can use it.
package maptest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/roles"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/x12"
)

// Mapped is what a handler made of one message.
type Mapped struct {
	Doc  *model.Document
	Errs []*edi.Error
}

// PlainMapper maps by what messages say of themselves.
type PlainMapper func(*edi.Interchange, int, *edi.Body) (*model.Document, []*edi.Error)

func Plainly(m func(*edi.Interchange, int, *edi.Body, *mapping.Reading) (*model.Document, []*edi.Error)) PlainMapper {
	return By(roles.Automatic, m)
}

// By maps by a profile.
func By(profile string, m func(*edi.Interchange, int, *edi.Body, *mapping.Reading) (*model.Document, []*edi.Error)) PlainMapper {
	set, ok := roles.New(profile, roles.Settings{})
	if !ok {
		panic("there is no profile " + profile)
	}
	return func(ic *edi.Interchange, i int, b *edi.Body) (*model.Document, []*edi.Error) {
		return m(ic, i, b, &mapping.Reading{Roles: set})
	}
}

// Syntax is what reads text.
type Syntax struct {
	Split func(*edi.Payload, int64) (*edi.Interchange, error)
	Scan  func(*edi.Payload, *edi.Interchange, func(int, *edi.Body) error) error
}

func SyntaxOf(text []byte) Syntax {
	if x12.Leads(text) {
		return Syntax{x12.Reader{}.Split, x12.Reader{}.Scan}
	}
	return Syntax{edifact.Reader{}.Split, edifact.Reader{}.Scan}
}

// Codes gives the findings in short, as severity and code.
func Codes(errs []*edi.Error) []string {
	list := []string{}
	for _, e := range errs {
		list = append(list, e.Severity.String()+" "+e.Code)
	}
	return list
}

// Mapper maps one message, such as readers.Map.
type Mapper func(*edi.Interchange, int, *edi.Body, *mapping.Reading) (*model.Document, []*edi.Error)

// Read maps every message of EDIFACT or X12 text with the default settings. A syntax error fails the test.
func (m Mapper) Read(t testing.TB, text []byte) (*edi.Interchange, []Mapped) {
	t.Helper()
	return m.ReadBy(t, text, nil)
}

// ReadBy is Read with a partner's settings.
func (m Mapper) ReadBy(t testing.TB, text []byte, by *mapping.Reading) (*edi.Interchange, []Mapped) {
	t.Helper()
	p, syntax := edi.Bytes(text), SyntaxOf(text)
	ic, err := syntax.Split(p, 0)
	if err != nil {
		t.Fatalf("split: %v", err)
	}
	var all []Mapped
	err = syntax.Scan(p, ic, func(i int, b *edi.Body) error {
		if edi.Worst(ic.MessageErrors[i]) >= edi.SeverityError {
			return ic.MessageErrors[i][0]
		}
		d, errs := m(ic, i, b, by)
		all = append(all, Mapped{d, errs})
		return nil
	})
	if err != nil {
		t.Fatalf("scan: %v", err)
	}
	return ic, all
}

// Single maps the only message of text, which must not be rejected.
func (m Mapper) Single(t testing.TB, text []byte) (*model.Document, []*edi.Error) {
	t.Helper()
	_, all := m.Read(t, text)
	if len(all) != 1 {
		t.Fatalf("got %d messages, want 1", len(all))
	}
	if all[0].Doc == nil {
		t.Fatalf("rejected: %v", all[0].Errs)
	}
	return all[0].Doc, all[0].Errs
}

// SamplePath returns the path of a file or pattern in internal/store/documents/testdata, which the tests of many packages share.
func SamplePath(t testing.TB, name string) string {
	return filepath.Join(testkit.Root(t, "internal/store/documents/testdata"), name)
}

// Sample returns the content of the file at SamplePath.
func Sample(t testing.TB, name string) []byte {
	t.Helper()
	b, err := os.ReadFile(SamplePath(t, name))
	if err != nil {
		t.Fatal(err)
	}
	return b
}
