package projection

import "errors"

type transientError struct{ error }

func (e transientError) Unwrap() error { return e.error }

// Transient marks a failure that passes by itself. Its document is set aside so that the others can go on, but the
// automatic retries never end.
func Transient(err error) error { return transientError{err} }

func isTransient(err error) bool {
	_, marked := errors.AsType[transientError](err)
	return marked
}
