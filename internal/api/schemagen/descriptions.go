package schemagen

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"strings"
)

// Comments returns the comments of the types and struct fields in the given directories, by names such as
// model.Line and model.Line.No.
func Comments(dirs ...string) (map[string]string, error) {
	comments := map[string]string{}
	for _, dir := range dirs {
		files, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(files) == 0 {
			return nil, cmp.Or(err, fmt.Errorf("no Go files in %s", dir))
		}
		for _, name := range files {
			f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments)
			if err != nil {
				return nil, err
			}
			for _, d := range f.Decls {
				if d, ok := d.(*ast.GenDecl); ok && d.Tok == token.TYPE {
					addComments(comments, f.Name.Name, d)
				}
			}
		}
	}
	return comments, nil
}

func addComments(comments map[string]string, pkg string, d *ast.GenDecl) {
	for _, spec := range d.Specs {
		t := spec.(*ast.TypeSpec)
		comments[pkg+"."+t.Name.Name] = oneLine(d.Doc)
		if s, ok := t.Type.(*ast.StructType); ok {
			for _, f := range s.Fields.List {
				for _, name := range f.Names {
					comments[pkg+"."+t.Name.Name+"."+name.Name] = cmp.Or(oneLine(f.Comment), oneLine(f.Doc))
				}
			}
		}
	}
}

func oneLine(c *ast.CommentGroup) string { return strings.Join(strings.Fields(c.Text()), " ") }

// Notes reads a file in which each line has a name, two spaces and a text. It skips empty lines and lines that start
// with #.
func Notes(file string) (map[string]string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	notes := map[string]string{}
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		name, note, ok := strings.Cut(line, "  ")
		if !ok || notes[name] != "" {
			return nil, fmt.Errorf("%s: %q has no text or repeats a name", file, line)
		}
		notes[name] = strings.TrimSpace(note)
	}
	return notes, nil
}
