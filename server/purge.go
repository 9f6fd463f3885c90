package server

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/wire"
)

// A purge makes sure that no file of any member holds what was scavenged or erased.
// The leader asks every member again and again until it is done there. A member
// that is down, or runs a release that cannot do it, has not purged, and is named.
// A member stores nothing about a purge: the next one does all of it again.

const (
	purgePause    = 100 * time.Millisecond // between two rounds of questions; it doubles
	purgePauseMax = time.Second
	purgeAnswer   = 5 * time.Second // how long a member may take to say how far it is
	purgeSilence  = 3               // rounds after which a member that does not answer, or has failed, is given up

	purgeFailureLasts = 30 * time.Second // afterwards the same question starts the work again
)

func (h host) Purge(ctx context.Context, through firn.Position, progress func(done, total uint64)) ([]wire.PurgedMember, error) {
	log, err := h.Raft()
	if err != nil {
		return nil, err
	}
	return askPurges(ctx, log, through, progress)
}

// askPurges asks all members until each has purged or is given up.
func askPurges(ctx context.Context, log *replication.Node, through firn.Position, progress func(done, total uint64)) ([]wire.PurgedMember, error) {
	confirmed, silent, refused := false, 0, 0
	backoff := sleep.Backoff{Min: purgePause, Max: purgePauseMax}
	for round := 1; ; round++ {
		members, working, later := askPurge(ctx, log, through)
		left := slices.ContainsFunc(members, func(m wire.PurgedMember) bool { return m.Left != "" })
		switch {
		case working > 0:
			confirmed, silent = false, 0
		case left:
			silent++
		case confirmed: // one may have got a copy of another's data after its first answer
			return members, nil
		default:
			confirmed = true
		}
		if silent >= purgeSilence {
			return members, nil
		}
		progress(uint64(len(members)-working), uint64(len(members)))
		if !later {
			refused = 0
		} else if err := log.Advance(ctx); err == nil {
			refused = 0
		} else if refused++; refused >= purgeSilence || errors.Is(err, firn.ErrNotLeader) {
			return nil, err
		}
		if err := sleep.For(ctx, backoff.Pause(round)); err != nil {
			return nil, err
		}
	}
}

// askPurge asks each member once. working is the number of those that have answered
// and are not done; later says that one of them needs a later command.
func askPurge(ctx context.Context, log *replication.Node, through firn.Position) (members []wire.PurgedMember, working int, later bool) {
	ctx, cancel := context.WithTimeout(ctx, purgeAnswer)
	defer cancel()
	nodes := log.Status().Nodes
	members = make([]wire.PurgedMember, len(nodes))
	answers := make([]replication.Purging, len(nodes))
	var asking sync.WaitGroup
	for i := range nodes {
		asking.Go(func() {
			var err error
			answers[i], err = log.AskPurge(ctx, nodes[i].ID, through)
			members[i] = wire.PurgedMember{ID: nodes[i].ID, Left: cmp.Or(answers[i].Left, unasked(err))}
		})
	}
	asking.Wait()
	for i := range answers {
		if answers[i].Left != "" && !answers[i].Failed {
			working++
		}
		later = later || answers[i].Later
	}
	return members, working, later
}

// unasked says in words why a member could not be asked, "" if it could.
func unasked(err error) string {
	if err == nil {
		return ""
	}
	return "it does not respond: " + err.Error()
}

// purging is how far this replica has come with the newest purge that it was asked
// for.
type purging struct {
	mu      sync.Mutex
	through firn.Position
	now     replication.Purging
	changed time.Time // when now was set
	cancel  context.CancelFunc
}

func (p *purging) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cancel != nil {
		p.cancel()
	}
}

