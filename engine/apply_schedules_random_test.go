//go:build integration

package engine_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cron"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
)

// TestRandomSchedules compares the engine with firn.Memory while the clock moves in both
// directions, appends are retried, proposals come late and the machine crashes. Then it
// cuts copies, which must have the keys that the store had at the time.
func TestRandomSchedules(t *testing.T) {
	ctx, s := t.Context(), openScheduling(t)
	g := scheduleGenerator{Rand: rand.New(rand.NewPCG(testenv.Seed(t), 28))}
	store := firn.NewMemory(firn.MemoryOptions{Now: func() time.Time { return s.now }, Cron: cron.Parse})
	model := store.(firn.Scheduler)
	same := func(what any, got, want string) {
		t.Helper()
		if got != asStored.Replace(want) {
			t.Fatalf("%s:\n%s from the engine,\n%s from the model; they differ", outcome(what, nil), got, want)
		}
	}
	steps, late := testenv.Rounds(600, 5000), new(command.Fire)
	before := map[firn.Position]map[string]string{}
	pending := map[firn.Position]string{}
	for step := range steps {
		switch n := g.IntN(200); {
		case n < 12:
			stream := g.stream()
			life := []firn.Life{firn.Delete{}, firn.Truncate{Before: 1}, firn.Limits{MaxCount: g.Uint64N(3)}}[g.IntN(3)]
			same(stream, outcome(s.Change(ctx, stream, firn.Any, life)), outcome(store.Change(ctx, stream, firn.Any, life)))
		case n < 150:
			writes := g.append(s.now)
			result := s.Apply(s.item(writes...))[0]
			got := outcome(result.Appended, nil)
			if result.Err != nil {
				got = outcome(nil, result.Err)
			}
			done, err := store.Append(ctx, writes...)
			// An invalid append that also reuses the id of an operation may get either error.
			if got != firn.ErrIDReused.String() || !errors.Is(err, firn.ErrInvalid) {
				same(writes, got, outcome(done, err))
			}
		case n < 180:
			s.now = s.now.Add(time.Duration(g.IntN(8)-2) * time.Second)
		case n < 184:
			s.Apply(&command.PauseSchedules{Paused: true})
			s.must(model.PauseSchedules(ctx))
		case n < 196:
			s.Apply(&command.PauseSchedules{})
			s.must(model.ResumeSchedules(ctx))
		case n < 199:
			stream := g.stream()
			same(stream, outcome(s.Change(ctx, stream, firn.Any, firn.Tombstone{})), outcome(store.Change(ctx, stream, firn.Any, firn.Tombstone{})))
		default:
			s.Crash(50)
			s.Restart() // or the next crash would replay the whole log again
		}
		for fire := s.due(); fire != nil; fire = s.due() {
			fired := s.Apply(fire, late)[0].Appended.Schedules
			late = fire
			if len(fired) == 0 { // they are paused
				break
			}
		}
		status, err := s.Engine().ScheduleStatus()
		status.Now = s.now
		same("status", outcome(status, err), outcome(model.ScheduleStatus(ctx)))
		key := g.key()
		same(key, outcome(s.Engine().Schedule(engine.ScheduleCaller{}, key)), outcome(model.Schedule(ctx, key)))
		info, _ := model.Schedule(ctx, key)
		q := g.query(s.now, info.Cursor())
		same(q, outcomes(s.Engine().Schedules(ctx, q, nil)), outcomes(model.Schedules(ctx, q)))
		if head, _ := s.Engine().Head(); step%(steps/4) == 40 || before[head] != nil {
			before[head] = s.keys()
		}
		if head, _ := s.Engine().Head(); step%10 == 0 {
			pending[head] = sortedOutcomes(model.Schedules(ctx, firn.ScheduleQuery{}))
		}
	}
	for head, want := range pending {
		same(head, sortedOutcomes(s.Engine().Sight(s.now).PendingSchedules(ctx, head, false)), want)
	}
	for _, q := range []firn.Query{{All: true}, {Stream: firn.SchedulesStream}} {
		same("the log", outcomes(s.Read(ctx, q)), outcomes(store.Read(ctx, q)))
	}
	for head, want := range before {
		e, err := s.cutCopy(head)
		s.must(err)
		got := dump(t, e, "")
		maps.DeleteFunc(got, func(key, _ string) bool { return key[0] != 'w' })
		for key, value := range want { // a cut keeps a match that came before it, also if it was noted later
			if strings.HasPrefix(key, "wk") && differOnlyInStop(value, got[key]) {
				got[key] = value
			}
		}
		delete(got, "wm") // verify has checked the totals, and a pause stays
		delete(want, "wm")
		if !maps.Equal(got, want) {
			t.Errorf("cut at %d:\n%q\nwant\n%q", head, got, want)
		}
	}
}

func differOnlyInStop(before, after string) bool {
	same := 0
	for same < min(len(before), len(after)) && before[same] == after[same] {
		same++
	}
	recurrence, hadNoStop := strings.CutPrefix(before[same:], "\x00\x00\x00")
	return strings.HasPrefix(after, before) || hadNoStop && strings.HasSuffix(after, recurrence)
}

