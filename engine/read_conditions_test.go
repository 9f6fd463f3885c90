//go:build integration

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/internal/testing/testenv"
)

// hiddenMatches returns an indexed store whose streams are expired (old), deleted (gone) and visible (live),
// in turns. Events have the tag of their category, and side:0 or side:1.
func hiddenMatches(t *testing.T, events int) *scheduling {
	s := &scheduling{t: t, now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)}
	s.Store = newest(enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 900}, Now: func() time.Time { return s.now }}))
	s.grow(events)
	s.life(firn.CategoriesStream, firn.Limits{Category: "old", MaxAge: time.Minute})
	s.now = s.now.Add(time.Hour)
	return s
}

func (s *scheduling) grow(events int) {
	for range events / 300 {
		var writes []firn.Write
		id := firn.NewID()
		for i := range 300 {
			category := []string{"old", "gone", "live"}[i%3]
			writes = append(writes, orderEvent(fmt.Sprint(category, "-", id), category, category, fmt.Sprint("side:", i%2)))
		}
		s.do(s.item(writes...))
		s.life(fmt.Sprint("gone-", id), firn.Delete{})
	}
	_, err := s.Engine().IndexTags(s.t.Context())
	s.must(err)
}

// cleared returns an item with the result of a search, and the steps of that search.
func (s *scheduling) cleared(item command.Item) (command.Item, uint64) {
	before := s.Engine().SearchSteps()
	cleared, err := s.Engine().SearchConditions(s.t.Context(), item, func() time.Time { return s.now })
	s.must(err)
	return command.WithCleared(item, cleared), s.Engine().SearchSteps() - before
}

// appliesQuickly fails if Apply searches for an item.
func (s *scheduling) appliesQuickly(item command.Item) {
	s.t.Helper()
	item, _ = s.cleared(item)
	before := s.Engine().Progress()
	s.do(item)
	if steps := s.Engine().Progress() - before; steps > 500 { // Pebble's writes count too
		s.t.Errorf("Apply takes %d steps for %+v", steps, item)
	}
}

func TestCostlyConditionsAreSearchedBeforeApply(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 6000)
	for name, unless := range map[string]firn.Write{
		"expired":      firn.Unless(tagged("old")),
		"deleted":      firn.Unless(tagged("gone")),
		"elsewhere":    firn.Unless(tagged("live")).InCategory("gone"),
		"two tags":     firn.Unless(firn.Match{{Tags: []string{"side:0", "side:1"}}}),
		"tag and type": firn.Unless(firn.Match{{Tags: []string{"live"}, Types: []string{"gone"}}}),
	} {
		s.appliesQuickly(s.item(unless, dueEvent("due-1", "")))
		if _, steps := s.cleared(s.item(unless)); steps > 50 {
			t.Errorf("%s: the second search takes %d steps", name, steps)
		}
		s.appliesQuickly(s.item(firn.ScheduleIn(name, 0, unless, dueEvent("due-1", ""))))
		s.appliesQuickly(s.due())
		if state := s.show(name).State; state != firn.ScheduleFired {
			t.Errorf("%s: the schedule is %v", name, state)
		}
	}
}

func TestScavengeLeavesLongSearchToReview(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 0)
	s.do(s.item(firn.ScheduleIn("a", 0, firn.Unless(firn.Match{{Tags: []string{"side:0", "side:1"}}}), dueEvent("due-1", ""))))
	s.do(s.item(firn.ScheduleIn("b", 0, firn.Unless(tagged("gone")), dueEvent("due-1", ""))))
	s.grow(18000)
	s.Apply(&command.Scavenge{ID: firn.NewID()})
	if !s.Engine().ReviewingSchedules() {
		t.Fatal("the scavenge has searched")
	}
	s.appliesQuickly(new(command.ReviewSchedules))
	swept(t, s.Engine())
	s.do(s.due())
	if a, b := s.show("a").State, s.show("b").State; a != firn.ScheduleFired || b != firn.ScheduleSkipped {
		t.Errorf("the schedules are %v and %v", a, b)
	}
}

