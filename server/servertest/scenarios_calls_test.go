//go:build integration

package servertest_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

func (p *scenarioPlayer) do(s *scenarioStep) (any, error) {
	switch s.Do {
	case "ids":
		return p.ids(s)
	case "append":
		writes := s.writes()
		if s.CommandID != "" { // such a step has one event
			id := firn.DeriveID(scenarioCommand(s.CommandID), 0)
			writes[0].Drafts[0].ID, writes[0].Command = id, &firn.Command{ID: id}
			for _, w := range writes {
				if op := w.Schedule; op != nil {
					op.ID = firn.NameID(id, op.Key)
				}
			}
		}
		done, err := p.db.Append(p.ctx, writes...)
		return scenarioAppended(&done), err
	case "read":
		return p.read(s)
	case "copy":
		drafts, err := mapAll(p.db.Read(p.ctx, firn.Query{Stream: s.Stream}), func(e firn.Event) firn.Draft { return firn.Draft{Type: e.Type, Data: e.Data} })
		if err != nil {
			return nil, err
		}
		return p.db.Append(p.ctx, firn.To(s.To, firn.Any, drafts...))
	case "streams":
		return mapAll(p.db.Streams(p.ctx, firn.StreamQuery{Prefix: s.Prefix, Bound: s.At.Point}), func(i firn.StreamInfo) string { return i.Name })
	case "state":
		state, err := p.db.State(p.ctx, firn.StateQuery{Stream: s.Stream, At: s.At.Point})
		return jsonObject{"state": json.RawMessage(state.State), "revision": state.Revision, "partial": state.Partial}, err
	case "delete":
		return p.db.Change(p.ctx, s.Stream, firn.Any, firn.Delete{})
	case "tombstone":
		return p.db.Change(p.ctx, s.Stream, firn.Any, firn.Tombstone{})
	case "truncate":
		return p.db.Change(p.ctx, s.Stream, firn.Any, firn.Truncate{Before: s.Before})
	case "scavenge":
		return p.db.Scavenge(p.ctx, firn.NewID(), nil)
	case "erase":
		e, err := p.db.Erase(p.ctx, firn.EraseRequest{ID: scenarioCommand(s.CommandID), Stream: s.Stream, Subject: s.Subject, Prefix: s.Prefix, DryRun: s.DryRun, Purge: s.Purge, Force: s.Force, AcceptFindings: s.AcceptFindings})
		return scenarioErasure(e), err
	case "erasures":
		return mapAll(p.db.Erasures(p.ctx, firn.Consistency{}), scenarioErasure)
	case "schedule":
		info, err := p.db.Schedule(p.ctx, s.Key)
		return jsonapi.ScheduleOf(&info), err
	case "sql":
		return p.sql(s)
	case "declare":
		return p.declare(s)
	case "group":
		return p.group(s)
	case "decide":
		return p.decide(s)
	case "typed":
		return p.typed(s)
	case "at_once":
		return p.atOnce(s)
	case "burst":
		return p.burst(s)
	case "follow":
		return p.follow(s, s.Checkpoint, []string{})
	case "work":
		return p.work(s)
	case "deliveries":
		return p.deliveries(s)
	case "idle":
		left, err := p.db.WaitUntilIdle(p.ctx, time.Duration(s.WaitMs)*time.Millisecond, s.Groups...)
		return left, err
	case "outstanding":
		found, err := p.db.Outstanding(p.ctx, firn.OutstandingQuery{Stream: s.Stream, From: s.From, Count: uint64(s.Count)})
		return jsonapi.OutstandingOf(&found), err
	case "redeliver":
		return p.redeliver(s)
	case "with_token":
		return nil, p.withToken(s)
	case "repeat":
		return nil, p.repeat(s)
	case "together":
		return p.together(s)
	case "kill_leader":
		return nil, p.killLeader(s)
	}
	return nil, fmt.Errorf("the Go runner has no step %q", s.Do)
}

func mapAll[T, U any](items iter.Seq2[T, error], convert func(T) U) ([]U, error) {
	all := []U{}
	for item, err := range items {
		if err != nil {
			return nil, err
		}
		all = append(all, convert(item))
	}
	return all, nil
}

func scenarioAppended(done *firn.Appended) jsonObject {
	streams, schedules, doomed := jsonObject{}, []string{}, []string{}
	for _, w := range done.Writes {
		streams[w.Stream] = w.LastRevision
	}
	for _, s := range done.Schedules {
		schedules = append(schedules, s.State.String())
		if s.Doomed != "" {
			doomed = append(doomed, s.Key)
		}
	}
	return jsonObject{"position": done.Position, "time": done.Time, "repeated": done.Repeated, "streams": streams, "schedules": schedules, "doomed": doomed}
}

