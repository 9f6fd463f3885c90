//go:build !linux

package aged

import (
	"os"

	"github.com/firndb/firn"
)

func evictFromPageCache(*os.File) error {
	return firn.Errorf(firn.ErrUnsupported, "files can be evicted from the page cache only on Linux")
}
