package reporting

import "sync"

const maxExamined = 20_000

// sourceSet remembers up to maxExamined sources. It is safe for concurrent use, because an abandoned examination may resume.
type sourceSet struct {
	mu      sync.Mutex
	sources map[source]bool
}

func (s *sourceSet) has(src source) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sources[src]
}

func (s *sourceSet) add(src source) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sources == nil || len(s.sources) >= maxExamined {
		s.sources = map[source]bool{}
	}
	s.sources[src] = true
}
