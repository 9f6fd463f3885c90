package unique

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/derived"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/snapshot"
)

const (
	// followPause lets changes gather, so that a busy stream is loaded once for many. A claim that
	// waits ends it.
	followPause = 50 * time.Millisecond
	retryPause  = time.Second

	scanStreams = 1024   // in one step
	saveAfter   = 10_000 // positions without a change in the category
)

const failedStreams = "unique values of a stream cannot be computed; firn fold check shows why"

// Unknown is held by a stream that may hold any value.
var Unknown = snapshot.Claim{}

// Source is a fold with unique constraints.
type Source struct {
	ID             BuildID
	Fold, Category string

	// Meaning identifies how the rules of the fold and its upcasters run, and is "" if the fold is
	// lenient. It can change while ID stays.
	Meaning string

	// Load returns what a stream holds now. With an ErrProgram, it lacks the values that cannot be
	// computed, and may have [Unknown].
	Load func(ctx context.Context, stream string) (snapshot.Claims, error)

	// Compute is like Load, for a stream that has just these events. After an ErrProgram, Load decides.
	Compute func(ctx context.Context, events []record.Stored) (snapshot.Claims, error)
}

// progress is written together with the changes that it describes.
type progress struct {
	Salt     salt
	Position firn.Position // the streams that were scanned have the values of this position or a later one
	Scanned  string        // the last of these streams by name
	Complete bool          // all streams were scanned
	Failed   uint64        // streams whose values the scan could not compute

	Meaning string `json:",omitzero"` // with which the scan is done
	Rescans bool   `json:",omitzero"` // an earlier scan, with another meaning, was complete

	// The store from which the values are: its history, and its head at the last write.
	History firn.ID
	Head    firn.Position
	HeadAt  time.Time
}

// build is the index of one fold. It scans the streams that exist at its start, and follows the
// log from there.
type build struct {
	Source
	index   *Index
	files   *files
	started time.Time
	hurry   chan struct{}
	stop    func() // waits for its goroutine

	// Belong to its goroutine.
	progress progress
	saved    firn.Position
	loadedAt firn.Position // no stream that begins after it was loaded ahead of its events
	follower *engine.Follower
	scanErr  error // of the last scan

	// Guarded by Index.mu.
	status   status
	wanted   firn.Position // the first that a claim has waited for, and that it does not cover yet; 0: none
	wantedAt time.Time
}

// status is what a build has published.
type status struct {
	salt     salt
	position firn.Position // 0: it has not begun
	complete bool          // it has all values without timestamps
	hasTimes bool          // it has all timestamps as instants
	err      error
}

func (p *progress) status(err error) status {
	return status{p.Salt, p.Position, p.Complete || p.Rescans, p.Complete && p.Meaning != "", err}
}

// answers reports whether the build has scanned all streams that may hold a value.
func (s *status) answers(claim Claim) bool { return s.complete && (s.hasTimes || !claim.HasTime) }

func (b *build) run(ctx context.Context) {
	defer b.dropFollower()
	for ctx.Err() == nil {
		err := b.step(ctx)
		if ctx.Err() != nil {
			return
		}
		b.index.publish(b, b.progress.status(err))
		switch {
		case err != nil:
			b.dropFollower() // it may be ahead of the progress
			_ = sleep.For(ctx, retryPause)
		case b.progress.Complete:
			b.awaitChanges(ctx)
		}
	}
}

func (b *build) awaitChanges(ctx context.Context) {
	if b.index.o.Engine.WaitHead(ctx, b.progress.Position) != nil {
		_ = sleep.For(ctx, retryPause) // the engine is closed
		return
	}
	if head, _ := b.index.o.Engine.Head(); head-b.progress.Position > pendingMax/4 {
		return
	}
	pause := time.NewTimer(followPause)
	defer pause.Stop()
	select {
	case <-pause.C:
	case <-b.hurry:
	case <-ctx.Done():
	}
}

func (b *build) dropFollower() {
	if b.follower != nil {
		b.follower.Rest()
		b.follower = nil
	}
}