func TestOutdatedSearchIsNotUsed(t *testing.T) {
	t.Parallel()
	for name, reveal := range map[string]func(*scheduling){
		"retention": func(s *scheduling) { s.life(firn.CategoriesStream, firn.Limits{Category: "old"}) },
		"upcaster":  func(s *scheduling) { renameType(s.Store, "live", "old") },
		"clock":     func(s *scheduling) { s.now = s.now.Add(-time.Hour) },
	} {
		s := hiddenMatches(t, 1200)
		plain := s.item(firn.Unless(firn.Match{{Types: []string{"old", "gone"}}}))
		item, _ := s.cleared(plain)
		reveal(s)
		again, _ := s.cleared(plain)
		s.Restart()
		if err := s.Apply(item)[0].Err; !engine.IsStale(err) {
			t.Errorf("%s: a costly search gets %v", name, err)
		}
		item.(*command.Searched).Cleared.Costly = false
		for i, result := range s.Apply(item, again) {
			if result.Err == nil || result.Err.Condition == nil {
				t.Errorf("%s: item %d gets %v, want a conflict", name, i, result.Err)
			}
		}
	}
}

func TestLimitsOfStreamOutdateSearch(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 1200)
	s.do(s.item(slices.Repeat([]firn.Write{orderEvent("old-1", "A")}, 3)...))
	for _, step := range []struct {
		limits firn.Limits
		stale  bool
	}{
		{firn.Limits{MaxCount: 2}, false}, // the category's max age stays
		{firn.Limits{MaxCount: 3}, true},
		{firn.Limits{MaxCount: 4}, false},
		{firn.Limits{MaxAge: time.Hour}, true},
		{firn.Limits{}, false},
		{firn.Limits{MaxAge: time.Second}, false},
		{firn.Limits{}, true},
	} {
		item, _ := s.cleared(s.item(firn.Unless(tagged("gone"))))
		s.life("old-1", step.limits)
		if err := s.Apply(item)[0].Err; engine.IsStale(err) != step.stale {
			t.Errorf("after %+v the append gets %v", step.limits, err)
		}
	}
}

func TestSearchEndsWithItsBudgetOrContext(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 1800)
	item, now := s.item(firn.Unless(tagged("gone"))), func() time.Time { return s.now }
	if _, ok := s.Engine().SearchCheapConditions(t.Context(), s.item(firn.Unless(tagged("new"))), now); !ok {
		t.Error("a new tag is costly")
	}
	if _, ok := s.Engine().SearchCheapConditions(t.Context(), item, now); ok {
		t.Error("600 deleted matches are cheap")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Engine().SearchConditions(ctx, item, now); !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled search gets %v", err)
	}
	s.cleared(item)
	if cleared, ok := s.Engine().SearchCheapConditions(t.Context(), item, now); !ok || !cleared.Costly {
		t.Errorf("a remembered search gets %+v, %t", cleared, ok)
	}
}

func TestRecentRareTagIsLeftToApply(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 600)
	s.do(s.item(firn.Unless(tagged("new")), orderEvent("live-1", "A", "new")))
	for tag, want := range map[string]bool{"new": false, "unused": false, "gone": true} {
		if _, steps := s.cleared(s.item(firn.Unless(tagged(tag)))); (steps > 0) != want {
			t.Errorf("the search for %s takes %d steps", tag, steps)
		}
	}
}