// asStored rewords the model's reason, which is an error's message, as fixedtext.Tombstoned, which the engine stores.
var asStored = strings.NewReplacer(", and its name cannot be reused; choose another name", "; its name is out of use for good, choose another")

// whichMatch is the part of a reason that depends on when a store has looked for matches.
var whichMatch = regexp.MustCompile(`condition \d+ failed: the event at position \d+ has matched`)

// outcome describes a result, or the kind of an error.
func outcome(result any, err error) string {
	if e, ok := errors.AsType[*firn.Error](err); ok {
		return e.Kind.String()
	}
	text, failed := json.Marshal(result)
	return fmt.Sprint(whichMatch.ReplaceAllString(string(text), "matched"), errors.Join(err, failed))
}

func outcomes[T any](all iter.Seq2[T, error]) string {
	var text []byte
	for one, err := range all {
		text = fmt.Appendln(text, outcome(one, err))
	}
	return string(text)
}

func sortedOutcomes[T any](all iter.Seq2[T, error]) string {
	return strings.Join(slices.Sorted(strings.Lines(outcomes(all))), "")
}

// scheduleGenerator uses few keys and streams at a time, so that calls meet.
type scheduleGenerator struct {
	*rand.Rand
	sent [][]firn.Write
}

func (g *scheduleGenerator) key() string    { return fmt.Sprint(g.IntN(2), "/", g.IntN(5)) }
func (g *scheduleGenerator) stream() string { return fmt.Sprint("s-", len(g.sent)/20+g.IntN(4)) }
func (g *scheduleGenerator) tags() []string {
	return []string{fmt.Sprint("t:", len(g.sent)/4+g.IntN(9))}
}

func (g *scheduleGenerator) writes(least int) (writes []firn.Write) {
	for range least + g.IntN(2) {
		expect := []firn.Expectation{firn.None, firn.Exists, firn.At(1), firn.Any}[min(g.IntN(18), 3)]
		writes = append(writes, firn.To(g.stream(), expect, firn.Draft{ID: randomID(g.Rand), Type: "T", Data: []byte("{}"), Metadata: []byte("{}"), Tags: g.tags()}))
	}
	if g.IntN(5) == 0 {
		writes = append(writes, firn.Unless(firn.Match{{Tags: g.tags()}}))
	}
	return writes
}

func (g *scheduleGenerator) append(now time.Time) []firn.Write {
	writes := g.writes(0)
	if len(g.sent) > 0 && g.IntN(4) == 0 {
		earlier := g.sent[g.IntN(len(g.sent))]
		if g.IntN(3) > 0 {
			return earlier
		}
		writes = append(writes, earlier[g.IntN(len(earlier))])
	}
	for range 1 + g.IntN(2) {
		key, in := g.key(), time.Duration(g.IntN(8)-1)*time.Second+time.Duration(g.IntN(2))
		w := []firn.Write{
			firn.ScheduleIn(key, in, g.writes(1)...), firn.ScheduleAt(key, now.Add(in), g.writes(1)...),
			firn.RescheduleIn(key, in), firn.RescheduleAt(key, now.Add(in)), firn.CancelSchedule(key),
		}[g.IntN(5)]
		w.Schedule.ID, w.Schedule.RequirePending = randomID(g.Rand), g.IntN(8) == 0
		if w.Schedule.Action == firn.ScheduleSet && g.IntN(3) == 0 {
			g.recur(w.Schedule, now)
		}
		if g.IntN(50) == 0 {
			w.Schedule.ID = firn.ID{1}
		}
		writes = append(writes, w)
	}
	g.sent = append(g.sent, writes)
	return writes
}

func (g *scheduleGenerator) recur(op *firn.ScheduleOp, now time.Time) {
	op.Recurrence = []firn.Recurrence{{Every: time.Second}, {Every: 3 * time.Second}, {Cron: "* * * * *", TimeZone: "UTC"}}[g.IntN(3)]
	op.Recurrence.CatchUp = firn.CatchUp(g.IntN(2))
	if g.IntN(4) == 0 {
		op.Recurrence.Until = now.Add(time.Duration(g.IntN(9)) * time.Second)
	}
	if g.IntN(2) == 0 {
		op.Due, op.In = time.Time{}, nil
	}
}

func (g *scheduleGenerator) query(now time.Time, after firn.ScheduleCursor) firn.ScheduleQuery {
	q := firn.ScheduleQuery{State: firn.ScheduleState(g.IntN(6)), Prefix: g.key()[:g.IntN(3)], ByKey: g.IntN(2) == 0, Limit: g.Uint64N(4)}
	if g.IntN(2) == 0 {
		q.After = after
	}
	if g.IntN(2) == 0 {
		q.DueBy = now.Add(time.Duration(g.IntN(5)) * time.Second)
	}
	return q
}