func (b *build) step(ctx context.Context) error {
	if b.progress.Position == 0 {
		if err := b.begin(ctx); err != nil {
			return err
		}
		b.index.publish(b, b.progress.status(nil)) // a stored index answers before the next scan ends
	}
	if b.follower == nil {
		// An event that was truncated since has still changed its stream's values.
		follower, err := b.index.o.Engine.FollowWithHidden(firn.Query{Category: b.Category, Raw: true, From: firn.PositionPoint(b.progress.Position + 1)}, 0)
		if err != nil {
			return err
		}
		b.follower = follower
	}
	for head, _ := b.index.o.Engine.Head(); b.progress.Position < head; {
		if err := b.follow(ctx); err != nil {
			return err
		}
		b.index.publish(b, b.progress.status(b.scanErr))
	}
	if b.progress.Complete {
		return nil
	}
	b.scanErr = b.scan(ctx)
	return b.scanErr
}

// begin continues from the stored progress if that is from this store's events, and else starts again.
func (b *build) begin(ctx context.Context) error {
	text, err := b.files.get(b.ID.progressKey())
	if err != nil {
		return err
	}
	e := b.index.o.Engine
	if stored := new(progress); json.Unmarshal(text, stored) == nil {
		if head, _ := e.Head(); head < stored.Head { // after a crash, the engine applies its log again
			if err := b.index.o.Log.ReadIndex(ctx); err != nil {
				return err
			}
		}
		if stored.isFrom(e) {
			if stored.Meaning != b.Meaning {
				stored.Rescans = (stored.Rescans || stored.Complete) && b.Meaning != ""
				stored.Meaning, stored.Complete, stored.Scanned, stored.Failed = b.Meaning, false, "", 0
			}
			b.progress, b.saved, b.loadedAt = *stored, stored.Position, stored.Head
			return nil
		}
		b.index.o.Logger.Warn("rebuilding the index of unique values", "repair", "unique-index", "fold", b.Fold, "reason", "it does not match the store's events")
	}
	b.index.o.Logger.Info("building the index of unique values", "fold", b.Fold)
	fresh := progress{Meaning: b.Meaning}
	fresh.Position, _ = e.Head()
	if _, err := rand.Read(fresh.Salt[:]); err != nil {
		return err
	}
	return b.commit(fresh, []derived.Change{b.ID.removal()})
}

func (p *progress) isFrom(e *engine.Engine) bool {
	_, history := e.Identity()
	if head, _ := e.Head(); head < p.Head || history != p.History {
		return false
	}
	at, err := e.TimeAt(p.Head)
	return err == nil && at.Equal(p.HeadAt)
}

func (b *build) commit(next progress, changes []derived.Change) error {
	if next.Position-b.saved < saveAfter && len(changes) == 0 && next.Complete == b.progress.Complete {
		b.progress = next
		return nil
	}
	_, next.History = b.index.o.Engine.Identity()
	next.Head, next.HeadAt = b.index.o.Engine.Head()
	text, err := json.Marshal(next)
	if err != nil {
		return err
	}
	if err := b.files.write(append(changes, derived.Change{Key: b.ID.progressKey(), Value: text})...); err != nil {
		return err
	}
	b.progress, b.saved = next, next.Position
	return nil
}

func (b *build) scan(ctx context.Context) error {
	if b.progress.Scanned != "" && b.index.o.Log.ShortOfSpace() {
		return errors.New("the disk is nearly full; free some space")
	}
	var changes []derived.Change
	next, streams := b.progress, 0
	next.Complete = true
	for stream, err := range b.index.o.Engine.StreamNames(ctx, firn.StreamQuery{Category: b.Category, After: next.Scanned}) {
		if err != nil {
			return err
		}
		if streams++; streams > scanStreams {
			next.Complete = false
			break
		}
		claims, err := b.load(ctx, stream)
		if errors.Is(err, firn.ErrProgram) {
			next.Failed++
		} else if err != nil {
			return err
		}
		if changes, err = b.appendChanges(changes, stream, claims, false); err != nil {
			return err
		}
		next.Scanned = stream
	}
	if err := b.commit(next, changes); err != nil || !next.Complete {
		return err
	}
	if !next.Rescans {
		b.index.o.Logger.Info("built the index of unique values", "fold", b.Fold)
	}
	if next.Failed > 0 {
		b.index.o.Logger.Warn(failedStreams, "fold", b.Fold, "streams", next.Failed)
	}
	return nil
}