// purge starts to remove from this node's files what was scavenged or erased at or
// before a position, or continues, and returns how far it has come. A purge up to a later
// position includes the earlier ones, so two at the same time do not interrupt each
// other again and again.
func (n *Node) purge(r *replica, through firn.Position) replication.Purging {
	if coming, err := engine.ImageComing(n.dir.fs, n.dir.sub(engineDir)); coming || err != nil {
		return replication.Purging{Left: "it is receiving a copy of another member's data"}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closing || n.replica != r || r.reopening.Load() || r.lost != nil {
		return replication.Purging{Left: "it is starting, stopping or being set up from a copy"}
	}
	p := &r.purging
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cancel != nil {
		if expired := p.now.Failed && time.Since(p.changed) > purgeFailureLasts; through <= p.through && !expired {
			return p.now
		}
		p.cancel()
		through = max(through, p.through)
	}
	ctx, cancel := context.WithCancel(n.ctx)
	p.through, p.cancel, p.now = through, cancel, replication.Purging{Left: "it has just begun"}
	n.running.Go(func() {
		defer cancel()
		say := func(now replication.Purging) {
			p.mu.Lock()
			defer p.mu.Unlock()
			if p.through == through {
				p.now, p.changed = now, time.Now()
			}
		}
		err := n.purgeFiles(ctx, r, through, say)
		if err == nil {
			say(replication.Purging{})
			n.log.Info("purged the scavenged data from this node's files", "through", through)
			return
		}
		say(replication.Purging{Left: "it has failed: " + err.Error(), Failed: true})
		if ctx.Err() == nil {
			n.log.Warn("the purge failed; scavenged data is still in this node's files", "error", err)
		}
	})
	return p.now
}

// purgeFiles does the work of purge, one kind of file after the other.
func (n *Node) purgeFiles(ctx context.Context, r *replica, through firn.Position, say func(replication.Purging)) error {
	say(replication.Purging{Left: "it is removing the events"})
	if err := until(ctx, func() bool {
		head, _ := r.engine.Head()
		_, swept := r.engine.Scavenged()
		return swept && head >= through
	}); err != nil {
		return err
	}
	say(replication.Purging{Left: "the leader is rewriting archived layers in the bucket"})
	if err := r.awaitArchive(ctx); err != nil {
		return err
	}
	say(replication.Purging{Left: "it is rewriting the files of its store"})
	if err := r.engine.Purge(ctx); err != nil {
		return err
	}
	say(replication.Purging{Left: "it is rewriting the rows of its views"})
	if err := n.service.PurgeViews(ctx, through); err != nil {
		return err
	}
	say(replication.Purging{Left: "it is rewriting its index of unique values"})
	if err := n.service.PurgeUnique(ctx); err != nil {
		return err
	}
	say(replication.Purging{Left: "a backup or a new node is still reading a copy of its store"})
	if err := n.awaitCopies(ctx, r); err != nil {
		return err
	}
	say(replication.Purging{Left: "it is removing old entries from its Raft log, which other members may still need", Later: true})
	return r.raft.PurgeLog(ctx)
}

// awaitCopies waits until the copies of the store that exist now are removed. The scrub
// is asked to give up its copy, since reading it takes long; so is the backup to the bucket.
func (n *Node) awaitCopies(ctx context.Context, r *replica) error {
	old, err := n.dir.fs.List(n.dir.sub(outboxDir))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	old = slices.DeleteFunc(old, dirkind.IsIncidental)
	if yield := n.yieldScrub.Load(); yield != nil {
		(*yield)()
	}
	if r.backer != nil {
		r.backer.Hurry()
	}
	return until(ctx, func() bool {
		old = slices.DeleteFunc(old, func(name string) bool {
			gone, _ := diskfs.Gone(n.dir.fs, n.dir.fs.PathJoin(n.dir.sub(outboxDir), name), nil) // false if it cannot tell
			return gone
		})
		return len(old) == 0
	})
}

// until waits until done returns true.
func until(ctx context.Context, done func() bool) error {
	for !done() {
		if err := sleep.For(ctx, purgePause); err != nil {
			return err
		}
	}
	return nil
}
