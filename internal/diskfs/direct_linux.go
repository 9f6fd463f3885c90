package diskfs

import (
	"os"
	"syscall"
)

// OpenDirect exists only on Linux, where O_DSYNC is as durable as fdatasync.
func (privateFS) OpenDirect(name string) (DirectFile, error) {
	f, err := os.OpenFile(name, os.O_WRONLY|syscall.O_DIRECT|syscall.O_DSYNC, 0)
	if err != nil {
		return nil, err
	}
	return f, nil
}
