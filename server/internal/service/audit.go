package service

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/task"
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
func (g Guard) auditRead(who principal, what, name string) { g.auditReadOf(who, what, name, false) }

// auditReadOf also records an auditor's read of system streams, as its backups are recorded.
func (g Guard) auditReadOf(who principal, what, name string, system bool) {
	if g.s.options.Audit != nil && (who.Admin() || system && who.ReadsSystem()) {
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

// auditTask writes this node's batches until the replica is closed, and a last one then.
func (b *background) auditTask() task.Task {
	// Replica task: Writes the audit log. If it fails: Entries are buffered in memory.
	return task.Task{
		Name: "audit", Step: task.Every(auditEvery, b.flushAudit), Delay: auditEvery, Close: b.drainAudit,
		Warning: "cannot write to the audit stream",
	}
}

// flushAudit finishes its batch even if the replica is about to be closed.
func (b *background) flushAudit(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), auditEvery)
	defer cancel()
	return b.service.options.Audit.Flush(ctx, b.appendAudit)
}

func (b *background) drainAudit() {
	b.service.options.Audit.Drain()
	if err := b.flushAudit(context.Background()); err != nil {
		b.service.options.Logger.Warn("the last batch of the audit stream was not written", "error", err)
	}
}

func (b *background) appendAudit(ctx context.Context, drafts []firn.Draft) error {
	writes, err := command.EncodeWrites(ctx, []firn.Write{firn.To(firn.AuditStream, firn.Any, drafts...)})
	if err != nil {
		return err
	}
	return b.replica.Log.ProposeAudit(ctx, command.AppendItem(nil, &command.Append{Writes: writes}))
}