func TestRandomTagsAreClaimedOnce(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 300)
	random, used := rand.New(rand.NewPCG(testenv.Seed(t), 1)), map[string]bool{}
	shortcuts := 0
	for round := range 300 { // more than two layers
		if round%40 == 0 {
			s.grow(0)
		}
		var items []command.Item
		var want []bool
		for range 10 {
			tag := fmt.Sprint("mail:", random.IntN(4000))
			if random.IntN(10) == 0 {
				tag = fmt.Sprint("batch:", len(used)/10)
			}
			item, steps := s.cleared(s.item(firn.Unless(tagged(tag)), orderEvent("live-1", "A", tag)))
			if steps == 1 {
				shortcuts++
			}
			items, want = append(items, item), append(want, used[tag])
			used[tag] = true
		}
		for i, result := range s.Apply(items...) {
			if (result.Err != nil) != want[i] {
				t.Fatalf("item %d gets %v, want a conflict: %t", i, result.Err, want[i])
			}
		}
	}
	if shortcuts == 0 {
		t.Error("no unused tag was cleared with one seek")
	}
}

// growMixed adds and indexes events with the tag "a" in the category old, between other events.
func (s *scheduling) growMixed(pairs int) {
	pair := []firn.Write{orderEvent("old-1", "A", "a"), orderEvent("live-1", "A")}
	s.do(s.item(slices.Repeat(pair, pairs)...))
	s.do(s.item(orderEvent("old-2", "A"))) // so the postings keep the category
	s.grow(0)
}

func TestSearchSkipsKnownCategoriesOfTag(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 0)
	for range 20 {
		s.growMixed(300)
	}
	s.grow(1800)
	s.now = s.now.Add(time.Hour)
	s.cleared(s.item(firn.Unless(tagged("a"))))
	other := firn.Unless(firn.Match{{Tags: []string{"a"}, Types: []string{"A"}}})
	for _, unless := range []firn.Write{other, other.InCategory("live")} {
		item, steps := s.cleared(s.item(unless))
		if costly := item.(*command.Searched).Cleared.Costly; steps > 50 || !costly {
			t.Errorf("%+v takes %d steps, and is costly: %t", unless.Condition, steps, costly)
		}
	}
}

func TestRandomKnownCategoriesChangeNoAnswer(t *testing.T) {
	t.Parallel()
	s, random := hiddenMatches(t, 0), rand.New(rand.NewPCG(testenv.Seed(t), 1))
	s.do(s.item(orderEvent("old-kept", "A")))
	for round := range 40 {
		s.growMixed(1 + random.IntN(300))
		stream := []string{"old-kept", "old", "-1", "older-1", fmt.Sprint("c", round, "-1")}[min(4, random.IntN(10))]
		s.do(s.item(orderEvent(stream, fmt.Sprint("T", round), "a")))
		s.life("old-kept", firn.Limits{MaxAge: time.Duration(random.IntN(40)) * time.Minute})
		s.life(firn.CategoriesStream, firn.Limits{Category: "old", MaxAge: time.Duration(random.IntN(10)) * time.Minute})
		s.now = s.now.Add(time.Minute)
		head, _ := s.Engine().Head()
		for range 8 {
			m := firn.Match{{Tags: []string{"a"}, Types: []string{"A", fmt.Sprint("T", random.IntN(round+1))}}}
			w := firn.UnlessSince(m, firn.Mark{At: firn.Position(random.IntN(2) * random.IntN(int(head)))})
			plain := s.item([]firn.Write{w, w, w.InCategory("older"), w.InPrefix("c"), w.InPrefix("old-k")}[random.IntN(5)])
			item, _ := s.cleared(plain)
			if want, got := resultLines(s.Apply(plain)), resultLines(s.Apply(item)); got != want {
				t.Fatalf("round %d: %v is answered with\n%sand without a search with\n%s", round, m, got, want)
			}
		}
	}
}

