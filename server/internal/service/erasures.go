package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/erasure"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/views/definition"
)

// PurgeWithinDefault is the time within which nodes clean their files after an erasure.
const PurgeWithinDefault = 24 * time.Hour

// How often a leader looks for erasures to finish and to purge, and how long it waits after a
// node that is up has not confirmed.
const (
	erasurePoll  = time.Second
	erasureRetry = time.Minute
)

func (s *Service) newEraser(r *Replica) *erasure.Eraser {
	x := erasure.New(r.Engine, func(ctx context.Context, item command.Item) error {
		_, err := s.proposeTo(ctx, r, item)
		if step, ok := item.(*command.Erase); ok {
			r.checker.ForgetErased(step)
		}
		return err
	}, s.options.Now)
	if trusted := s.options.Access.Issuers; trusted != nil {
		x.AllowsEmail = trusted.AllowsEmail
	}
	x.Tenancy = func() erasure.Tenancy { return tenancyOf(r.Engine) }
	return x
}

// tenancyOf leaves out the definitions that cannot be read, which have no effect.
func tenancyOf(e *engine.Engine) erasure.Tenancy {
	t := erasure.NewTenancy()
	views, _ := e.Definitions(command.ClassView)
	for i := range views {
		body := bodyOf(&views[i])
		if d, err := definition.Parse([]byte(body.Source), body.Numbers == ""); err == nil && d.Tenants != nil {
			for _, head := range d.Tenants.Heads {
				t.AddPattern(head, d.Tenants.End)
			}
		}
	}
	roles, _ := e.Definitions(command.ClassRole)
	for _, d := range roles {
		if rules, err := firn.ParseRules(d.Body); err == nil {
			t.AddRules(rules.Allow)
		}
	}
	users, _ := e.Definitions(command.ClassUser)
	for _, d := range users {
		if u, err := security.ParseUser(d.Name, d.Body); err == nil {
			for _, prefix := range u.Streams {
				u.Rules.Allow = append(u.Rules.Allow, firn.Rule{Prefix: prefix})
			}
			t.AddRules(u.Rules.Allow)
		}
	}
	return t
}

// members returns the ids of the cluster's nodes, and of those that are up.
func (b *background) members() (all, up []string) {
	for _, n := range b.replica.Log.Status().Nodes {
		if all = append(all, n.ID); n.Up {
			up = append(up, n.ID)
		}
	}
	return all, up
}

// eraserAt returns the replica's tasks once a consistency is reached, at any cluster version.
func (s *Service) eraserAt(ctx context.Context, c firn.Consistency) (*background, error) {
	r, err := s.caughtUp(ctx, c)
	if err != nil {
		return nil, err
	}
	b := s.background.Load()
	if b == nil || b.replica != r {
		return nil, firn.Errorf(firn.ErrUnavailable, "this node is starting or stopping; try another node")
	}
	return b, nil
}

// Erase is [firn.Eraser.Erase], for an actor. During a purge it calls progress with numbers of nodes.
func (s *Service) Erase(ctx context.Context, actor string, r firn.EraseRequest, progress func(done, total uint64)) (firn.Erasure, error) {
	if err := r.Check(); err != nil {
		return firn.Erasure{}, err
	}
	b, err := s.eraserAt(ctx, firn.Consistency{})
	if err != nil {
		return firn.Erasure{}, err
	}
	if err := b.replica.checkVersion(); err != nil {
		return firn.Erasure{}, err
	}
	groups, err := b.erasureGroups()
	if err != nil {
		return firn.Erasure{}, err
	}
	if r.DryRun {
		return b.planErasure(ctx, r, groups)
	}
	if _, _, err := b.replica.Log.Leadership(); err != nil {
		return firn.Erasure{}, err
	}
	if r.ID.IsZero() {
		r.ID = firn.NewID()
	}
	id, repeated, err := b.eraser.Erase(ctx, actor, r, groups...)
	if err == nil {
		s.options.Node.UploadErasures(ctx)
		b.groups.outlastBuffers(ctx)
	}
	if err == nil && r.Purge {
		if err = b.eraser.BeginPurge(ctx); err == nil {
			err = b.confirmPurge(ctx, progress, func(_, _ string) {})
		}
	}
	if err != nil {
		return firn.Erasure{}, err
	}
	members, _ := b.members()
	e, err := b.eraser.Find(ctx, id, members)
	if err != nil {
		return firn.Erasure{}, err
	}
	e.Repeated = repeated
	s.options.Node.NameOtherHistories(&e)
	return e, e.Err()
}

func (b *background) erasureGroups() ([]erasure.Group, error) {
	store := b.replica.Engine
	definitions, _ := store.Definitions(command.ClassGroup)
	groups := make([]erasure.Group, len(definitions))
	for i := range definitions {
		g, err := b.service.shapes.of(store).storedSelection(&definitions[i])
		if err != nil {
			return nil, err
		}
		groups[i] = erasure.Group{Group: g, WithDeleted: b.service.groupWithDeleted(&g)}
	}
	return groups, nil
}

