package server

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/wire"
)

// viewLagMax is how many positions a view may lag before the node's status warns.
const viewLagMax = 100_000

// Views returns the views of the node's store, for callers in this process.
func (n *Node) Views() firn.Views { return n.service.Store("") }

// viewOptions puts the rows of views into the data directory. SQLite cannot use a simulated disk,
// so a node on one builds them again at each start.
func (n *Node) viewOptions() service.ViewOptions {
	o := service.ViewOptions{MemoryBytes: n.config.MemoryBytes, WatchFiles: n.files.Answers, Off: n.config.NoViews}
	o.QueryTimeMax = cmp.Or(n.config.MaxQueryTime, MaxQueryTimeDefault)
	o.Disk = schema.Disk{Free: n.diskFree, Reserve: n.config.DiskReserve, Written: &n.written}
	if n.realDisk {
		o.Dir = filepath.Join(n.config.Dir, viewsDir)
	}
	return o
}

// viewBytes returns what views take of the data directory.
func (n *Node) viewBytes() uint64 {
	if !n.realDisk {
		return 0
	}
	return schema.FileBytes(filepath.Join(n.config.Dir, viewsDir))
}

// viewWarnings names no view and counts no rows, because callers without rights see warnings too.
func (n *Node) viewWarnings() (all []string) {
	var stuck, lagging uint64
	var failed, refolding bool
	for _, v := range n.service.ViewStatus() {
		if v.Trouble != "" {
			stuck++
		}
		lagging, failed = max(lagging, v.Lag), failed || v.Failed > 0
		refolding = refolding || v.Refolding
	}
	if stuck > 0 {
		all = append(all, fmt.Sprintf("views make no progress on this node (%d); firn view list says why", stuck))
	}
	if lagging > viewLagMax {
		all = append(all, fmt.Sprintf("a view lags by %d positions, and its queries wait for it; see firn view list", lagging))
	}
	if refolding {
		all = append(all, "a view is folding rows again, and its queries wait for it; see firn view list")
	}
	if failed {
		all = append(all, "views have failed rows; see firn view list, and firn view failures")
	}
	return all
}

func (n *Node) verifyViews(ctx context.Context) (faults []wire.Fault, err error) {
	found, err := n.service.VerifyViews(ctx)
	for _, text := range found {
		faults = append(faults, wire.Fault{Text: text})
	}
	return faults, err
}
