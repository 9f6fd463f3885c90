package kurrent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/server/wire"
)

const (
	progressType = "KurrentDBImportProgress"
	originType   = "KurrentDBPositions"
)

// progress is the data of the event that ends each batch. Its exact revision lets only one
// of two simultaneous imports continue.
type progress struct {
	Source string        `json:"source"`
	Began  firn.Position `json:"began"` // the store's head before the import
	Dated  bool          `json:"dated"` // events are recorded under their own times

	Cursor      position `json:"cursor"` // of the last event that was read
	CursorID    firn.ID  `json:"cursor_id,omitzero"`
	CursorEvent string   `json:"cursor_event,omitempty"` // REVISION@STREAM
	Read        int      `json:"read"`
	Events      int      `json:"events"`
	Refused     int      `json:"refused,omitempty"`
	LeftOut     []string `json:"left_out,omitempty"` // streams that a release before 0.7 has ended before an invalid event

	Repeated  tally `json:"repeated,omitzero"`  // records that their stream does not show, and that are skipped
	Reordered tally `json:"reordered,omitzero"` // events that are copied before their place in $all
	Rewritten tally `json:"rewritten,omitzero"` // metadata whose data is changed to keep its meaning

	// SourceRules says that all copied metadata has the meaning that it has at the source.
	// Earlier releases read it by the rules of Firn's port.
	SourceRules bool `json:"source_rules,omitempty"`

	// The last event or change that was copied: there, and here. 0: just before this event.
	Last   uint64        `json:"last"`
	LastAt firn.Position `json:"last_at,omitempty"`
}

func (p *progress) hasRead(e *event) bool { return p.Read > 0 && !e.position.after(p.Cursor) }

func (p *progress) isCursor(e *event) bool {
	return p.Read > 0 && e != nil && e.position == p.Cursor && e.ID == p.CursorID
}

func (r *run) progressStream() string { return firn.ImportStreamPrefix + r.Name }

// readProgress finds out how far the import has come.
func (r *run) readProgress(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	head, at, err := r.db.Head(ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	if _, err := r.readOrigin(ctx); err != nil {
		return fmt.Errorf("this import requires a Firn admin: %w", err)
	}
	r.latest = at
	last, next, err := r.lastEvent(ctx, r.progressStream())
	if next == 0 {
		r.progress = progress{Source: r.source.String(), Began: head, Dated: r.KeepTime}
		return err
	}
	if last.Type != progressType || json.Unmarshal(last.Data, &r.progress) != nil {
		return firn.Errorf(firn.ErrConflict, "the name %s belongs to another kind of import; use a different --name", r.Name)
	}
	r.revision, r.resumed = last.Revision, true
	r.progressStored(last.Position)
	return nil
}

func (r *run) progressStored(at firn.Position) {
	if r.progress.LastAt == 0 {
		r.progress.LastAt = at - 1
	}
	r.stored = r.progress
	r.revision++
}

// lastEvent returns the last event of one of the store's streams, and the revision after it.
func (r *run) lastEvent(ctx context.Context, stream string) (firn.Event, firn.Revision, error) {
	for e, err := range r.db.Read(ctx, firn.Query{Stream: stream, Backwards: true, Limit: 1, Raw: true}) {
		if err == nil {
			return e, e.Revision + 1, nil
		} else if !errors.Is(err, firn.ErrNotFound) {
			return e, 0, err
		}
	}
	return firn.Event{}, 0, nil
}

func (r *run) readOrigin(ctx context.Context) (next firn.Revision, err error) {
	last, next, err := r.lastEvent(ctx, command.OriginStream)
	if err == nil {
		r.origin, err = kurrentdb.ParsePositions(last.Data)
	}
	return next, err
}

// changeOrigin adds a change of the door's positions to the batch.
func (r *run) changeOrigin(ctx context.Context, change func(*kurrentdb.Positions)) error {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	next, err := r.readOrigin(ctx)
	changed := r.origin
	if change(&changed); err == nil && changed != r.origin {
		r.batch.add(r.ownEvent(command.OriginStream, next, originType, changed))
	}
	return err
}

func (r *run) ownEvent(stream string, revision firn.Revision, typ string, value any) wire.CopyPart {
	data, _ := json.Marshal(value) // cannot fail: strings and numbers
	draft := firn.Draft{ID: firn.NewID(), Type: typ, Data: data}
	return wire.CopyPart{Stream: stream, Time: r.partTime(), Revision: revision, Record: record.AppendDraft(nil, &draft)}
}

// partTime returns the time under which the next part is recorded.
func (r *run) partTime() time.Time {
	if !r.progress.Dated {
		return time.Time{}
	}
	return r.latest
}
