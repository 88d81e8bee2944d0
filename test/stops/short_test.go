//go:build integration && !long

package stops_test

const long = false
