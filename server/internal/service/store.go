package service

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// Store is the service for callers in this process, who have all rights. It defines
// the methods of firn.Store and its siblings that differ from those of the service.
type Store struct {
	*Service
	actor string
}

// Store returns the service for callers in this process, who act as actor.
func (s *Service) Store(actor string) Store { return Store{s, actor} }

func (s Store) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	c, writes := firn.SplitCommand(writes)
	encoded, err := command.EncodeWrites(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	if c != nil {
		return s.appendCommand(ctx, c, encoded)
	}
	return s.Service.Append(ctx, s.actor, encoded)
}

func (s Store) AppendAt(ctx context.Context, at time.Time, writes ...firn.Write) (firn.Appended, error) {
	encoded, err := command.EncodeWrites(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	return s.Service.AppendAt(ctx, s.actor, at, encoded)
}

func (s Store) Stream(ctx context.Context, name string, at firn.Point) (firn.StreamInfo, error) {
	return s.Service.Stream(ctx, name, at, firn.Consistency{})
}

func (s Store) Change(ctx context.Context, stream string, expect firn.Expectation, change firn.Life) (firn.Position, error) {
	return s.Service.Change(ctx, s.actor, firn.NewID(), stream, expect, change)
}

// Erase is [firn.Eraser.Erase].
func (s Store) Erase(ctx context.Context, r firn.EraseRequest) (firn.Erasure, error) {
	return s.Service.Erase(ctx, s.actor, r, func(_, _ uint64) {})
}

// Load is [firn.Snapshots.Load].
func (s Store) Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error) {
	return loadedOf(s.Service.Load(ctx, q))
}

func loadedOf(found Loading, err error) (firn.Loaded, error) {
	if err != nil {
		return firn.Loaded{}, err
	}
	return firn.Loaded{
		Snapshot: found.Snapshot, Version: found.Version, Revision: found.Revision, Position: found.Position, Open: found.Open, Partial: found.Partial,
		Events: events(found.Records),
	}, nil
}

// SaveSnapshot is [firn.Snapshots.SaveSnapshot].
func (s Store) SaveSnapshot(ctx context.Context, kept firn.Snapshot) error {
	return s.Service.SaveSnapshot(ctx, s.actor, kept)
}

// Define is [firn.Definitions.Define].
func (s Store) Define(ctx context.Context, class firn.DefinitionClass, name string, source []byte, expect firn.Expectation) (firn.Definition, error) {
	return s.Service.Define(ctx, s.actor, firn.NewID(), class, name, source, expect)
}

// Definitions is [firn.Definitions.Definitions].
func (s Store) Definitions(ctx context.Context, class firn.DefinitionClass, at firn.Point) ([]firn.Definition, error) {
	return s.Service.Definitions(ctx, class, at, firn.Consistency{})
}

// DefinitionVersions is [firn.Definitions.DefinitionVersions].
func (s Store) DefinitionVersions(ctx context.Context, class firn.DefinitionClass, name string) ([]firn.Definition, error) {
	return s.Service.DefinitionVersions(ctx, class, name, firn.Consistency{})
}

// events decodes records. It copies their bytes, so the caller may keep the
// events.
func events(records iter.Seq2[record.Stored, error]) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		var d record.Decoder
		for stored, err := range records {
			var e firn.Event
			if err == nil {
				e, err = d.Stored(&stored)
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}
