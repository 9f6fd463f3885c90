package server

import (
	"github.com/firndb/firn"
)

// Subdirectories of outbox/, which is emptied at each start.
const (
	mendFile  = "mend"  // a layer that is being received
	mendCheck = "check" // a copy of the store that is being checked
)

// mend replaces the damaged layers of a replica's store with those of other
// members. After an error the whole store must be replaced; again says whether
// mend may still be tried once more.
func (n *Node) mend(r *replica) (again bool, err error) {
	if err := n.dir.fs.MkdirAll(n.dir.sub(outboxDir), 0o755); err != nil {
		return false, err
	}
	layers, err := r.engine.DamagedLayers(n.ctx)
	if err != nil {
		return false, err
	}
	for _, layer := range layers {
		if err := n.mendLayer(r, layer); err != nil {
			return true, err
		}
		n.log.Info("the events of a corrupt layer were replaced by those of another member", "layer", layer)
	}
	if len(layers) == 0 {
		// The damage is of another kind, or a reader has hit a table that was
		// replaced after it began.
		report, err := r.engine.Scrub(n.ctx, n.dir.fs.PathJoin(n.dir.sub(outboxDir), mendCheck), nil)
		if err == nil && len(report.Faults) > 0 {
			err = errFaults(report.Faults)
		}
		if err != nil {
			return false, err
		}
	}
	return true, n.whole(r)
}

// mendLayer asks one member after the other for a layer.
func (n *Node) mendLayer(r *replica, layer uint32) error {
	path := n.dir.fs.PathJoin(n.dir.sub(outboxDir), mendFile)
	var err error = firn.Errorf(firn.ErrUnavailable, "no other member is up that could send layer %d", layer)
	for _, member := range r.raft.Status().Nodes {
		if member.ID == n.config.ID || !member.Up {
			continue
		}
		err = r.engine.Mend(n.ctx, layer, path, func(question []byte) ([]byte, error) {
			return r.raft.AskLayer(n.ctx, member.ID, question)
		})
		if err == nil {
			return nil
		}
		n.log.Warn("a corrupt layer could not be replaced", "layer", layer, "from", member.ID, "error", err)
	}
	return err
}
