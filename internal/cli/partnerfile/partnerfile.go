// Package partnerfile reads partner configuration from local YAML files, and detects when applying it would revert
// other users' changes.
package partnerfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/format/guide"
	"github.com/edigw/edigw/internal/platform/textfile"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/partners"
)

var guideFile = regexp.MustCompile(`(?m)^kind: +["']?Guide\b`)

// Read reads files, directories (*.yaml and *.yml) and standard input, and reports all errors together.
func Read(names []string, stdin io.Reader, getenv func(string) (string, bool)) ([]partners.Spec, error) {
	files, err := yamlFiles(names)
	if err != nil {
		return nil, err
	}
	reader := partners.Reader{Getenv: getenv, ReadFile: os.ReadFile}
	var specs []partners.Spec
	var faults partners.Faults
	for _, name := range files {
		var text []byte
		if name == "-" {
			text, err = io.ReadAll(stdin)
		} else {
			text, err = os.ReadFile(name)
		}
		if err != nil {
			return nil, err
		}
		decoded, _ := textfile.Decode(text) // reader.Read reports the error
		if guideFile.Match(decoded) && name != "-" && !slices.Contains(names, name) {
			continue // found in a directory; a partner refers to it
		}
		read, err := reader.Read(name, text)
		if wrong := (partners.Faults)(nil); errors.As(err, &wrong) {
			faults = append(faults, wrong...)
		} else if err != nil {
			return nil, err
		}
		for _, s := range read {
			faults = append(faults, s.GuideFaults(guide.Faults)...)
		}
		specs = append(specs, read...)
	}
	if len(faults) > 0 {
		return nil, fmt.Errorf("nothing was changed:\n%w", faults)
	}
	return specs, nil
}

func yamlFiles(names []string) ([]string, error) {
	var files []string
	for _, name := range names {
		st, err := os.Stat(name)
		if name == "-" || err == nil && !st.IsDir() {
			files = append(files, name)
			continue
		}
		if err != nil {
			return nil, err
		}
		// WalkDir does not follow symbolic links, and the directory itself may be one.
		folder, err := filepath.EvalSymlinks(name)
		if err != nil {
			return nil, err
		}
		err = filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
			// Kubernetes mounts a ConfigMap as links into a hidden directory, where each file would be found again.
			if err == nil && d.IsDir() && path != folder && strings.HasPrefix(d.Name(), ".") {
				return fs.SkipDir
			}
			if ext := filepath.Ext(path); err == nil && !d.IsDir() && (ext == ".yaml" || ext == ".yml") {
				files = append(files, path)
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// LocateFaults maps errors in the combined YAML that was sent back to the original files.
func LocateFaults(p *client.Problem, specs []partners.Spec) error {
	var starts []int // first line of each spec in the combined text
	line := 1
	for _, s := range specs {
		text, err := partners.Write([]partners.Spec{s})
		if err != nil {
			return p
		}
		starts = append(starts, line)
		line += bytes.Count(text, []byte("\n")) + 1 // plus the document separator
	}
	var faults partners.Faults
	for _, f := range p.Errors {
		out := partners.Fault{Key: f.Key, Text: f.Detail}
		if i, exact := slices.BinarySearch(starts, f.Line); f.Line > 0 {
			if !exact {
				i--
			}
			out.File, out.Line, out.Column = specs[max(i, 0)].File, specs[max(i, 0)].Line, 1
		}
		faults = append(faults, out)
	}
	return fmt.Errorf("nothing was changed:\n%w", faults)
}
