package dryrun

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/scratch"
	"github.com/firndb/firn/snapshot"
)

// claimSearch is the part of a [constraintSearch] that finds values which several streams hold.
type claimSearch struct {
	duplicates map[string]*duplicates // by each unique constraint that is new, or whose states change
	unknown    streamCount            // their state or an expression fails

	// The keys of holders are the digest of a claim, and then a stream. They may go to a temporary file,
	// which must not reveal a value, so the salt stays in memory.
	holders scratch.Map
	salt    string
}

type duplicates struct {
	count uint64
	first []string // values, sorted
}

func newClaimSearch() *claimSearch {
	return &claimSearch{duplicates: map[string]*duplicates{}, salt: rand.Text()}
}

func (c *claimSearch) digest(claim snapshot.Claim) []byte {
	sum := sha256.Sum256([]byte(c.salt + claim.Constraint + " " + claim.Value))
	return sum[:]
}

// firstHolders returns streams that hold a value, sorted.
func (c *claimSearch) firstHolders(digest []byte, most int) (streams []string, _ error) {
	err := c.holders.Each(digest, digest, func(key, _ []byte) (bool, error) {
		streams = append(streams, string(key[len(digest):]))
		return len(streams) < most, nil
	})
	return streams, err
}

func (s *constraintSearch) addClaims(ctx context.Context, end *streamEnd) error {
	if len(s.claims.duplicates) == 0 {
		return nil
	}
	if problem := end.problem(); problem != "" {
		s.add(&s.claims.unknown, "%s", problem)
		return nil
	}
	claims, err := s.fold.Claims(ctx, end.state)
	if isOfState(err) {
		s.add(&s.claims.unknown, "%s: %v", end.stream, err)
	} else if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, claim := range claims {
		d := s.claims.duplicates[claim.Constraint]
		if d == nil {
			continue
		}
		digest := s.claims.digest(claim)
		others, err := s.claims.firstHolders(digest, 2)
		if err != nil {
			return err
		}
		if isSecond := len(others) == 1; isSecond {
			d.count++
			d.first = append(d.first, claim.Value)
			slices.Sort(d.first)
			d.first = d.first[:min(len(d.first), s.Samples)]
		}
		if err := s.claims.holders.Set(append(digest, end.stream...), nil); err != nil {
			return err
		}
	}
	return nil
}

// isOfState reports whether an expression has failed because of the state that it got.
func isOfState(err error) bool {
	_, isRefusal := errors.AsType[*snapshot.Refusal](err)
	return isRefusal || errors.Is(err, firn.ErrDamaged)
}

// uniqueFindings returns them without their subject and total.
func (s *constraintSearch) uniqueFindings(sampled bool) (all []Finding, _ error) {
	hasNew := false
	for _, name := range slices.Sorted(maps.Keys(s.claims.duplicates)) {
		hasNew = hasNew || s.isNew[name]
		d, f := s.claims.duplicates[name], Finding{Kind: Broken, Text: firn.UniqueConstraint.Describe(name)}
		switch {
		case d.count > 0:
			f.Harmful, f.Failed = !s.asBefore || s.isNew[name], d.count
			f.Text += fmt.Sprintf(" has stored duplicates: %s with several holders. They stay, and block only new holders", Count(d.count, "value"))
		case sampled:
			f.Text += fmt.Sprintf(" was checked in only %s", Count(s.total, "stream"))
		case s.total > s.claims.unknown.count:
			f.Text += " has no duplicates in " + Count(s.total-s.claims.unknown.count, "stream")
		default:
			continue
		}
		for _, value := range d.first {
			const most = 5
			streams, err := s.claims.firstHolders(s.claims.digest(snapshot.Claim{Constraint: name, Value: value}), most+1)
			if err != nil {
				return nil, err
			}
			if len(streams) > most {
				streams[most] = "…"
			}
			f.Examples = append(f.Examples, clip(value)+": "+strings.Join(streams, ", "))
		}
		all = append(all, f)
	}
	if unknown := &s.claims.unknown; unknown.count > 0 {
		text := fmt.Sprintf("%d of %s may lose their unique values to other streams, because the state or the expression fails", unknown.count, Count(s.total, "stream"))
		all = append(all, Finding{Kind: Broken, Harmful: !s.asBefore || hasNew, Failed: unknown.count, Text: text, Examples: unknown.examples})
	}
	return all, nil
}

// noteIndexBuilds says which appends pause, because the nodes must find the unique values again.
func (c *comparison) noteIndexBuilds(ctx context.Context) error {
	for _, f := range c.after.followers {
		if f.Class != firn.FoldDefinition || f.Fold.Unique() == nil {
			continue
		}
		if !c.recomputes(f) && slices.Equal(c.before.folds[f.Name].Unique(), f.Fold.Unique()) {
			continue
		}
		pauses, err := c.mayHaveStreams(ctx, f.Fold)
		if err != nil {
			return err
		}
		if pauses {
			c.Notes = append(c.Notes, fmt.Sprintf("%s: until the index of its unique values is built, appends that give a stream a new value "+
				"get unavailable, and schedules for the category %s wait", f, f.Fold.Category()))
		}
	}
	return nil
}

// mayHaveStreams reports false only if the caller can see that the categories of some folds are empty.
func (c *comparison) mayHaveStreams(ctx context.Context, folds ...*snapshot.Declared) (bool, error) {
	for i := 0; i < len(folds) && c.Head > 0; i++ {
		prefix := prefixOf(folds[i].Category())
		if !c.mayRead(prefix) {
			return true, nil
		}
		for _, err := range c.store.Streams(ctx, firn.StreamQuery{Prefix: prefix, Bound: firn.PositionPoint(c.Head), Limit: 1}) {
			return true, err
		}
	}
	return false, nil
}
