package backend

import (
	"net/http"
	"sync/atomic"
)

// Observer is middleware that compares the API's responses with the OpenAPI document.
type Observer func(document []byte, next http.Handler) http.Handler

// TestObserver is set only by the test kit. It is global because tests also start servers through the command line.
var TestObserver atomic.Pointer[Observer]
