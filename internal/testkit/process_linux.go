package testkit

import "syscall"

// killWithParent makes the kernel kill the child when the parent ends.
func killWithParent(attr *syscall.SysProcAttr) { attr.Pdeathsig = syscall.SIGKILL }
