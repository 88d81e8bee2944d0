package testkit

import "syscall"

// killWithParent makes the kernel kill the child when the parent ends.
func killWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
