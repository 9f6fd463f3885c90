package dryrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/snapshot"
)

// constraintSearch finds the streams for which a fold's constraints will refuse appends. A stream
// breaks a constraint if that does not hold after its last event.
type constraintSearch struct {
	*comparison
	fold      *snapshot.Declared
	prefix    string
	names     []string // of those under the key constraints that are new, or whose states change
	isSampled bool     // the sample lacks some events of the category
	refused   refusedEvents
	isNew     map[string]bool // by constraint
	asBefore  bool            // the other constraints give the results that they gave before the change

	counted func() // is called for each event

	mu        sync.Mutex
	total     uint64
	broken    map[string]*streamCount // by constraint
	blocked   streamCount             // they will take no appends at all
	unchecked streamCount             // only a snapshot has their last event
	claims    *claimSearch
	sums      *foldSums
}

func (c *comparison) newConstraintSearch(fold *snapshot.Declared) *constraintSearch {
	return &constraintSearch{
		comparison: c, fold: fold, prefix: prefixOf(fold.Category()), isNew: map[string]bool{}, broken: map[string]*streamCount{},
		claims: newClaimSearch(), sums: &foldSums{amounts: map[unit]snapshot.Amounts{}},
	}
}

// streamCount counts streams, and keeps the first by name as examples.
type streamCount struct {
	count    uint64
	examples []string
}

func (s *constraintSearch) add(to *streamCount, format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	to.count++
	to.examples = append(to.examples, fmt.Sprintf(format, args...))
	slices.Sort(to.examples)
	to.examples = to.examples[:min(len(to.examples), s.Samples)]
}

// findBrokenStreams adds the findings for a follower that changes, if it is a fold with constraints.
func (c *comparison) findBrokenStreams(caller context.Context, f *Follower) error {
	if f.Class != firn.FoldDefinition || c.Head == 0 {
		return nil
	}
	s, before, hasWork := c.newConstraintSearch(c.after.folds[f.Name]), c.before.folds[f.Name], false
	defer s.claims.holders.Clear()
	s.asBefore = c.Evidence[f.Name].keepsVerdicts()
	s.claims.weak, s.claims.moves = c.newUniques(s.fold), before != nil && before.Lenient() && !s.fold.Lenient()
	for _, constraint := range s.fold.AllConstraints() {
		name := constraint.Name
		if !slices.Contains(before.AllConstraints(), constraint) || !slices.Equal(before.ConstraintTypes(name), s.fold.ConstraintTypes(name)) {
			s.isNew[name] = true
		} else if isMoved := s.claims.moves && constraint.Type == firn.UniqueConstraint; !c.recomputes(f) && !isMoved && !c.Check {
			continue
		}
		hasWork = true
		switch constraint.Type {
		case firn.UniqueConstraint:
			s.claims.duplicates[name] = &duplicates{}
		case "":
			s.names, s.broken[name] = append(s.names, name), &streamCount{}
		}
	}
	s.asBefore = s.asBefore || !c.recomputes(f) && len(s.isNew) == 0
	if !hasWork || s.fold.CheckNumbers() != nil { // the store refuses binary numbers
		return nil
	}
	ctx, deadline := caller, time.Now().Add(cmp.Or(c.sampleLasts, sampleLasts))
	if !c.All {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(caller, deadline)
		defer cancel()
	}
	s.isSampled = c.sample.lacks(f.Prefixes)
	sawAll, err := s.run(ctx)
	if isLate := !c.All && caller.Err() == nil && !time.Now().Before(deadline); err != nil && !isLate {
		return err
	}
	sampled := s.isSampled || !sawAll || err != nil
	ofUnique, err := s.uniqueFindings(sampled)
	if err != nil {
		return err
	}
	for _, finding := range append(s.findings(), ofUnique...) {
		finding.Subject, finding.Total, finding.Sampled = f.String(), s.total, sampled
		c.Findings = append(c.Findings, finding)
	}
	c.Sampled = c.Sampled || sampled
	if c.All {
		c.foldSums[f.Name] = s.sums
	}
	w := c.observeFollower(f)
	w.more = append(w.more, s.refused.notes(c.NoValues, func(e *checkedEvent) bool {
		was := c.before.follower(f)
		keepsRule := was != nil && before.Constrained() && was.On[was.ruleName(&e.event)] == f.On[f.ruleName(&e.event)]
		return keepsRule && !s.isNew[e.refusal.Constraint] && !c.stepsChange(s.fold.Category()) && (e.refusal.Constraint == "" || s.asBefore)
	})...)
	return nil
}

// run looks at the sampled streams, and at those that the list of streams shows to be special.
func (s *constraintSearch) run(ctx context.Context) (sawAll bool, err error) {
	if s.counted, err = s.countEvents(ctx, "the constraints of the fold "+s.fold.Name(), []string{s.prefix}); err != nil {
		return false, err
	}
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(s.Workers)
	sawAll, err = s.eachListed(ctx, s.prefix, func(info firn.StreamInfo, isSampled bool) {
		if isSpecial := hasRetention(&info) || info.Events <= uint64(info.Revision); !isSampled && !isSpecial {
			return
		}
		workers.Go(func() error {
			err := s.checkStream(ctx, &info)
			if noevents.Is(err) {
				return nil
			}
			if err == nil {
				s.mu.Lock()
				defer s.mu.Unlock()
				s.total++
			}
			return err
		})
	})
	if failed := workers.Wait(); failed != nil {
		return false, failed
	}
	return sawAll, err
}

func hasRetention(info *firn.StreamInfo) bool { return info.MaxAge > 0 || info.MaxCount > 0 }