func scenarioErasure(e firn.Erasure) any {
	return struct {
		jsonapi.Erasure
		Repeated bool `json:"repeated"` // also if it is false
	}{jsonapi.ErasureOf(&e), e.Repeated}
}

// recordedAppend is a store that only notes the writes of an append.
type recordedAppend struct {
	firn.Store
	writes []firn.Write
}

func (r *recordedAppend) Append(_ context.Context, writes ...firn.Write) (firn.Appended, error) {
	r.writes = writes
	return firn.Appended{}, nil
}

func (p *scenarioPlayer) ids(s *scenarioStep) (any, error) {
	store, command := &recordedAppend{Store: firn.Memory()}, scenarioCommand(s.Command)
	query := aggregate.Query[int]{Match: firn.Match{{All: true}}, Apply: func(int, firn.Event) (int, error) { return 0, nil }}
	_, err := query.Decide(p.ctx, store, command, func(int) ([]firn.Write, error) {
		two := firn.To("ids-1", firn.Any, firn.Draft{}, firn.Draft{})
		return []firn.Write{two, firn.ScheduleIn(s.Key, 0), firn.RescheduleIn(s.Key, 0), firn.CancelSchedule(s.Key)}, nil
	})
	if err != nil {
		return nil, err
	}
	w := store.writes
	return jsonObject{
		"command": command, "events": []firn.ID{w[0].Drafts[0].ID, w[0].Drafts[1].ID},
		"set": w[1].Schedule.ID, "move": w[2].Schedule.ID, "cancel": w[3].Schedule.ID,
	}, nil
}

func (p *scenarioPlayer) read(s *scenarioStep) (any, error) {
	types, streams, data, erased, faults := []string{}, []string{}, []string{}, []bool{}, []bool{}
	occurrences := []*firn.Occurrence{}
	q := firn.Query{Stream: s.Stream, Category: s.Category, Match: firn.Match(s.Query), Bound: s.At.Point, Backwards: s.Backwards, Limit: s.Limit}
	for e, err := range p.db.Read(p.ctx, q) {
		var compact bytes.Buffer
		if err == nil && len(e.Data) > 0 {
			err = json.Compact(&compact, e.Data)
		}
		if err != nil {
			return nil, err
		}
		types, streams, data = append(types, e.Type), append(streams, e.Stream), append(data, compact.String())
		erased, faults = append(erased, e.Erased), append(faults, e.Fault != nil)
		if o, ok := firn.OccurrenceOf(e); ok {
			occurrences = append(occurrences, &o)
		} else {
			occurrences = append(occurrences, nil)
		}
	}
	return jsonObject{"count": len(types), "types": types, "streams": streams, "json": data, "erased": erased, "faults": faults, "occurrences": occurrences}, nil
}

func (p *scenarioPlayer) sql(s *scenarioStep) (any, error) {
	q := firn.SQLQuery{SQL: s.SQL, Args: s.Args, At: s.At.Point}
	if s.WaitFor != "" {
		if err := json.Unmarshal([]byte(p.recall(s.WaitFor+".position")), &q.Consistency.AtLeast); err != nil {
			return nil, err
		}
	}
	result, err := p.db.SQL(p.ctx, q)
	rows := make([]jsonObject, len(result.Rows))
	for i, row := range result.Rows {
		rows[i] = jsonObject{}
		for j, column := range result.Columns {
			rows[i][column.Name] = row[j]
		}
	}
	return rows, err
}

// declare defines a text unless it is in force. Go programs build that from Define's expectation.
func (p *scenarioPlayer) declare(s *scenarioStep) (any, error) {
	class := map[string]firn.DefinitionClass{"view": firn.ViewDefinition, "fold": firn.FoldDefinition, "upcaster": firn.UpcasterDefinition}[s.Kind]
	d, err := p.db.Define(p.ctx, class, s.Name, []byte(s.Source), firn.None)
	if !errors.Is(err, firn.ErrAlreadyExists) {
		return jsonObject{"version": d.Version}, err
	}
	versions, err := p.db.DefinitionVersions(p.ctx, class, s.Name)
	if err != nil {
		return nil, err
	}
	d = versions[len(versions)-1]
	if !slices.ContainsFunc(versions, func(v firn.Definition) bool { return string(v.Source) == s.Source }) {
		d, err = p.db.Define(p.ctx, class, s.Name, []byte(s.Source), firn.At(firn.Revision(d.Version)))
	}
	return jsonObject{"version": d.Version}, err
}

