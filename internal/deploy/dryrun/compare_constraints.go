package dryrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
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
	names     []string // of the constraints that are new, or whose states change
	isSampled bool     // the sample lacks some events of the category
	refused   refusedEvents
	isNew     map[string]bool // by constraint
	asBefore  bool            // the other constraints give the results that they gave before the change

	mu        sync.Mutex
	total     uint64
	broken    map[string]*streamCount // by constraint
	blocked   streamCount             // they will take no appends at all
	unchecked streamCount             // only a snapshot has their last event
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
	s := &constraintSearch{comparison: c, fold: c.after.folds[f.Name], prefix: f.Prefixes[0], broken: map[string]*streamCount{}}
	s.isNew, s.asBefore = map[string]bool{}, c.Evidence[f.Name].keepsVerdicts()
	for _, constraint := range s.fold.Constraints() {
		if before := c.before.folds[f.Name]; before == nil || !before.HasConstraint(s.fold, constraint) {
			s.isNew[constraint.Name] = true
		}
		if c.recomputes(f) || s.isNew[constraint.Name] {
			s.names, s.broken[constraint.Name] = append(s.names, constraint.Name), &streamCount{}
		}
	}
	if len(s.names) == 0 || s.fold.CheckNumbers() != nil { // the store refuses binary numbers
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
	for _, finding := range s.findings() {
		finding.Subject, finding.Total, finding.Sampled = f.String(), s.total, sampled
		c.Findings = append(c.Findings, finding)
	}
	c.Sampled = c.Sampled || sampled
	if refusedBefore := s.asBefore && len(s.isNew) == 0 && !c.Evidence[f.Name].differs; !refusedBefore {
		w := c.observeFollower(f)
		w.more = append(w.more, s.refused.notes(c.NoValues)...)
	}
	return nil
}

// run looks at the sampled streams, and at those that the list of streams shows to be special.
func (s *constraintSearch) run(ctx context.Context) (sawAll bool, _ error) {
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(s.Workers)
	sawAll, err := s.eachCandidate(ctx, func(info firn.StreamInfo) {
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

func (s *constraintSearch) eachCandidate(ctx context.Context, do func(firn.StreamInfo)) (sawAll bool, _ error) {
	q := firn.StreamQuery{Prefix: s.prefix, Bound: firn.PositionPoint(s.Head)}
	sampled := map[string]bool{}
	if !s.All {
		q.Limit = prefixEventsMax + 1
		for name := range s.sample.streams {
			sampled[name] = strings.HasPrefix(name, s.prefix)
		}
	}
	var listed uint64
	for info, err := range s.store.Streams(ctx, q) {
		if err != nil {
			return false, err
		}
		listed++
		isSpecial := hasRetention(&info) || info.Events <= uint64(info.Revision)
		if info.State == firn.Live && (s.All || sampled[info.Name] || isSpecial) {
			do(info)
		}
		delete(sampled, info.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(sampled)) { // they are beyond the limit of the list
		if !sampled[name] {
			continue
		}
		for info, err := range s.store.Streams(ctx, firn.StreamQuery{Prefix: name, Bound: q.Bound, Limit: 1}) {
			if err != nil {
				return false, err
			}
			if info.Name == name && info.State == firn.Live {
				do(info)
			}
		}
	}
	return s.All || listed < q.Limit, nil
}

func hasRetention(info *firn.StreamInfo) bool { return info.MaxAge > 0 || info.MaxCount > 0 }

func (s *constraintSearch) checkStream(ctx context.Context, info *firn.StreamInfo) error {
	if hasRetention(info) {
		s.add(&s.blocked, "%s: it has its own retention policy", info.Name)
		return nil
	}
	r := &checkedReplay{fold: s.fold, refused: &s.refused}
	if hasBeginning := info.Events > uint64(info.Revision); hasBeginning {
		if err := s.replay(ctx, r, s.events, firn.Query{Stream: info.Name}); err != nil {
			return err
		}
		if r.failure != nil || r.last.Stream != "" && r.last.Revision == info.Revision {
			return s.addVerdict(ctx, r)
		}
		r = &checkedReplay{fold: s.fold} // the sample has only its first events, which are counted now
	}
	return s.checkFromSnapshot(ctx, r, info)
}

// checkFromSnapshot starts from the snapshot that a node will use after the change.
func (s *constraintSearch) checkFromSnapshot(ctx context.Context, r *checkedReplay, info *firn.StreamInfo) error {
	from, isPartial, err := s.snapshotAt(ctx, info.Name, firn.PositionPoint(s.Head))
	switch {
	case err != nil:
		return err
	case isPartial:
		s.add(&s.blocked, "%s: its first events are truncated or expired, and no snapshot of this fold covers them", info.Name)
		return nil
	}
	if from != nil && from.Revision == info.Revision { // the constraints need the last event, and the state before it
		if isPartial = info.Events == 0 || info.Revision == 0; !isPartial {
			from, isPartial, err = s.snapshotAt(ctx, info.Name, firn.RevisionPoint(info.Revision-1))
		}
		if isPartial || noevents.Is(err) {
			s.add(&s.unchecked, "%s", info.Name)
			return nil
		} else if err != nil {
			return err
		}
	}
	q := firn.Query{Stream: info.Name}
	if from != nil {
		r.state, q.From = from.State, firn.RevisionPoint(from.Revision+1)
	}
	if err := s.replay(ctx, r, s.store, q); err != nil {
		return err
	}
	return s.addVerdict(ctx, r)
}

func (s *constraintSearch) snapshotAt(ctx context.Context, stream string, bound firn.Point) (_ *firn.Snapshot, isPartial bool, _ error) {
	ctx, cancel := context.WithCancel(ctx) // its events are not read
	defer cancel()
	version := s.after.registry.For(s.fold.Category()).FoldVersion(s.fold.Version(nil))
	loaded, err := s.Load(ctx, firn.LoadQuery{Stream: stream, Fold: s.fold.Name(), Version: version, Bound: bound, Raw: true})
	return loaded.Snapshot, loaded.Partial, err
}

func (s *constraintSearch) replay(ctx context.Context, r *checkedReplay, events Events, q firn.Query) error {
	q.Raw = true
	for stored, err := range events.Read(ctx, s.query(q)) {
		if err != nil {
			return err
		}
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

// addVerdict takes a replay that has reached the end of its stream, or has failed.
func (s *constraintSearch) addVerdict(ctx context.Context, r *checkedReplay) error {
	if r.last.Stream == "" {
		return nil
	}
	var broken []*snapshot.Refusal
	err := r.failure
	if err == nil {
		broken, err = s.fold.Broken(ctx, r.before, r.state, &r.last)
	}
	if r.failure != nil || errors.Is(err, firn.ErrDamaged) {
		s.add(&s.blocked, "%s: the fold fails: %s", nameOf(&r.last), snapshot.Reason(s.fold, &r.last, err))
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
	if all == nil && s.total > 0 {
		return []Finding{{Kind: Broken, Text: fmt.Sprintf("0 of %s break %s", Count(s.total, "stream"), strings.Join(s.names, " or "))}}
	}
	return all
}
