package aged

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

const (
	wearClients = 64
	idleGroups  = 29
)

// wear is what a worn store has besides deleted streams and expired sessions.
type wear struct{ erasures, schedules, users int }

func (l *eventLog) wear() wear {
	return wear{erasures: min(150, l.customers()/50), schedules: len(l.events) / 100, users: min(2000, 1+len(l.events)/5000)}
}

// wearOut makes a young store the worn one.
func (n *node) wearOut(ctx context.Context) error {
	w := n.wear()
	for _, step := range []struct {
		count, clients int
		do             func(i int) error
	}{
		{w.erasures, 1, func(int) error { return n.eraseNext(ctx) }},
		{len(n.last), wearClients, func(i int) (err error) {
			if s := stream(i); s.removal() != nil {
				_, err = n.db.Change(ctx, s.name(), firn.Exists, s.removal())
			}
			return err
		}},
		{1, 1, func(int) error { return n.limitSessions(ctx, maxAge) }},
		{w.schedules, wearClients, func(i int) error {
			event := len(n.events) - 1 - i
			reminder := firn.Write{Stream: "reminder-" + uuid(saltRef, ^i), Drafts: []firn.Draft{n.draft(event)}}
			_, err := n.db.Append(ctx, firn.ScheduleIn(reminder.Stream, 2*stableFor+time.Duration(i)*time.Minute, reminder))
			return err
		}},
		{w.users, wearClients, func(i int) error { return n.createReader(ctx, fmt.Sprint("user", i)) }},
		{idleGroups, 1, func(i int) error {
			_, err := n.db.CreateGroup(ctx, firn.Group{Name: fmt.Sprint("idle", i), Category: "order", From: firn.EndPoint()})
			return err
		}},
	} {
		if err := bench.InParallel(ctx, step.count, step.clients, func(_ context.Context, i int) error { return step.do(i) }); err != nil {
			return err
		}
	}
	return waitUntilIdle(ctx, n)
}

func (n *node) limitSessions(ctx context.Context, age time.Duration) error {
	_, err := n.db.Change(ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: "session", MaxAge: age})
	n.limited = age > 0
	return err
}

// eraseNext erases the first customer who is not erased yet.
func (n *node) eraseNext(ctx context.Context) error {
	_, err := n.db.Erase(ctx, firn.EraseRequest{Subject: customerTag(firstErased + n.erased)})
	n.erased++
	return err
}
