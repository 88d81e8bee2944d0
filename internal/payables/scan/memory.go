package scan

import (
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
)

// GCPercent is the value of GOGC for a process that runs a scan. A scan keeps most of what it allocates, so a higher value
// would cost much memory and save little time.
const GCPercent = 200

// MemoryLimit returns the soft memory limit, in bytes, for a process that runs a scan: three quarters of the memory that is
// available to it. A limit below what the entries need would make the collector run continuously.
func MemoryLimit() int64 { return availableMemory(os.DirFS("/")) / 4 * 3 }

// availableMemory reads Linux's estimate, and the limits of the process's control groups and their parents.
func availableMemory(root fs.FS) int64 {
	read := func(name string) string {
		text, _ := fs.ReadFile(root, name) // a missing file sets no limit
		return string(text)
	}
	available := int64(4 << 30) // on other systems
	for line := range strings.Lines(read("proc/meminfo")) {
		if f := strings.Fields(line); len(f) == 3 && f[0] == "MemAvailable:" {
			if kibibytes, err := strconv.ParseInt(f[1], 10, 64); err == nil {
				available = kibibytes << 10
			}
		}
	}
	limitBy := func(mount, group string, files ...string) {
		for group = path.Clean("/" + group); ; group = path.Dir(group) {
			for _, file := range files {
				if limit, err := strconv.ParseInt(strings.TrimSpace(read(path.Join(mount, group, file))), 10, 64); err == nil {
					available = min(available, limit)
				}
			}
			if group == "/" {
				return
			}
		}
	}
	for line := range strings.Lines(read("proc/self/cgroup")) {
		switch f := strings.SplitN(strings.TrimSpace(line), ":", 3); {
		case len(f) != 3:
		case f[1] == "":
			limitBy("sys/fs/cgroup", f[2], "memory.max", "memory.high")
		case strings.Contains(f[1], "memory"): // version 1
			limitBy("sys/fs/cgroup/memory", f[2], "memory.limit_in_bytes")
		}
	}
	return available
}
