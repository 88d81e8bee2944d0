package cli

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/client"
	"github.com/edigw/edigw/internal/transport/source"
)

// secretFlags supply the values of the stored secrets that a source or subscription refers to.
type secretFlags struct {
	Secrets []string `name:"secret" sep:"none" placeholder:"NAME=FILE" help:"Read the value of the secret stored:NAME from a file, or from standard input if FILE is -. For a webhook header, NAME is header:HEADER. Repeatable."`
}

// secretValues maps the names of secrets to their values.
type secretValues map[string]string

// read returns the values. Each must belong to one of the uses, so that a misspelt name does not leave an old value in
// force.
func (f secretFlags) read(a *app, uses []outbox.SecretUse) (secretValues, error) {
	values := secretValues{}
	for _, secret := range f.Secrets {
		name, file, ok := strings.Cut(secret, "=")
		if !ok {
			return nil, usage.Errorf("--secret must have the form NAME=FILE, such as password=- for standard input")
		}
		if name = strings.ToLower(name); !outbox.IsStored(name) {
			name = outbox.StoredPrefix + name
		}
		if !slices.ContainsFunc(uses, func(u outbox.SecretUse) bool { return u.Name == name }) {
			return nil, usage.Errorf("--secret: the settings do not refer to the secret %q", name)
		}
		content, err := a.readAll(file)
		if err != nil {
			return nil, err
		}
		values[name] = strings.TrimRight(string(content), "\r\n")
	}
	return values, nil
}

// of returns the values that one source or subscription uses.
func (v secretValues) of(uses []outbox.SecretUse) secretValues {
	used := maps.Clone(v)
	maps.DeleteFunc(used, func(name, _ string) bool {
		return !slices.ContainsFunc(uses, func(u outbox.SecretUse) bool { return u.Name == name })
	})
	return used
}

// sourceRequests returns the bodies that apply or test the sources.
func (f secretFlags) sourceRequests(a *app, specs []source.Spec) (requests []api.SourceSpec, err error) {
	var uses []outbox.SecretUse
	for _, spec := range specs {
		uses = append(uses, spec.Secrets()...)
	}
	values, err := f.read(a, uses)
	for _, spec := range specs {
		requests = append(requests, api.SourceSpec{Spec: spec, SecretValues: values.of(spec.Secrets())})
	}
	return requests, err
}

// subscriptionRequests returns the bodies that apply or test the subscriptions.
func (f secretFlags) subscriptionRequests(a *app, specs []outbox.Spec) (requests []api.SubscriptionSpec, err error) {
	var uses []outbox.SecretUse
	for _, spec := range specs {
		uses = append(uses, spec.Secrets()...)
	}
	values, err := f.read(a, uses)
	for _, spec := range specs {
		requests = append(requests, api.SubscriptionSpec{Spec: spec, SecretValues: values.of(spec.Secrets())})
	}
	return requests, err
}

// testFlags are shared by the commands that test a source or subscription.
type testFlags struct {
	File string `short:"f" placeholder:"FILE" help:"Test the settings in this YAML file without saving them, or - for standard input."`
	secretFlags
	actionFlags
}

// testResult is the result of testing one connection.
type testResult struct {
	Name string `json:"name"`
	api.ConnectionTest
}

// test asks the gateway to test the settings in request.
func (f testFlags) test(a *app, collection, name string, request any) (result testResult, err error) {
	result.Name = name
	_, err = a.call(f.connection, http.MethodPost, api.Path(collection, name, "test"), nil, request, &result.ConnectionTest)
	return result, err
}

// report prints the results, and returns a finding if a test failed.
func (f testFlags) report(a *app, results []testResult) (err error) {
	if f.Output == "json" {
		err = a.json(api.Page[testResult]{Items: results})
	}
	for _, r := range results {
		switch {
		case f.Output == "json" || err != nil:
		case r.OK:
			err = a.printLine("%s: passed", r.Name)
		default:
			err = a.printLine("%s: failed: %s", r.Name, r.Failure)
		}
	}
	if err == nil && slices.ContainsFunc(results, func(r testResult) bool { return !r.OK }) {
		return findings()
	}
	return err
}

