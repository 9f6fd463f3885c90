package service

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/snapshot"
)

// ViewOptions say where a node keeps the rows of views.
type ViewOptions struct {
	MemoryBytes int64 // of the node, from which the limits of watches follow; default: 4 GiB
	WatchFiles  int   // see views.Options

	QueryTimeMax time.Duration // likewise; default: [firn.SQLTimeMax]

	Off  bool   // it does not update them, and answers no SQL
	Dir  string // "": a temporary directory
	Disk schema.Disk
}

// newViews returns the views of a replica; nil if they are off.
func (s *Service) newViews(r *Replica) *views.Views {
	o := s.options.Views
	if o.Off {
		return nil
	}
	memory := min(cmp.Or(o.MemoryBytes, 4<<30), 16<<30)
	return views.New(views.Options{
		Engine: r.Engine, Dir: o.Dir, CatchUp: r.Log.ReadIndex, Disk: o.Disk,
		Cores: s.scheduler, Tasks: s.options.Tasks, Now: s.options.Now, Logger: s.options.Logger, Ended: s.observeQuery,
		WatchesMax: int(memory >> 20), WatchBytes: memory / 32, WatchFiles: o.WatchFiles,
		QueryTimeMax: cmp.Or(o.QueryTimeMax, firn.SQLTimeMax),
		Definitions:  func(at firn.Position) ([]definition.Source, definition.Shapes, error) { return s.viewsAt(r.Engine, at) },
	})
}

// keepViews runs the views, once those of the previous replica have closed their files.
func (b *background) keepViews(ctx context.Context) {
	s := b.service
	if b.views == nil {
		if s.hasViewFiles() {
			s.options.Logger.Info("views are disabled; their rows are kept until a purge, in case views are enabled again; delete the directory to free its space",
				"directory", s.options.Views.Dir, "bytes", schema.FileBytes(s.options.Views.Dir))
		}
		return
	}
	_ = s.keepingViews.lock(context.Background()) // it fails only when its context ends
	defer s.keepingViews.unlock()
	b.views.Run(ctx)
}

func (s *Service) currentViews() (*views.Views, error) {
	if s.options.Views.Off {
		return nil, firn.Errorf(firn.ErrUnavailable, "this node runs with --views=false, and does not serve SQL queries; use another node")
	}
	if b := s.background.Load(); b != nil {
		return b.views, b.replica.checkVersion()
	}
	return nil, errNoReplica()
}

// ViewStatus describes the node's views as they are.
func (s *Service) ViewStatus() []firn.View {
	v, err := s.currentViews()
	if err != nil {
		return nil
	}
	return v.Status()
}

// PurgeViews is [views.Views.Purge]. A node whose views do not run removes those that it once had.
func (s *Service) PurgeViews(ctx context.Context, through firn.Position) error {
	if s.options.Views.Off {
		return s.removeViewFiles()
	}
	v, err := s.currentViews()
	if err != nil {
		return err
	}
	return v.Purge(ctx, through)
}

func (s *Service) hasViewFiles() bool {
	_, err := os.Lstat(s.options.Views.Dir)
	return !errors.Is(err, os.ErrNotExist)
}

func (s *Service) removeViewFiles() error {
	dir := s.options.Views.Dir
	if dir == "" {
		return nil
	}
	if s.hasViewFiles() {
		s.options.Logger.Warn("a purge is removing the rows of views, because this node does not keep them up to date; they are rebuilt when it does", "repair", "views", "directory", dir)
	}
	if err := diskfs.Private.RemoveAll(dir); err != nil {
		return err
	}
	return diskfs.SyncDir(diskfs.Private, filepath.Dir(dir)) // or a power cut could bring purged content back
}

// discardedViewsFor removes this node's rows of all views if the disk had no room even for the
// command that deletes one. It reports whether it did.
func (s *Service) discardedViewsFor(ctx context.Context, e *engine.Engine, item *command.Define, refusal error) bool {
	if !errors.Is(refusal, firn.ErrNoSpace) || item.Class != command.ClassView || len(item.Body) > 0 {
		return false
	}
	d, exists := e.Definition(command.ClassView, string(item.Name))
	expected := item.Expect == firn.Any || item.Expect == firn.Exists || item.Expect == firn.At(firn.Revision(d.Version))
	if !exists || !expected {
		return false
	}
	v, err := s.currentViews()
	return err == nil && v.Discard(ctx) == nil
}

// VerifyViews is [views.Views.Verify].
func (s *Service) VerifyViews(ctx context.Context) (faults []string, err error) {
	if s.options.Views.Off {
		return nil, nil
	}
	v, err := s.currentViews()
	if err != nil {
		return nil, err
	}
	return v.Verify(ctx)
}

