// Package release lets a test use an earlier release of edigw without building it.
//
// A test wraps everything that it asks of the release in steps, and then ends the session:
//
//	old := release.Open(t, testkit.FirstRelease)
//	receipt := release.Step(old, "send "+payload, func() string { return send(old.Binary(), url, payload) })
//	old.EndWithDatabase(url)
//	// The current build now upgrades the database at url.
//
// The previous release really runs. For an older one, each step returns its result from a fixture, and the end of the
// session loads the database that the release left behind. `make fixtures` runs the real binaries to write the fixtures.
package release

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// Session is one test's use of one release. It is not safe for concurrent use.
type Session struct {
	t         *testing.T
	commit    string
	mode      mode
	fixture   fixture
	inStep    bool
	variables map[string]string // by placeholder
}

type mode int

const (
	direct    mode = iota // steps just run: this is the previous release, or the session has ended
	recording             // steps run, and their results are stored
	replaying             // steps return the stored results
)

// Open starts a session with one of testkit.Releases. A test or subtest can have one session for each release.
//
// Under `make fixtures`, the test is skipped as soon as nothing is left to record.
func Open(t *testing.T, commit string) *Session {
	t.Helper()
	return open(t, commit, commit == testkit.PreviousRelease)
}

// OpenRecorded is like Open, but also replays the previous release. It suits steps that are slow or depend on the date.
func OpenRecorded(t *testing.T, commit string) *Session {
	t.Helper()
	return open(t, commit, false)
}

func open(t *testing.T, commit string, live bool) *Session {
	t.Helper()
	s := &Session{t: t, commit: commit, variables: map[string]string{}}
	switch {
	case live && testkit.RecordingFixtures():
		t.Skip("the previous release needs no fixture")
	case testkit.RecordingFixtures():
		s.mode = recording
		s.fixture.Results = map[string][]json.RawMessage{}
	case !live:
		s.mode = replaying
		if err := s.fixture.read(s.path()); err != nil {
			s.outdated(err.Error())
		}
	}
	if s.mode != direct {
		t.Cleanup(func() {
			if s.mode != direct && !t.Failed() && !t.Skipped() {
				t.Errorf("the session with release %.7s was not ended", commit)
			}
		})
	}
	return s
}

// Replaying reports whether steps return stored results instead of running.
func (s *Session) Replaying() bool { return s.mode == replaying }

// Binary returns the path of the release's binary. Call it within a step.
func (s *Session) Binary() string {
	s.t.Helper()
	return testkit.ReleaseBinary(s.t, s.commit)
}

// Step returns the result of run, which must survive encoding as JSON. The input identifies the step, and should
// include everything that affects it: a step whose input has changed fails the test. Steps with different inputs may be
// replayed in any order. A step within another one is not stored.
func Step[T any](s *Session, input string, run func() T) (result T) {
	s.t.Helper()
	if s.mode == direct || s.inStep {
		return run()
	}
	key := fmt.Sprintf("%.8x", sha256.Sum256([]byte(input)))
	stored := s.fixture.Results[key]
	if s.mode == replaying {
		if len(stored) == 0 {
			s.outdated(fmt.Sprintf("it lacks the step %.300q", input))
		}
		s.fixture.Results[key] = stored[1:]
		s.check(json.Unmarshal(stored[0], &result))
		return result
	}
	s.inStep = true
	result = run()
	s.inStep = false
	encoded, err := json.Marshal(result)
	s.check(err)
	s.fixture.Results[key] = append(stored, encoded)
	return result
}

// Do is a Step without a result.
func (s *Session) Do(input string, run func()) {
	s.t.Helper()
	Step(s, input, func() any { run(); return nil })
}

// Variable declares text in the database that differs between runs, such as the URL of a mock server. A loaded database
// has this run's value in its place. The value must need no escaping in SQL or JSON.
func (s *Session) Variable(name, value string) { s.variables["{{"+name+"}}"] = value }

// End ends a session that needs no database. Later steps just run.
func (s *Session) End() {
	s.t.Helper()
	ended := s.mode
	s.mode = direct
	switch {
	case ended == replaying:
		for _, unused := range s.fixture.Results {
			if len(unused) > 0 {
				s.outdated("it has steps that the test no longer takes")
			}
		}
	case ended == recording && s.t.Failed():
		s.t.FailNow()
	case ended == recording:
		s.check(s.fixture.write(s.path()))
		s.t.Skipf("wrote %s", s.path())
	}
}

// EndWithDatabase is like End, and ensures that the database at url is as the release left it. The release must have
// stopped. When replaying, the database must be empty, and its clock is set back to the time of the recording.
func (s *Session) EndWithDatabase(url string) {
	s.t.Helper()
	switch s.mode {
	case recording:
		s.dump(url)
	case replaying:
		s.load(url)
	}
	s.End()
}

func (s *Session) outdated(reason string) {
	s.t.Helper()
	s.t.Fatalf("the fixture %s is missing or outdated: %s\nRun `make fixtures`.", s.path(), reason)
}

func (s *Session) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("fixture %s: %v", s.path(), err)
	}
}
