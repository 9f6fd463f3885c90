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
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/internal/scratch"
	"github.com/firndb/firn/snapshot"
)

// claimSearch is the part of a [constraintSearch] that finds values which several streams hold.
type claimSearch struct {
	duplicates map[string]*duplicates // by each unique constraint that is new, or whose states change
	unknown    streamCount            // their state or an expression fails, so they block all claims
	freed      streamCount            // likewise, but they hold nothing
	weak       []*newUnique
	moves      bool // the fold was lenient, and will not be

	// The keys of holders are the digest of a claim, and then a stream. They may go to a temporary file,
	// which must not reveal a value, so the salt stays in memory.
	holders scratch.Map
	salt    string
}

type duplicates struct {
	count   uint64
	first   []string // values, sorted
	hasTime bool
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
	failing := &s.claims.unknown
	if end.isPartial || end.hasErased || s.fold.Lenient() {
		failing = &s.claims.freed
	}
	if problem := end.problem(); problem != "" {
		s.add(failing, "%s", problem)
		return nil
	}
	claims, err := s.fold.Claims(ctx, end.state)
	if isOfState(err) {
		s.add(failing, "%s: %v", end.stream, err)
	} else if err != nil {
		return err
	}
	state, _ := jq.Decode(end.state) // Claims has reported an error
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.claims.weak {
		u.add(end.stream, state, claims)
	}
	for _, claim := range claims {
		d := s.claims.duplicates[claim.Constraint]
		if d == nil {
			continue
		}
		if claim.HasTime {
			s.claimsTimes[s.fold.Name()] = true
		}
		digest := s.claims.digest(claim)
		others, err := s.claims.firstHolders(digest, 2)
		if err != nil {
			return err
		}
		if isSecond := len(others) == 1; isSecond {
			d.count++
			d.hasTime = d.hasTime || claim.HasTime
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
	hasNew, failing := false, s.claims.unknown.count+s.claims.freed.count
	for _, name := range slices.Sorted(maps.Keys(s.claims.duplicates)) {
		hasNew = hasNew || s.isNew[name]
		d, f := s.claims.duplicates[name], Finding{Kind: Broken, Text: firn.UniqueConstraint.Describe(name)}
		switch {
		case d.count > 0:
			f.Harmful, f.Failed = !s.asBefore || s.isNew[name] || s.claims.moves && d.hasTime, d.count
			f.Text += fmt.Sprintf(" has stored duplicates: %s with several holders. They stay, and block only new holders", Count(d.count, "value"))
		case sampled:
			f.Text += fmt.Sprintf(" was checked in only %s", Count(s.total, "stream"))
		case s.total > failing:
			f.Text += " has no duplicates in " + Count(s.total-failing, "stream")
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
	add := func(streams *streamCount, what string, harmful bool) {
		if streams.count > 0 {
			text := fmt.Sprintf("%d of %s %s, because the state or the expression fails", streams.count, Count(s.total, "stream"), what)
			all = append(all, Finding{Kind: Broken, Harmful: harmful, Failed: streams.count, Text: text, Examples: streams.examples})
		}
	}
	add(&s.claims.freed, "may lose their unique values to other streams", !s.asBefore || hasNew)
	add(&s.claims.unknown, "will block all new unique values", !s.asBefore || hasNew || s.claims.moves)
	return all, nil
}

// noteIndexBuilds says which appends pause, because the nodes must find the unique values again.
func (c *comparison) noteIndexBuilds(ctx context.Context) error {
	for _, f := range c.after.followers {
		if f.Class != firn.FoldDefinition || f.Fold.Unique() == nil {
			continue
		}
		if before := c.before.folds[f.Name]; before != nil && c.before.uniqueBuild(before) == c.after.uniqueBuild(f.Fold) {
			if c.claimsTimes[f.Name] {
				c.Notes = append(c.Notes, fmt.Sprintf("%s: until the index of its unique values is checked, appends that give a stream a new timestamp get unavailable", f))
			}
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

// uniqueBuild differs for two folds if a node keeps another index for each.
func (s *side) uniqueBuild(fold *snapshot.Declared) string {
	return fmt.Sprint(fold.Category(), s.registry.For(fold.Category()).FoldVersion(fold.Version(nil)), fold.Unique())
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