// follow takes in the next events.
func (b *build) follow(ctx context.Context) error {
	batch, err := b.follower.Next(ctx, b.index.o.Now())
	if err != nil {
		return err
	}
	var changes []derived.Change
	loadedAt := b.loadedAt
	for stream, events := range changedStreams(&batch, b.Category) {
		var claims snapshot.Claims
		if events != nil {
			claims, err = b.Compute(ctx, events)
		}
		if events == nil || errors.Is(err, firn.ErrProgram) {
			claims, err = b.load(ctx, stream)
		}
		if errors.Is(err, firn.ErrProgram) {
			b.index.o.Logger.Warn(failedStreams, "fold", b.Fold, "stream", stream)
		} else if err != nil {
			return err
		}
		isUnknown := events != nil && events[0].Position > loadedAt
		if changes, err = b.appendChanges(changes, stream, claims, isUnknown); err != nil {
			return err
		}
	}
	next := b.progress
	next.Position = batch.Through
	return b.commit(next, changes)
}

func (b *build) load(ctx context.Context, stream string) (snapshot.Claims, error) {
	claims, err := b.Load(ctx, stream)
	b.loadedAt, _ = b.index.o.Engine.Head()
	return claims, err
}

// changedStreams returns the streams whose states a batch may change. Those that begin in it have
// their events, which saves a load; the others have nil.
func changedStreams(batch *engine.Batch, category string) map[string][]record.Stored {
	whole := len(batch.Events) // a state in the middle of an append may have a value that was never held
	for !batch.Whole && whole > 0 && !batch.Events[whole-1].End {
		whole--
	}
	streams := make(map[string][]record.Stored, len(batch.Events))
	for i, e := range batch.Events {
		stream := strings.TrimPrefix(e.Stream, firn.LifeStream(""))
		earlier := streams[stream]
		switch {
		case firn.Category(stream) != category:
		case e.Change, e.Bytes == nil, i >= whole, e.Revision != uint64(len(earlier)):
			streams[stream] = nil
		default:
			streams[stream] = append(earlier, e.Stored)
		}
	}
	return streams
}

// appendChanges adds what gives a stream exactly these claims. isUnknown says that it has no keys yet.
func (b *build) appendChanges(changes []derived.Change, stream string, claims snapshot.Claims, isUnknown bool) (_ []derived.Change, err error) {
	key := b.ID.key(streamKind, b.progress.Salt.digest(stream), "")
	var before, after []byte
	if !isUnknown {
		before, err = b.files.get(key)
	}
	for _, claim := range claims {
		d := b.progress.Salt.ofClaim(claim)
		after = append(after, d[:]...)
	}
	if err != nil || slices.Equal(before, after) {
		return changes, err
	}
	for d := range slices.Chunk(before, digestBytes) {
		changes = append(changes, derived.Change{Key: b.ID.key(valueKind, digest(d), stream)})
	}
	for d := range slices.Chunk(after, digestBytes) {
		changes = append(changes, derived.Change{Key: b.ID.key(valueKind, digest(d), stream), Value: []byte{}})
	}
	return append(changes, derived.Change{Key: key, Value: after}), nil
}

// holder returns a stream that has a claim, or "". It passes over those that are in the append.
func (b *build) holder(s *salt, claim snapshot.Claim, inAppend func(stream string) bool) (found string, _ error) {
	err := b.files.read(func(m *derived.Map) error {
		return m.WithPrefix(b.ID.key(valueKind, s.ofClaim(claim), ""), func(key, _ []byte) bool {
			if stream := string(key[derived.PrefixBytes:]); !inAppend(stream) {
				found = stream
			}
			return found == ""
		})
	})
	return found, err
}

// failure needs Index.mu.
func (b *build) failure() error {
	if b.status.err == nil {
		return nil
	}
	return fmt.Errorf("the fold %s: %w", b.Fold, b.status.err)
}