type subscriptionsTest struct {
	Name string `arg:"" optional:"" help:"Name of a saved subscription."`
	testFlags
}

func (c *subscriptionsTest) Run(a *app) (err error) {
	specs := make([]outbox.Spec, 1)
	switch {
	case (c.Name == "") == (c.File == ""):
		return usage.Errorf("give either the name of a subscription or --file")
	case c.File != "":
		specs, err = a.readSubscriptions(c.File)
	default:
		_, err = a.call(c.connection, http.MethodGet, api.Path("subscriptions", c.Name), nil, nil, &specs[0])
		specs[0].Name = c.Name
	}
	if err != nil {
		return err
	}
	requests, err := c.subscriptionRequests(a, specs)
	if err != nil {
		return err
	}
	results := make([]testResult, len(requests))
	for i, r := range requests {
		if results[i], err = c.test(a, "subscriptions", r.Name, r); err != nil {
			return err
		}
	}
	return c.report(a, results)
}

type sourcesTest struct {
	Name    string `arg:"" optional:"" help:"Name of a saved source."`
	Folder  string `placeholder:"DIR" help:"Test a local directory for \"sources watch\"."`
	Partner string `placeholder:"ID" help:"With --folder, the partner whose files the directory itself contains."`
	testFlags
}

func (c *sourcesTest) Run(a *app) (err error) {
	specs := make([]source.Spec, 1)
	switch given := slices.DeleteFunc([]string{c.Name, c.File, c.Folder}, func(s string) bool { return s == "" }); {
	case len(given) != 1:
		return usage.Errorf("give either the name of a source, --file or --folder")
	case c.Folder != "":
		return c.testFolder(a)
	case c.Partner != "":
		return usage.Errorf("--partner requires --folder")
	case c.File != "":
		specs, err = a.readSources(c.File)
	default:
		_, err = a.call(c.connection, http.MethodGet, sourcePath(c.Name), nil, nil, &specs[0])
		specs[0].Name = c.Name
	}
	if err != nil {
		return err
	}
	requests, err := c.sourceRequests(a, specs)
	if err != nil {
		return err
	}
	results := make([]testResult, len(requests))
	for i, r := range requests {
		if results[i], err = c.test(a, "sources", r.Name, r); err != nil {
			return err
		}
	}
	return c.report(a, results)
}

// testFolder tests each partner's directory in a drop folder.
func (c *sourcesTest) testFolder(a *app) error {
	entries, err := os.ReadDir(c.Folder)
	if err != nil {
		return c.report(a, []testResult{{c.Folder, api.ConnectionTest{Failure: err.Error()}}})
	}
	partnerOf := map[string]string{}
	for _, e := range entries {
		if e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
			partnerOf[filepath.Join(c.Folder, e.Name())] = e.Name()
		}
	}
	if c.Partner != "" {
		partnerOf = map[string]string{c.Folder: c.Partner}
	}
	if len(partnerOf) == 0 {
		const failure = "it has no subdirectories; create one for each partner ID, or add --partner"
		return c.report(a, []testResult{{c.Folder, api.ConnectionTest{Failure: failure}}})
	}
	var results []testResult
	for _, dir := range slices.Sorted(maps.Keys(partnerOf)) {
		var p api.PartnerItem
		_, err := a.call(c.connection, http.MethodGet, api.Path("partners", partnerOf[dir]), nil, nil, &p)
		problem, answered := errors.AsType[*client.Problem](err)
		switch {
		case answered && problem.Status == http.StatusNotFound:
			err = fmt.Errorf("there is no partner %q; see `edigw partners list`", partnerOf[dir])
		case err != nil:
			return err
		case p.State == "paused":
			err = fmt.Errorf("partner %s is paused", p.ID)
		default:
			err = checkWritable(dir)
		}
		result := testResult{dir, api.ConnectionTest{OK: err == nil}}
		if err != nil {
			result.Failure = err.Error()
		}
		results = append(results, result)
	}
	return c.report(a, results)
}

// checkWritable creates and removes a hidden file, which a running watcher ignores.
func checkWritable(dir string) error {
	f, err := os.CreateTemp(dir, ".edigw-test-")
	if err != nil {
		return fmt.Errorf("files cannot be moved to the archive: %w", err)
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}
