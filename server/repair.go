package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// A node whose data is damaged replaces it from the other members:
//
//   - If only events of some layers are damaged, it fetches these layers; see
//     mend.go.
//   - Otherwise it asks the leader for an image of the store. A store that can
//     be opened serves its intact data meanwhile. If it cannot be opened, its
//     files stay where they are, and an empty store in memory takes its place,
//     so that the node still votes and stores entries. (It does not while the
//     image arrives: Raft does nothing else then.) The image is verified and
//     replaces the damaged files, which are then removed (engine/internal/image/swap.go).
//     Until then the repair begins again at each start.
//   - A Raft log is replaced by a new one; see renew.go.
//
// A node that is the only member of its cluster reports the damage and serves
// the intact data.

// repairBackoff is the pause between two requests for an image. It grows while they are granted.
var repairBackoff = sleep.Backoff{Min: time.Second, Max: time.Minute}

// repair runs a task until r is repaired, or another replica has replaced it.
func (n *Node) repair(r *replica, damage error) {
	if err := n.dir.noteDamage(damage); err != nil {
		n.log.Warn("cannot mark the store as corrupt for the next start", "error", err)
	}
	p := &repairer{node: n, replica: r, damage: damage, inLayers: r.lost == nil}
	// Replica task: Replaces corrupt data with data from other nodes. If it fails: The node serves only intact data.
	n.tasks.Run(n.ctx, task.Replica, task.Task{Name: "repair", Step: p.step, Warning: "the corrupt data cannot be replaced yet"})
}

type repairer struct {
	node    *Node
	replica *replica
	damage  error

	inLayers bool // fetching single layers may be enough
	attempts int
	granted  bool // the leader has granted the last request for an image
}

func (p *repairer) step(ctx context.Context) (task.Next, error) {
	n, r := p.node, p.replica
	current, _ := n.current()
	replaced := current != nil && current != r
	if replaced || n.damageOf(r) == nil {
		return task.Done(), nil
	}
	p.attempts++
	if current == nil {
		return task.Skip(repairBackoff.Pause(p.attempts)), nil
	}
	r.raft.Damaged(p.damage)
	if p.inLayers {
		var err error
		if p.inLayers, err = n.mend(r); err == nil {
			return task.Done(), nil
		}
		n.log.Info("the repair needs a full copy", "error", err)
	}
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	err := n.askForImage(ctx, r)
	if err != nil && !p.inLayers {
		p.attempts = 1 // a refusal costs nothing, and an election is soon over
	}
	if err == nil && !p.granted {
		n.log.Info("the leader is sending a full copy to replace the corrupt data")
	}
	p.granted = err == nil
	return task.After(repairBackoff.Pause(p.attempts)), err
}

func (n *Node) askForImage(ctx context.Context, r *replica) error {
	if others := len(r.raft.Status().Nodes) - 1; others < 1 {
		return firn.Errorf(firn.ErrUnavailable, "this is the cluster's only node, so there is no copy to repair it from; find the corruption with firn verify, back up what is readable, and restore an earlier backup, or add nodes")
	}
	return r.raft.RequestImage(ctx)
}

// openRepaired opens the replica although a part of it is too damaged to be
// opened, or has failed while it was in use: why is the error. The part is
// replaced from the other members. If there cannot be any, it returns why.
func (n *Node) openRepaired(broken part, why error) (r *replica, err error) {
	err = why
	if broken == partLog && !n.isolated() {
		n.log.Error("the Raft log is corrupt; the node gives up its vote until it has a new one", "repair", "raft-log", "error", err)
		if renewing := n.renewLog(); renewing != nil {
			return nil, errors.Join(err, renewing)
		}
		r, broken, err = n.open(nil)
	}
	if broken == partStore {
		n.log.Error("the store is corrupt and cannot be opened; the node waits for a full copy from another node", "repair", "store", "error", err)
		r, _, err = n.open(err)
	}
	return r, err
}

// isolated reports whether the node is embedded, and so can have no other
// members.
func (n *Node) isolated() bool {
	_, is := n.env.Peers.(noNetwork)
	return is
}

// partFailed handles the failure of a replica's log or store. A damaged part is
// replaced: if the node stopped instead, it would find the same damage at each
// start, before an image could arrive.
func (n *Node) partFailed(r *replica, broken part, err error) {
	_ = n.dir.check() // the node fails either way
	if gone := n.dir.gone.Load(); gone != nil {
		err = gone
	}
	if !errors.Is(err, firn.ErrDamaged) || n.isolated() {
		n.fail(err)
		return
	}
	n.reopen(r, broken, err)
}

// replicaFailed handles the failure of a replica's Raft node. The cause may be
// its log.
func (n *Node) replicaFailed(r *replica, err error) {
	if _, ended := r.log.LastIndex(); errors.Is(ended, firn.ErrDamaged) {
		n.partFailed(r, partLog, ended)
		return
	}
	n.fail(err)
}

// resumeRepair starts the repair of damage that was known before this start,
// unless an image has just replaced the store.
func (n *Node) resumeRepair(r *replica, replaced bool) error {
	if r.lost != nil {
		n.damaged(r, r.lost)
		return nil
	}
	if replaced {
		return n.dir.forgetDamage()
	}
	if known, err := n.dir.knownDamage(); err != nil {
		return err
	} else if known != "" {
		n.damaged(r, firn.Errorf(firn.ErrDamaged, "%s", known))
	}
	return nil
}

// NoteDamage makes the next start of the node replace its store from the other
// members. By itself, a start does not find the damage that only [VerifyDir]
// finds. The node must be stopped.
func NoteDamage(dir, what string) error {
	d := &dataDir{fs: diskfs.Private, path: dir}
	lock, err := d.hold("to repair a running node, use --addr")
	if err != nil {
		return err
	}
	return errors.Join(d.noteDamage(errors.New(what)), lock.Close())
}

// noteDamage records damage to the store for the next start.
func (d *dataDir) noteDamage(what error) error {
	return d.replace(damageFile, append([]byte(what.Error()), '\n'))
}

// knownDamage returns what an earlier process recorded; "": nothing.
func (d *dataDir) knownDamage() (string, error) {
	f, err := d.fs.Open(d.sub(damageFile))
	if errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, 4<<10))
	return cmp.Or(strings.TrimSpace(string(text)), "an earlier process has found corruption"), err
}

func (d *dataDir) forgetDamage() error {
	if err := d.fs.Remove(d.sub(damageFile)); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return d.sync()
}
