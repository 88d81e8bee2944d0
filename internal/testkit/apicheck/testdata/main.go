package main

import "github.com/edigw/edigw/internal/testkit/apicheck"

// Package testkit adds this file to cmd/edigw in the binaries that it builds.
func init() { apicheck.WatchProgram() }
