package restore

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server"
)

// Result describes a finished restore.
type Result struct {
	Store    server.Restored
	Erasures Erasures // those of the plan, with what became of them

	// LostLayers is not nil if the bucket lacks an archived layer. That is no reason to withhold all other events.
	LostLayers error
}

// Run plans a restore, and runs it.
func Run(ctx context.Context, from Source, o Options) (Result, error) {
	p, err := NewPlan(ctx, from, o)
	if err != nil {
		return Result{}, err
	}
	return p.Run(ctx)
}

// Run restores the store.
func (p *Plan) Run(ctx context.Context) (r Result, err error) {
	if p.Refusal != nil {
		return r, p.Refusal
	}
	o := p.storeOptions(ctx)
	if p.Layers != CopyLayers {
		o.VerifyArchived = p.Layers == ReadLayers
		o.KeepArchived = func(history firn.ID, objects []server.ArchivedObject) error {
			return p.keepLayers(ctx, history, objects, &r)
		}
	}
	if r.Store, err = server.Restore(ctx, o); err != nil {
		return r, err
	}
	r.Erasures = p.erasuresAfter(&r.Store)
	return r, nil
}

func (p *Plan) keepLayers(ctx context.Context, history firn.ID, objects []server.ArchivedObject, r *Result) error {
	err := p.Log.CheckArchive(ctx, objects)
	switch {
	case p.Layers != HoldLayers:
		return err
	case errors.Is(err, firn.ErrDamaged):
		r.LostLayers = err
	case err != nil:
		return err
	}
	return p.Log.Hold(ctx, history, objects)
}

// storeOptions translates the plan for package server.
func (p *Plan) storeOptions(ctx context.Context) server.RestoreOptions {
	o := server.RestoreOptions{Dir: p.options.To, At: p.At, Copy: p.options.Copy, Progress: p.progress("verify")}
	o.LaterAccess, o.SkipRevocations, o.AddLaterAdmins = p.laterAccess, p.options.SkipRevocations, p.options.AddLaterAdmins
	p.addErasures(&o)
	if p.Log != nil {
		o.BucketURL, o.Archive = p.bucket.String(), p.Log.Archive()
		o.Fill = func(dir string) error { return p.Log.Fill(ctx, dir, p.progress("base")) }
		if p.LogObjects() > 0 {
			o.Replay = func(e *engine.Engine) error { return p.Log.Replay(ctx, e, p.progress("log")) }
		}
		if p.LogObjects() > 0 && !includes(p.At, p.last()) {
			within, beyond := p.Log.Split()
			o.Replay = func(e *engine.Engine) error { return within.Replay(ctx, e, p.progress("log")) }
			o.ReplayBeyond = func(e *engine.Engine) error { return beyond.Replay(ctx, e, func(_, _ uint64) {}) }
		}
		return o
	}
	o.Fill = func(dir string) error {
		show, total := p.progress("restore"), uint64(p.Base.StoreBytes())
		return p.place.Copy(ctx, p.Base, diskfs.Private, dir, func(done int64) { show(uint64(done), total) })
	}
	if p.Groups != nil {
		o.Before = func(dir string) error { return p.place.Link(ctx, p.Groups, diskfs.Private, dir) }
	}
	if len(p.Base.Archived) > 0 {
		o.Archive = p.place.Archive(p.Base)
	}
	return o
}

// notify passes a note on, unless it is empty.
func (p *Plan) notify(note string) {
	if note != "" && p.options.Notify != nil {
		p.options.Notify(note)
	}
}