func TestSearchSkipsExpiredEvents(t *testing.T) {
	t.Parallel()
	const events, visible = 9000, 4501
	// The streams that have the one visible event.
	for _, stream := range []string{"old-kept", "old", "older-1", "-1"} {
		s := hiddenMatches(t, 0)
		old := slices.Repeat([]firn.Write{orderEvent("old-1", "A", "a")}, 900)
		for n := 0; n < events; n += len(old) {
			if n+1 == visible {
				s.do(s.item(orderEvent(stream, "A", "a")))
			}
			s.do(s.item(old...))
		}
		s.life("old-kept", firn.Limits{MaxAge: 2 * time.Hour})
		s.Restart()
		s.grow(0)
		s.now = s.now.Add(time.Hour)
		all := firn.Unless(tagged("a"))
		for _, unless := range []firn.Write{all, all.InCategory("old"), all.InPrefix("ol"), all.InPrefix("old-")} {
			item, steps := s.cleared(s.item(unless))
			err := s.Apply(item)[0].Err
			if found := err != nil && err.Stream == stream; found != unless.Condition.Covers(stream) || steps > 300 {
				t.Errorf("with %s, %+v gets %v after %d steps", stream, unless.Condition, err, steps)
			}
		}
	}
}

func TestRarestTagLeads(t *testing.T) {
	t.Parallel()
	s := hiddenMatches(t, 0)
	const rare = 20
	for range rare {
		s.grow(300)
		s.do(s.item(orderEvent("live-1", "A", "rare", "live")))
	}
	s.cleared(s.item(firn.Unless(tagged("warm-up"))))
	for _, tags := range [][]string{{"rare", "live"}, {"live", "rare"}, {"side:0", "side:1", "rare"}} {
		_, steps := s.cleared(s.item(firn.Unless(firn.Match{{Tags: tags, Types: []string{"live"}}})))
		most := uint64(2*rare - 1) // the other tags are not asked about each event
		if len(tags) > 2 {
			most = 10 * rare // the two that never meet may lead until the next ranking
		}
		if steps == 0 || steps > most {
			t.Errorf("%v take %d steps for %d events of the rare tag", tags, steps, rare)
		}
	}
}

// clearingRun gives the same items to two engines. Only one gets the results of searches, and
// other items come between a search and its item.
type clearingRun struct {
	*erasingLeader
	plain, leader *logged
	now           time.Time
	rule          []command.Item
	used, stale   int
}

func (r *clearingRun) stream() string {
	return fmt.Sprintf("%s-%d-with-a-long-name", r.category(), r.IntN(3))
}

func (r *clearingRun) category() string { return []string{"s", "so", "t"}[r.IntN(3)] }

func (r *clearingRun) encode(writes ...firn.Write) command.Item {
	encoded, err := command.EncodeWrites(r.t.Context(), writes)
	r.plain.must(err)
	return &command.Append{Writes: encoded}
}

func (r *clearingRun) events(count int) command.Item {
	var writes []firn.Write
	for range count {
		n := int(2 * r.ExpFloat64())
		writes = append(writes, firn.To(r.stream(), firn.Any, firn.Draft{
			Type: []string{"Named", "Other"}[r.IntN(2)], Data: fmt.Appendf(nil, `{"name":"%d"}`, n),
			Tags: []string{fmt.Sprint("mail:", n), fmt.Sprint("side:", r.IntN(2))},
		}))
	}
	return r.encode(writes...)
}

func (r *clearingRun) conditional() command.Item {
	n := r.IntN(8)
	tags := [][]string{nil, {"side:0", "side:1"}, {fmt.Sprint("mail:", n)}, {"side:0", fmt.Sprint("name:", n)}}
	item := firn.MatchItem{Tags: tags[r.IntN(len(tags))], Types: [][]string{nil, {"Named"}}[r.IntN(2)]}
	item.All = item.Tags == nil && item.Types == nil
	w := firn.UnlessSince(firn.Match{item}, firn.Mark{At: firn.Position(r.IntN(2) * r.IntN(500))})
	w = []firn.Write{w, w, w.InCategory(r.category()), w.InPrefix(r.stream()[:1+r.IntN(4)]), w.InStream(r.stream())}[r.IntN(5)]
	if r.IntN(8) == 0 {
		w = firn.ScheduleIn(fmt.Sprint(n), time.Duration(r.IntN(60))*time.Second, w, dueEvent("due-1", ""))
	}
	return r.encode(w)
}

