package held

import (
	"hash/crc32"
	"io"
	"math/rand/v2"
	"os"
	"sync"
)

// ThisReader identifies the running program by the size and checksum of its executable, so that any change to a parser or
// mapper changes it. A version number would not: development builds share theirs.
// If the executable cannot be read, the result identifies this process.
func ThisReader() int64 { return thisReader() }

var thisReader = sync.OnceValue(func() int64 {
	id, err := checksum("/proc/self/exe") // unlike the path, it stays the same file during an upgrade
	if err != nil {
		var path string
		if path, err = os.Executable(); err == nil {
			id, err = checksum(path)
		}
	}
	if err != nil {
		return rand.Int64()
	}
	return id
})

func checksum(path string) (int64, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }() // it was only read
	sum := crc32.NewIEEE()
	size, err := io.Copy(sum, f)
	return size<<32 | int64(sum.Sum32()), err
}