// planErasure makes a dry run.
func (b *background) planErasure(ctx context.Context, r firn.EraseRequest, groups []erasure.Group) (firn.Erasure, error) {
	e, err := b.eraser.Plan(ctx, r, groups...)
	if err != nil {
		return e, err
	}
	e.GroupsChecked = true
	return e, e.Err()
}

// Erasures is [firn.Eraser.Erasures].
func (s *Service) Erasures(ctx context.Context, c firn.Consistency) iter.Seq2[firn.Erasure, error] {
	return func(yield func(firn.Erasure, error) bool) {
		var all []firn.Erasure
		b, err := s.eraserAt(ctx, c)
		if err == nil {
			members, _ := b.members()
			all, err = b.eraser.All(ctx, members)
		}
		if err != nil {
			yield(firn.Erasure{}, err)
			return
		}
		for _, e := range all {
			s.options.Node.NameOtherHistories(&e)
			if !yield(e, nil) {
				return
			}
		}
	}
}

// confirmPurge asks the nodes to clean their files, and calls failed for each that has not.
func (b *background) confirmPurge(ctx context.Context, progress func(done, total uint64), failed func(node, reason string)) error {
	members, _ := b.members()
	node := b.service.options.Node
	return b.eraser.Confirm(ctx, members, func(ctx context.Context, purge firn.Position, first bool) (purged erasure.Purged, err error) {
		answers, err := node.Purge(ctx, purge, progress)
		for _, m := range answers {
			if m.Left == "" {
				purged.Nodes = append(purged.Nodes, m.ID)
			} else {
				b.service.options.Logger.Warn("a node has not purged erased data from its files; retrying", "member", m.ID, "reason", m.Left)
				failed(m.ID, m.Left)
			}
		}
		if !slices.Contains(purged.Nodes, node.Identity().Node) { // it could still send the values to another one
			return erasure.Purged{}, err
		}
		if !first {
			return purged, nil
		}
		bucket, url, err := node.PurgeBucket(ctx, false, func() {})
		if bucket != nil {
			purged.Bucket, purged.BackupsUntil, purged.OtherHistories = url, bucket.Until, bucket.Others
		}
		return purged, err
	})
}

// revokeWait is how long an image waits for the record that its receiver is not clean. The record
// may need the receiver for a majority. Then it is in the log, and follows the image.
const revokeWait = 2 * time.Second

// SendingImage is called before a member gets a copy of this node's files. If these may still hold
// erased values, the member must confirm again that its own do not.
func (s *Service) SendingImage(to string) {
	b := s.background.Load()
	if b == nil {
		return
	}
	ctx, done := context.WithCancel(context.Background())
	go func() {
		defer done()
		if err := b.eraser.Revoke(ctx, to, s.options.Node.Identity().Node); err != nil {
			s.options.Logger.Warn("could not record that a node is receiving files that may contain erased data; it will purge them when this node does", "member", to, "reason", err)
		}
	}()
	go func() {
		select {
		case <-b.stopped:
			done()
		case <-ctx.Done():
		}
	}()
	_ = sleep.For(ctx, revokeWait)
}

// erasuresTask is the leader's task that finishes interrupted erasures, and has files cleaned in time.
func (b *background) erasuresTask() task.Task {
	f := &erasureFinisher{background: b}
	// Term task: Completes [erasures](../guides/erasing-data.md), and has the nodes purge their files.
	// If it fails: Erased values remain in files.
	return task.Task{Name: "erasures", Step: f.step, Delay: erasurePoll, Warning: "an erasure is delayed"}
}

type erasureFinisher struct {
	*background
	asked    []string // the nodes that were up and have not confirmed
	askAgain time.Time
}

func (f *erasureFinisher) step(ctx context.Context) (task.Next, error) {
	if time.Now().After(f.askAgain) {
		f.asked, f.askAgain = nil, time.Now().Add(erasureRetry)
	}
	o, next := &f.service.options, task.After(erasurePoll)
	purgeAfter := cmp.Or(o.PurgeWithin, PurgeWithinDefault) / 2 // the other half is for the work
	if err := f.eraser.RecordResent(ctx); err != nil {
		return next, err
	}
	_, up := f.members()
	work, err := f.eraser.Work(ctx, up)
	switch {
	case err != nil:
		return next, err
	case work.Unfinished:
		return next, f.eraser.Finish(ctx)
	case !work.Unpurged.IsZero() && o.Now().Sub(work.Unpurged).Abs() >= purgeAfter:
		f.asked = nil
		return next, f.eraser.BeginPurge(ctx)
	case slices.ContainsFunc(work.Unconfirmed, func(id string) bool { return !slices.Contains(f.asked, id) }):
		f.asked = work.Unconfirmed
		return next, f.ask(ctx)
	case len(work.Unconfirmed) > 0:
		return task.Skip(erasurePoll), nil
	}
	return next, nil
}

// ask fails unless the nodes that are up have purged. The status shows the others as down.
func (f *erasureFinisher) ask(ctx context.Context) error {
	var failures []error
	err := f.confirmPurge(ctx, func(_, _ uint64) {}, func(node, reason string) {
		if slices.Contains(f.asked, node) {
			failures = append(failures, fmt.Errorf("node %s has not purged its files: %s", node, reason))
		}
	})
	return errors.Join(append(failures, err)...)
}