func (p *scenarioPlayer) group(s *scenarioStep) (any, error) {
	g := firn.Group{Name: s.Name, Category: s.Category, Lease: time.Duration(s.Lease), RetryMin: time.Duration(s.RetryMin), Erasures: s.Erasures}
	g.RetryMax, g.MaxAttempts, g.BypassTypes = time.Duration(s.RetryMax), s.MaxAttempts, s.BypassTypes
	at, err := p.db.CreateGroup(p.ctx, g)
	if errors.Is(err, firn.ErrAlreadyExists) {
		return p.db.UpdateGroup(p.ctx, g)
	}
	return at, err
}

var errScenarioRefused = errors.New("the decision refuses")

func (p *scenarioPlayer) decide(s *scenarioStep) (jsonObject, error) {
	count := func(n int, _ firn.Event) (int, error) {
		steps := s.Meanwhile
		if steps == nil {
			return n + 1, nil
		}
		s.Meanwhile = nil
		return n + 1, p.another().play(steps...)
	}
	readN := func(data []byte) (int, error) {
		var fields struct{ N int }
		err := json.Unmarshal(data, &fields)
		return fields.N, err
	}
	if s.Last {
		count = func(_ int, e firn.Event) (int, error) { return readN(e.Data) }
	}
	state, partial, decisions := 0, false, 0
	decision := func(n int) ([]firn.Write, error) {
		state = n
		if s.States != nil && !slices.Contains(s.States, n) {
			p.t.Errorf("%s was decided on the state %d, want one of %v", s.CommandID, n, s.States)
		}
		full, doubtful := s.Most != nil && n >= *s.Most, s.RefusePartial && partial
		if full || doubtful {
			return nil, errScenarioRefused
		}
		if decisions++; decisions == 1 && s.BeforeAppend != nil {
			return s.writes(), p.another().play(s.BeforeAppend...)
		}
		return s.writes(), nil
	}
	var done firn.Appended
	var err error
	var input any
	if s.Input != "" {
		input = json.RawMessage(s.Input)
	}
	if s.Stream == "" || s.Across {
		query := aggregate.Query[int]{Match: firn.Match(s.Query), Apply: count, Last: s.Last, Idempotent: true, Input: input}
		if s.Across {
			query.Stream, query.Match = s.Stream, firn.Match{{All: true}}
		}
		done, err = query.Decide(p.ctx, p.db, scenarioCommand(s.CommandID), decision)
	} else {
		category, id, _ := strings.Cut(s.Stream, "-")
		kind := aggregate.Type[int]{Category: category, Apply: count, Last: s.Last}
		if s.Fold != "" {
			kind = aggregate.Type[int]{Category: category, Fold: s.Fold, Decode: readN}
		}
		repo := aggregate.New(p.db, kind, aggregate.Options{Idempotent: true}).WithInput(input)
		if s.ConflictsWith != nil {
			repo = repo.ConflictsWith(s.ConflictsWith...)
		}
		_, done, err = repo.Decide(p.ctx, id, scenarioCommand(s.CommandID), func(a aggregate.Aggregate[int]) (drafts []firn.Draft, _ error) {
			partial = a.Partial
			writes, err := decision(a.State)
			for _, w := range writes {
				drafts = append(drafts, w.Drafts...)
			}
			return drafts, err
		})
	}
	if s.Meanwhile != nil {
		p.t.Errorf("%s has folded no event", s.CommandID)
	}
	result := scenarioAppended(&done)
	result["state"], result["partial"], result["decisions"] = state, partial, decisions
	return result, err
}

func (p *scenarioPlayer) burst(s *scenarioStep) (any, error) {
	results, failures := make([]jsonObject, s.Times), make([]error, s.Times)
	var all sync.WaitGroup
	for i := range s.Times {
		all.Go(func() {
			var step scenarioStep
			if failures[i] = json.Unmarshal(bytes.ReplaceAll(s.Step, []byte("{i}"), fmt.Append(nil, i)), &step); failures[i] == nil {
				results[i], failures[i] = p.decide(&step)
			}
		})
	}
	all.Wait()
	ok, decisions := 0, 0
	for i, err := range failures {
		if err == nil {
			ok, decisions = ok+1, decisions+results[i]["decisions"].(int)
		} else if !errors.Is(err, errScenarioRefused) {
			return nil, err
		}
	}
	return jsonObject{"ok": ok, "refused": s.Times - ok, "decisions": decisions}, nil
}

