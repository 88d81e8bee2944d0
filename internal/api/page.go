package api

// The size of a page, in items.
const (
	DefaultLimit = 50
	MaxLimit     = 500
)

// Page is a list and where it goes on.
type Page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty"` // cursor of the following page; absent on the last
}
