// Package api defines the request and response bodies of the REST API. The server (package apiserver), the console and
// the CLI share these types.
//
// A field tagged `json:"-"` is only for the console, which receives responses as Go values.
package api
