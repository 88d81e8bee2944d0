//go:build !linux

package testkit

import "syscall"

// killWithParent does nothing, because only Linux has Pdeathsig.
func killWithParent(*syscall.SysProcAttr) {}
