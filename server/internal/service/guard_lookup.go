package service

import (
	"context"
	"iter"

	"github.com/firndb/firn"
)

// StreamLookup reads one stream, and the record of its changes, for a door that needs
// them to answer a call which takes another right than that to read.
type StreamLookup struct {
	s      *Service
	stream string
}

// LookUpToChange is for a caller who may set the stream's metadata. The door must not
// pass on what it reads.
func (g Guard) LookUpToChange(ctx context.Context, stream string) (StreamLookup, error) {
	if _, err := g.require(ctx, firn.RightAppend, "change the stream", stream); err != nil {
		return StreamLookup{}, err
	}
	return StreamLookup{g.s, stream}, nil
}

// LookUpToConsume is for a caller who may consume the stream, and so may get its events.
func (g Guard) LookUpToConsume(ctx context.Context, stream string) (StreamLookup, error) {
	who, err := g.require(ctx, firn.RightConsume, "consume the stream", stream)
	if err != nil {
		return StreamLookup{}, err
	}
	g.auditRead(who, "stream", stream)
	return StreamLookup{g.s, stream}, nil
}

// Read is [Service.Read].
func (l StreamLookup) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	if err := l.check(q.Stream); err != nil {
		return failed[firn.Event](err)
	}
	return l.s.Read(ctx, q)
}

// Stream is [Service.Stream].
func (l StreamLookup) Stream(ctx context.Context, name string, at firn.Point, c firn.Consistency) (firn.StreamInfo, error) {
	if err := l.check(name); err != nil {
		return firn.StreamInfo{}, err
	}
	return l.s.Stream(ctx, name, at, c)
}

func (l StreamLookup) check(name string) error {
	if name == "" || name != l.stream && name != firn.LifeStream(l.stream) {
		return firn.Errorf(firn.ErrInternal, "the stream %.64q was looked up with the permissions for %.64q", name, l.stream)
	}
	return nil
}

// BeginsAgainAt reports whether a revision is the first one after the stream's last
// delete. It is cheap enough to be called after every append, and needs no caller.
func (g Guard) BeginsAgainAt(stream string, revision firn.Revision) (bool, error) {
	r, err := g.s.current()
	if err != nil || revision == 0 {
		return false, err
	}
	deleted, err := r.Engine.DeletedBefore(stream)
	return deleted == revision, err
}