func (p *scenarioPlayer) follow(s *scenarioStep, last firn.Position, seen []string) (any, error) {
	for m, err := range p.db.Subscribe(p.ctx, firn.Query{Category: s.Category, From: firn.PositionPoint(last + 1)}) {
		name, at := m.Event.Type, m.Event.Position
		switch {
		case err != nil:
			return nil, err
		case m.Mark == nil:
		case m.Mark.Kind == firn.CaughtUp && len(seen) >= s.Count:
			return jsonObject{"seen": seen, "checkpoint": m.Mark.At}, nil
		case m.Mark.Kind == firn.LifeMark:
			name, at = jsonapi.Change(m.Mark.Life), m.Mark.At
		case m.Mark.Kind == firn.ErasureMark && s.Erasures:
			name, at = "erasure "+cmp.Or(m.Mark.Erased.Subject, m.Mark.Stream), m.Mark.At
		default:
			continue
		}
		if at <= last {
			return nil, fmt.Errorf("position %d came after %d", at, last)
		}
		seen, last = append(seen, name), at
		if len(seen) == s.Count { // a subscription that keeps up gets no further caught-up mark
			return p.follow(s, last, seen)
		}
	}
	return nil, errors.New("the subscription has ended")
}

func (p *scenarioPlayer) work(s *scenarioStep) (any, error) {
	ctx, stop := context.WithCancel(p.ctx)
	defer stop()
	var mu sync.Mutex
	settled, latest, handled := map[firn.Position]bool{}, map[string]firn.Position{}, 0
	var lastParked firn.Position
	err := client.Handle(ctx, p.db, s.Group, client.HandleOptions{Parallel: s.Concurrency}, func(_ context.Context, d firn.Delivery) error {
		var job struct {
			Fail    uint32
			Park    bool
			SleepMs int `json:"sleep_ms"`
		}
		e, asTold := &d.Event, errors.New("as the scenario says")
		if err := json.Unmarshal(e.Data, &job); err != nil {
			return client.Stop(err)
		}
		if d.Attempt <= job.Fail {
			return asTold
		}
		time.Sleep(time.Duration(job.SleepMs) * time.Millisecond)
		mu.Lock()
		defer mu.Unlock()
		if !settled[e.Position] && !job.Park {
			if e.Position < latest[e.Stream] {
				p.t.Errorf("position %d of %s came after %d", e.Position, e.Stream, latest[e.Stream])
			}
			latest[e.Stream] = e.Position
			handled++
		}
		settled[e.Position] = true
		if len(settled) >= s.Count {
			stop()
		}
		if job.Park {
			lastParked = max(lastParked, e.Position)
			return client.Park(asTold)
		}
		return nil
	})
	var parked uint64
	if err == nil && lastParked > 0 {
		parked, err = p.db.WaitGroup(p.ctx, s.Group, lastParked)
	}
	return jsonObject{"handled": handled, "parked": parked}, err
}

func (p *scenarioPlayer) deliveries(s *scenarioStep) (any, error) {
	ctx, stop := context.WithCancel(p.ctx)
	defer stop()
	var seen []jsonObject
	err := client.Handle(ctx, p.db, s.Group, client.HandleOptions{Parallel: 1}, func(_ context.Context, d firn.Delivery) error {
		var job struct {
			Park    bool
			DelayMs int `json:"delay_ms"`
		}
		if err := json.Unmarshal(d.Event.Data, &job); err != nil {
			return client.Stop(err)
		}
		seen = append(seen, jsonObject{"stream": d.Event.Stream, "type": d.Event.Type, "attempt": d.Attempt, "last_attempt": d.LastAttempt, "replay": d.Replay})
		if len(seen) >= s.Count {
			stop()
		}
		if job.DelayMs != 0 {
			return client.RetryAfter(errors.New("busy"), time.Duration(job.DelayMs)*time.Millisecond)
		}
		if job.Park && !d.Replay {
			return client.Park(errors.New("broken"))
		}
		return nil
	})
	slices.SortStableFunc(seen, func(a, b jsonObject) int { return cmp.Compare(a["stream"].(string), b["stream"].(string)) })
	return seen, err
}

func (p *scenarioPlayer) redeliver(s *scenarioStep) (any, error) {
	by := &s.Select
	done, err := p.db.Redeliver(p.ctx, s.Group, firn.Redelivery{
		IDs: by.IDs, Streams: by.Streams, Types: by.Types, From: by.From.Point, To: by.To.Point,
		Where: by.Where, Through: by.Through, DryRun: s.DryRun,
	})
	return jsonapi.RedeliveredOf(&done), err
}
