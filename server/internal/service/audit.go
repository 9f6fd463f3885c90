package service

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/internal/audit"
)

// auditEvery is the pause between two batches of the audit stream, and how long a
// batch may take.
const auditEvery = time.Second

// audit records what a caller did, if this node keeps an audit.
func (g Guard) audit(who principal, typ, detail string) {
	o := &g.s.options
	if o.Audit == nil {
		return
	}
	local, remote := who.caller.Addresses()
	e := audit.Entry{Type: typ, Address: remote, Door: cmp.Or(who.caller.Door(), o.Connections.Door(local, remote)), Detail: detail}
	if who.Account != nil {
		e.User = who.Name
	}
	o.Audit.Record(e, o.Now())
}

// auditRead records that an admin reads something, such as the "stream" of a name.
func (g Guard) auditRead(who principal, what, name string) {
	if g.s.options.Audit != nil && who.Admin() {
		g.audit(who, audit.Read, what+" "+name)
	}
}

// auditAction records an operator's action, and returns its error. One that failed is
// recorded too, since it may have been done in part.
func (g Guard) auditAction(who principal, action string, err error) error {
	if failed := asError(err); failed == nil {
		g.audit(who, audit.Operated, action)
	} else if failed.Kind != firn.ErrNotLeader { // the leader records it
		g.audit(who, audit.Operated, fmt.Sprintf("%s (error: %s)", action, failed.Kind.String()))
	}
	return err
}

// target describes what a query selects, for auditRead.
func target(q *firn.Query) (what, name string) {
	switch {
	case q.Stream != "":
		return "stream", q.Stream
	case q.Category != "":
		return "category", q.Category
	case q.Correlation != "":
		return "correlation", q.Correlation
	case q.Causation != "":
		return "causation", q.Causation
	case !q.ID.IsZero():
		return "event", q.ID.String()
	case len(q.StreamPrefixes) > 0:
		return "prefixes", fmt.Sprint(q.StreamPrefixes)
	}
	return "all", "streams"
}

// writeAudit writes this node's batches until the replica is closed, and a last one then.
func (l *lead) writeAudit(ctx context.Context) {
	o := &l.service.options
	for open, failing := o.Audit != nil, false; open; {
		if open = sleep.For(ctx, auditEvery) == nil; !open {
			o.Audit.Drain()
		}
		flushing, cancel := context.WithTimeout(context.Background(), auditEvery)
		err := o.Audit.Flush(flushing, l.appendAudit)
		cancel()
		if err != nil && !failing {
			o.Logger.Warn("the audit stream cannot be written for now", "error", err)
		}
		failing = err != nil
	}
}

func (l *lead) appendAudit(ctx context.Context, drafts []firn.Draft) error {
	if l.replica.Engine.ClusterVersion() < command.Version3 {
		return errNotUpgraded("the audit stream")
	}
	writes, err := command.EncodeWrites(ctx, []firn.Write{firn.To(firn.AuditStream, firn.Any, drafts...)})
	if err != nil {
		return err
	}
	return l.replica.Log.ProposeAudit(ctx, command.AppendItem(nil, &command.Append{Writes: writes}))
}
