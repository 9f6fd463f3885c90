package lookup

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/protection"
	"github.com/firndb/firn/internal/shell"
)

// RetentionSearch finds what would go on hiding events of a category that a fold is to protect.
type RetentionSearch struct {
	Lives pebbledb.Iterator // over the s keys
	Next  func(stream string) (uint64, error)

	// States of life that may be newer than those in Lives.
	Category *keys.Life
	Streams  map[string]*keys.Life
}

// AddsTo reports whether a fold's protection needs a [RetentionSearch]. One that is in force does not,
// because nothing can set retention under it.
func AddsTo(inForce Protections, p command.Protection) bool {
	if p.Permanent {
		return inForce[p.Category].Permanent == ""
	}
	current := inForce[p.Category]
	return p.Constrained && current == Protection{} || p.Unique && !current.Unique && current.Permanent == ""
}

// Check returns why a fold cannot protect its category, or nil.
func (r *RetentionSearch) Check(fold string, p command.Protection) (err error) {
	shared := r.Category
	if shared == nil {
		if shared, err = LifeAt(r.Lives, nil, keys.CategoryLimit+p.Category, keys.MaxPosition); err != nil {
			return err
		}
	}
	if shared != nil && hasLimits(shared) {
		return protection.RetentionError(fold, p)
	}
	stream, life, err := r.firstHiding(p)
	if err != nil || life == nil {
		return err
	}
	reason := fmt.Sprintf("is truncated before revision %d, which hides its next events; tombstone the stream first", life.Truncated)
	if refusesLimits(p) && hasLimits(life) {
		reason = fmt.Sprintf("has a retention policy; remove the policy first: firn limit %s --max-age none --max-count none", shell.Quote(stream))
	}
	refusal := firn.Errorf(firn.ErrInvalid, "the fold %s cannot %s while the stream %q %s", fold, p.Describe(), stream, reason)
	refusal.Stream = stream
	return refusal
}

// refusesLimits is false for other constraints, under which a stream with limits takes no appends instead.
// That is not enough for unique values, which would change as events expire.
func refusesLimits(p command.Protection) bool { return p.Permanent || p.Unique }

func hasLimits(life *keys.Life) bool { return life.MaxAge > 0 || life.MaxCount > 0 }

// firstHiding returns the first stream by name that will hide events, however they are divided between
// Lives and Streams. Its life is nil if there is none.
func (r *RetentionSearch) firstHiding(p command.Protection) (string, *keys.Life, error) {
	stored, life, err := r.firstStored(p)
	if err != nil {
		return "", nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(r.Streams)) {
		if life != nil && name > stored {
			break
		}
		if hides, err := r.willHide(p, name, r.Streams[name]); hides || err != nil {
			return name, r.Streams[name], err
		}
	}
	return stored, life, nil
}

func (r *RetentionSearch) firstStored(p command.Protection) (string, *keys.Life, error) {
	it, prefix := r.Lives, append([]byte{keys.PrefixLife}, p.Category+"-"...)
	for ok := it.SeekGE(prefix); ok && bytes.HasPrefix(it.Key(), prefix); {
		name, life, err := LifeUnder(it)
		if err != nil {
			return "", nil, err
		}
		ok = it.Next()
		if hasLater := ok && bytes.HasPrefix(it.Key(), keys.AppendLifePrefix(nil, name)); hasLater || r.Streams[name] != nil {
			continue
		}
		if hides, err := r.willHide(p, name, life); hides || err != nil {
			return name, life, err
		}
	}
	return "", nil, it.Error()
}

// willHide is false for a tombstoned stream: it has nothing to lose, and its limits cannot be removed.
func (r *RetentionSearch) willHide(p command.Protection, stream string, life *keys.Life) (bool, error) {
	switch {
	case life.Tombstoned > 0:
		return false, nil
	case hasLimits(life) && refusesLimits(p):
		return true, nil
	case life.Truncated <= life.Next:
		return false, nil
	}
	next, err := r.Next(stream) // KurrentDB's $tb may be beyond the end
	return life.Truncated > next, err
}