// viewsAt returns the views that were defined at a position, and what they depend on.
func (s *Service) viewsAt(e *engine.Engine, at firn.Position) (sources []definition.Source, _ definition.Shapes, err error) {
	defined, newest := e.Definitions(command.ClassView)
	if newest != at {
		defined, err = e.DefinitionsAt(command.ClassView, at)
	}
	if len(defined) == 0 || err != nil {
		return nil, nil, err
	}
	for i := range defined {
		body := bodyOf(&defined[i])
		sources = append(sources, definition.Source{
			Name: defined[i].Name, Version: defined[i].Version, Text: []byte(body.Source), Rebuild: body.Rebuild,
			Inherited: body.Numbers == "", Lenient: !body.Checked,
		})
	}
	sh, err := s.shapesAt(e, at)
	return sources, viewShapes{sh}, err
}

func (s *Service) shapesAt(e *engine.Engine, at firn.Position) (*shapes, error) {
	if sh := s.shapes.of(e); sh.at == at {
		return sh, nil
	}
	upcasters, err := e.DefinitionsAt(command.ClassUpcaster, at)
	if err != nil {
		return nil, err
	}
	folds, err := e.DefinitionsAt(command.ClassFold, at)
	if err != nil {
		return nil, err
	}
	sh := s.shapes.model(e).next(upcasters, folds).all()
	sh.at = at
	sh.tags, err = e.TagRulesAt(at)
	return sh, err
}

// viewShapes is [definition.Shapes].
type viewShapes struct{ *shapes }

func (sh viewShapes) Fold(name string) (*snapshot.Declared, error) {
	if f := sh.folds[name]; f != nil {
		return f, nil
	}
	return sh.fold("", name) // says why there is none
}

func (sh viewShapes) Upcasters(category string) (string, error) {
	if u := touching(sh.unread, category); u != nil {
		return "", u.err()
	}
	rules := sh.upcasters.For(category)
	if rules.Empty() {
		return "", nil
	}
	hash := rules.Hash()
	return hex.EncodeToString(hash[:]), nil
}

func (sh viewShapes) UpcastsExactly(category string) bool { return sh.upcasters.For(category).Exact() }

func (sh viewShapes) UpcastsInBinary(category string) bool {
	return sh.upcasters.For(category).ComputesInBinary()
}

func (sh viewShapes) LeadsTo(e *firn.Event) bool { return sh.upcasters.LeadsTo(e) }

func (sh viewShapes) Tags() string { return sh.tags.Version() }

func (sh viewShapes) TagsPending() bool { return sh.tags.Pending() }

func (sh viewShapes) Upcast(ctx context.Context, e *firn.Event) error {
	if !sh.any {
		return nil
	}
	return sh.event(ctx, e)
}

// changeView checks a view's definition, and returns its body.
func changeView(e *engine.Engine, change *definitionChange, text []byte) ([]byte, error) {
	name := change.name
	d, err := parseView(e, text)
	if err != nil {
		return nil, err
	}
	if d.Name != name {
		return nil, firn.Errorf(firn.ErrInvalid, "the definition names the view %q, but the request names %q; the names must match", d.Name, name)
	}
	before, _ := e.Definition(command.ClassView, name)
	if err := times.CheckRetention(d.RetentionText); err != nil && string(text) != bodyOf(&before).Source { // a stored one keeps working
		return nil, firn.Errorf(firn.ErrInvalid, "history: %v", err)
	}
	body := source{Source: string(text), Rebuild: bodyOf(&before).Rebuild}
	if !d.Inherited {
		body.Numbers = firn.DecimalNumbers
	}
	if change.rebuild {
		body.Rebuild = change.id.String()
	}
	return body.succeeding(e, change)
}

// rebuildView defines a view again with its source, and the id as what tells the new build apart.
func (s *Service) rebuildView(ctx context.Context, id firn.ID, name string, authorize func() (actor string, err error)) (firn.Definition, error) {
	change := definitionChange{id: id, class: firn.ViewDefinition, name: name, expect: firn.Exists, rebuild: true}
	return s.defineAuthorized(ctx, change, func() (author, []byte, error) {
		actor, err := authorize()
		if err != nil {
			return author{}, nil, err
		}
		r, err := s.current()
		if err != nil {
			return author{}, nil, err
		}
		d, found := r.Engine.Definition(command.ClassView, name)
		if !found {
			return author{}, nil, firn.Errorf(firn.ErrNotFound, "there is no view %.64q; see firn view list", name)
		}
		return author{name: actor}, []byte(bodyOf(&d).Source), nil
	})
}
