// Package dependents finds the schedules, groups and conditions that a change of an upcaster,
// a schema, a user or a role affects. It asks through the caller's own store, so it finds only what the
// caller may see.
package dependents

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"

	"github.com/firndb/firn"
)

// Store is where the dependents are.
type Store interface {
	Groups(ctx context.Context) ([]firn.Group, error)
	Schedule(ctx context.Context, key string) (firn.ScheduleInfo, error)
	Schedules(ctx context.Context, q firn.ScheduleQuery) iter.Seq2[firn.ScheduleInfo, error]
}

const (
	keysMax  = 100 // of schedules that are named
	namesMax = 5   // in a sentence

	// openedMax limits how many schedules are read for their conditions, which lists lack.
	openedMax = 10_000
)

// Schedules are the pending schedules that a change affects.
type Schedules struct {
	Count     uint64
	Keys      []string // of those that are due first
	Unchecked uint64   // further ones, whose conditions were not read

	opened    int
	unlimited bool
}

func (s *Schedules) add(key string) {
	if s.Count++; s.Count <= keysMax {
		s.Keys = append(s.Keys, key)
	}
}

// open returns the writes of a listed schedule, unless too many have been read.
func (s *Schedules) open(ctx context.Context, store Store, listed *firn.ScheduleInfo) ([]firn.Write, error) {
	if s.opened++; s.opened > openedMax && !s.unlimited {
		s.Unchecked++
		return nil, nil
	}
	info, err := store.Schedule(ctx, listed.ID.String()) // several teams may use its key
	if errors.Is(err, firn.ErrNotFound) {
		return nil, nil // it was replaced meanwhile
	}
	return info.Writes, err
}

// addIf reads a schedule, and adds it if one of its writes is affected.
func (s *Schedules) addIf(ctx context.Context, store Store, listed *firn.ScheduleInfo, affected func(*firn.Write) bool) error {
	writes, err := s.open(ctx, store, listed)
	for i := range writes {
		if affected(&writes[i]) {
			s.add(listed.Key)
			break
		}
	}
	return err
}

// notes describes the schedules. what completes the sentence "pending schedules …".
func (s *Schedules) notes(what string) (notes []string) {
	if s.Count > 0 {
		notes = append(notes, fmt.Sprintf("pending schedules %s: %d (%s)", what, s.Count, some(s.Keys)))
	}
	if s.Unchecked > 0 {
		notes = append(notes, fmt.Sprintf("%d further pending schedules were not checked, and may be affected too", s.Unchecked))
	}
	return notes
}

// some quotes the first names.
func some(names []string) string {
	var quoted []string
	for _, name := range names[:min(len(names), namesMax)] {
		quoted = append(quoted, fmt.Sprintf("%.128q", name))
	}
	if len(names) > namesMax {
		quoted = append(quoted, "…")
	}
	return strings.Join(quoted, ", ")
}