func (s *constraintSearch) checkStream(ctx context.Context, info *firn.StreamInfo) error {
	end, err := s.replayStream(ctx, info)
	if err != nil {
		return err
	}
	if !hasRetention(info) { // it takes no appends, whatever its state is
		if err := s.addVerdict(ctx, end); err != nil {
			return err
		}
	}
	if err := s.addClaims(ctx, end); err != nil {
		return err
	}
	problem, err := s.addAmounts(ctx, end)
	if hasRetention(info) {
		problem = info.Name + ": it has its own retention policy"
	}
	if problem != "" {
		s.add(&s.blocked, "%s", problem)
	}
	return err
}

// streamEnd is how far the replay of a stream has come.
type streamEnd struct {
	*checkedReplay
	stream       string
	isPartial    bool // its state cannot be computed, because events are missing
	onlySnapshot bool // it has a state, but no last event
}

// problem says why the state cannot be computed, as an example; "" if it can.
func (e *streamEnd) problem() string {
	switch {
	case e.isPartial:
		return e.stream + ": its first events are truncated or expired, and no snapshot of this fold covers them"
	case e.failure != nil:
		return fmt.Sprintf("%s: the fold fails: %s", nameOf(&e.last), snapshot.Reason(e.fold, &e.last, e.failure))
	}
	return ""
}

func (s *constraintSearch) replayStream(ctx context.Context, info *firn.StreamInfo) (*streamEnd, error) {
	end := &streamEnd{checkedReplay: &checkedReplay{fold: s.fold, refused: &s.refused}, stream: info.Name}
	if hasBeginning := info.Events > uint64(info.Revision); hasBeginning {
		if err := s.replay(ctx, end.checkedReplay, s.events, firn.Query{Stream: info.Name}); err != nil {
			return nil, err
		}
		if end.failure != nil || end.last.Stream != "" && end.last.Revision == info.Revision {
			return end, nil
		}
		end.checkedReplay = &checkedReplay{fold: s.fold} // the sample has only its first events, which are counted now
	}
	return end, s.replayFromSnapshot(ctx, end, info)
}

// replayFromSnapshot starts from the snapshot that a node will use after the change.
func (s *constraintSearch) replayFromSnapshot(ctx context.Context, end *streamEnd, info *firn.StreamInfo) error {
	from, isPartial, err := s.snapshotAt(ctx, s.fold, info.Name, firn.PositionPoint(s.Head))
	if end.isPartial = isPartial; isPartial || err != nil {
		return err
	}
	if newest := from; from != nil && from.Revision == info.Revision { // the constraints need the last event, and the state before it
		if isPartial = info.Events == 0 || info.Revision == 0; !isPartial {
			from, isPartial, err = s.snapshotAt(ctx, s.fold, info.Name, firn.RevisionPoint(info.Revision-1))
		}
		if isPartial || noevents.Is(err) {
			end.state, end.onlySnapshot = newest.State, true
			return nil
		} else if err != nil {
			return err
		}
	}
	q := firn.Query{Stream: info.Name}
	if from != nil {
		end.state, q.From = from.State, firn.RevisionPoint(from.Revision+1)
	}
	return s.replay(ctx, end.checkedReplay, s.store, q)
}

func (s *constraintSearch) replay(ctx context.Context, r *checkedReplay, events Events, q firn.Query) error {
	q.Raw = true
	for stored, err := range events.Read(ctx, s.query(q)) {
		if err != nil {
			return err
		}
		s.counted()
		e, err := s.after.shown(ctx, stored)
		if err != nil {
			return err
		}
		if err := r.apply(ctx, &e.Event); err != nil || r.failure != nil {
			return err
		}
	}
	return nil
}

// addVerdict evaluates the fold's key constraints. If it cannot read the state, that becomes the stream's failure.
func (s *constraintSearch) addVerdict(ctx context.Context, r *streamEnd) error {
	if r.onlySnapshot && len(s.names) > 0 {
		s.add(&s.unchecked, "%s", r.stream)
	}
	if r.last.Stream == "" || r.failure != nil {
		return nil
	}
	broken, err := s.fold.Broken(ctx, r.before, r.state, &r.last)
	if errors.Is(err, firn.ErrDamaged) {
		r.failure = err
		return nil
	}
	for _, refusal := range broken {
		switch streams := s.broken[refusal.Constraint]; {
		case streams == nil:
		case refusal.Cause != nil:
			s.add(streams, "%s: %v", nameOf(&r.last), refusal.Cause)
		default:
			s.add(streams, "%s: the state is %s", nameOf(&r.last), clip(string(r.state)))
		}
	}
	return err
}

// findings returns them without their subject and total.
func (s *constraintSearch) findings() (all []Finding) {
	add := func(kind FindingKind, streams *streamCount, what string, harmful bool) {
		if streams.count > 0 {
			text := fmt.Sprintf("%d of %s %s", streams.count, Count(s.total, "stream"), what)
			all = append(all, Finding{Kind: kind, Harmful: harmful, Failed: streams.count, Text: text, Examples: streams.examples})
		}
	}
	for _, name := range s.names {
		add(Broken, s.broken[name], fmt.Sprintf("already %s the constraint %s", agreeing(s.broken[name].count, "break"), name), !s.asBefore || s.isNew[name])
	}
	add(Broken, &s.blocked, "will refuse all appends", !s.asBefore)
	add(Unchecked, &s.unchecked, "may break a constraint; only a snapshot has the last event", !s.asBefore || len(s.isNew) > 0)
	if all == nil && s.total > 0 && len(s.names) > 0 {
		return []Finding{{Kind: Broken, Text: fmt.Sprintf("0 of %s break %s", Count(s.total, "stream"), strings.Join(s.names, " or "))}}
	}
	return all
}
