package diskfs

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

func birthTime(path string) int64 {
	var s unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME, &s) != nil || s.Mask&unix.STATX_BTIME == 0 {
		return 0
	}
	return time.Unix(s.Btime.Sec, int64(s.Btime.Nsec)).UnixNano()
}

// machineHash does not return the id itself, which machine-id(5) asks programs not to expose.
func machineHash() string {
	id, _ := os.ReadFile("/etc/machine-id") // most containers have none
	id = bytes.TrimSpace(id)
	if len(id) == 0 {
		return ""
	}
	sum := sha256.Sum256(append([]byte("firn "), id...))
	return hex.EncodeToString(sum[:8])
}