func (r *clearingRun) disturbance() command.Item {
	limits := firn.Limits{MaxAge: time.Duration(r.IntN(5)) * 10 * time.Second, MaxCount: []uint64{0, 0, 20}[r.IntN(3)]}
	switch k := r.IntN(40); {
	case k < 8:
		limits.Category = r.category()
		return &command.Change{ID: firn.NewID(), Stream: []byte(firn.CategoriesStream), Life: limits}
	case k < 14:
		life := []firn.Life{limits, firn.Limits{}, firn.Delete{}, firn.Truncate{Before: 100}}[r.IntN(4)]
		return &command.Change{ID: firn.NewID(), Stream: []byte(r.stream()), Life: life}
	case k < 15:
		return &command.Scavenge{ID: firn.NewID()}
	case k < 16:
		return r.erasure()
	case k < 18 && len(r.rule) > 0:
		next := r.rule[0]
		r.rule = r.rule[1:]
		return next
	}
	return r.events(30)
}

func (r *clearingRun) search(item command.Item) command.Cleared {
	cleared, err := r.leader.SearchConditions(r.t.Context(), item, func() time.Time { return r.now })
	r.leader.must(err)
	return cleared
}

func (r *clearingRun) both(item command.Item, cleared command.Cleared) {
	want, got := r.plain.apply(r.now, item), r.leader.apply(r.now, command.WithCleared(item, cleared))
	if engine.IsStale(got.Err) {
		r.stale++
		got = r.leader.apply(r.now, command.WithCleared(item, r.search(item)))
	}
	r.used += len(cleared.Ranges)
	if w, g := resultLines([]command.Result{want}), resultLines([]command.Result{got}); w != g {
		r.t.Fatalf("entry %d, %T, is answered with\n%sand without a search with\n%s", len(r.leader.log), item, g, w)
	}
}

func (r *clearingRun) step() {
	var items []command.Item
	var searches []command.Cleared
	for range 10 {
		items = append(items, r.conditional())
	}
	fire, err := enginetest.Due(r.plain.Engine, r.now, func(*engine.DueSchedule) *firn.Error { return nil })
	if r.plain.must(err); fire != nil {
		items = append(items, fire)
	}
	for _, item := range items {
		searches = append(searches, r.search(item))
	}
	r.now = r.now.Add(time.Second)
	r.both(r.disturbance(), command.Cleared{})
	switch r.IntN(20) {
	case 0:
		flushed(r.t, r.leader.Engine)
		r.leader.crash(r.Rand)
	case 1:
		swept(r.t, r.leader.Engine)
	case 2, 3, 4, 5, 6, 7:
		_, err := r.leader.IndexTags(r.t.Context())
		r.leader.must(err)
	}
	for i, item := range items {
		r.both(item, searches[i])
	}
}

func TestRandomSearchesChangeNoAnswer(t *testing.T) {
	t.Parallel()
	bucket, settings := new(enginetest.Bucket), engine.Settings{LayerEvents: 150}
	r := &clearingRun{
		plain: &logged{replica: openReplica(t, bucket, settings)}, leader: &logged{replica: openReplica(t, bucket, settings)},
		now: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC), rule: nameRule(t),
	}
	r.erasingLeader = &erasingLeader{Rand: rand.New(rand.NewPCG(testenv.Seed(t), 1)), t: t, e: r.plain.Engine}
	r.both(&command.Version{To: command.VersionNow}, command.Cleared{})
	for range 40 {
		r.now = r.now.Add(time.Second)
		r.both(r.events(40), command.Cleared{})
	}
	for i := 0; i < testenv.Rounds(100, 300) || r.stale == 0 && i < 1000; i++ {
		r.step()
	}
	if r.used == 0 || r.stale == 0 {
		t.Errorf("%d ranges were cleared, and %d items were stale", r.used, r.stale)
	}
	whole(t, r.leader.Engine)
}
