package service

import (
	"context"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
)

// Load is [firn.Snapshots].Load, with the records as they are stored, or
// upcast.
func (s *Service) Load(ctx context.Context, q firn.LoadQuery) (engine.Loading, error) {
	if err := firn.CheckStreamName(q.Stream); err != nil {
		return engine.Loading{}, err
	}
	r, err := s.consistent(ctx, q.Consistency)
	if err != nil {
		return engine.Loading{}, err
	}
	sh, version := s.shapes.of(r.Engine), q.Version
	if !q.Raw {
		version = sh.version(version, q.Stream)
	}
	if sh.hasFold(q.Fold) && sh.foldWithVersion(q.Stream, version) != nil {
		return sh.load(ctx, r.Engine, s.options.Now(), q)
	}
	found, err := sh.load(ctx, r.Engine, s.options.Now(), q, clientVersion(version))
	if found.Snapshot != nil && strings.HasPrefix(found.Snapshot.Fold, clientFoldPrefix) {
		found.Snapshot.Fold = q.Fold
	}
	return found, err
}

// load loads from an engine, with these definitions.
func (sh *shapes) load(ctx context.Context, e *engine.Engine, now time.Time, q firn.LoadQuery, aliases ...firn.FoldVersion) (engine.Loading, error) {
	marks := sh.wantedMarks(q.Version, q.Stream)
	if !q.Raw {
		q.Version = sh.version(q.Version, q.Stream)
	} else if !sh.upcasters.For(firn.Category(q.Stream)).Empty() { // only a client has folded the stored shapes
		marks = 0
	}
	found, err := e.LoadMarked(ctx, q, now, marks, aliases...)
	if err != nil || q.Raw || !sh.any {
		return found, err
	}
	p := shaper{sh: sh}
	found.Records = shown(&firn.Query{}, false, found.Records, func(stored *record.Stored) (wanted bool, err error) {
		*stored, _, err = p.record(ctx, *stored)
		return true, err
	})
	return found, nil
}

// version returns a fold's version for a stream. It includes the upcasters that
// change the stream's events, because other upcasters lead to other states.
func (sh *shapes) version(own firn.FoldVersion, stream string) firn.FoldVersion {
	if !sh.any {
		return own
	}
	if touching(sh.unread, firn.Category(stream)) != nil {
		return firn.FoldVersion{} // no snapshot has this version
	}
	return sh.upcasters.For(firn.Category(stream)).FoldVersion(own)
}
