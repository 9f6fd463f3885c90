package service

import (
	"errors"
	"net"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/audit"
)

// refusals limits the log lines about refused calls, so that clients cannot fill the
// disk, and one client cannot hide the others: in each logPause there is one line for
// each host and user, and at most refusalLinesMax in all.
type refusals struct {
	mu       sync.Mutex
	next     time.Time // when logged is cleared
	logged   map[refusedCaller]bool
	unlogged uint64 // refusals since the last one that was logged
}

type refusedCaller struct{ host, user string }

const (
	logPause        = 10 * time.Second
	refusalLinesMax = 20
)

// due reports whether a refusal is to be logged, and how many before it were not.
func (r *refusals) due(c refusedCaller, now time.Time) (due bool, unlogged uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !now.Before(r.next) {
		r.logged, r.next = map[refusedCaller]bool{}, now.Add(logPause)
	}
	if r.logged[c] || len(r.logged) >= refusalLinesMax {
		r.unlogged++
		return false, 0
	}
	r.logged[c] = true
	unlogged, r.unlogged = r.unlogged, 0
	return true, unlogged
}

// refused counts and logs an error that refuses a caller, and returns it. It
// ignores other errors, and the end of a provider's token, from which clients learn to renew it.
func (g Guard) refused(who principal, err error) error {
	e, ok := errors.AsType[*firn.Error](err)
	if !ok || e.Kind != firn.ErrUnauthenticated && e.Kind != firn.ErrForbidden {
		return err
	}
	o := &g.s.options
	if e.Kind == firn.ErrUnauthenticated && who.caller.ProviderTokenExpired(g.s.machineNow()) {
		return err
	}
	o.Refused(e.Kind)
	g.audit(who, audit.Refused, e.Message)
	_, remote := who.caller.Addresses()
	var c refusedCaller
	c.host, _, _ = net.SplitHostPort(remote)
	if who.Account != nil {
		c.user = who.Name
	}
	if due, unlogged := g.s.refusals.due(c, g.s.machineNow()); due {
		o.Logger.Warn("refused", "kind", e.Kind, "reason", e.Message, "unlogged_before", unlogged, "remote", remote, "user", c.user)
	}
	return err
}
