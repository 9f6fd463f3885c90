//go:build integration

package erasure_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/testenv"
)

// tryWrite also takes schedules.
func (s *shop) tryWrite(writes ...firn.Write) error {
	encoded, err := command.EncodeWrites(s.t.Context(), writes)
	if err == nil {
		_, err = s.Propose(s.t.Context(), &command.Append{Writes: encoded})
	}
	return err
}

func (s *shop) write(writes ...firn.Write) {
	s.t.Helper()
	if err := s.tryWrite(writes...); err != nil {
		s.t.Fatal(err)
	}
}

// unrelatedSchedules sets some that no erasure concerns.
func (s *shop) unrelatedSchedules(n int) {
	var writes []firn.Write
	for i := range n {
		key := fmt.Sprint("other-", i)
		writes = append(writes, firn.ScheduleIn(key, time.Hour, firn.To(key, firn.Any, firn.Draft{Type: "Due"}), unlessTagged("other:"+key)))
	}
	for some := range slices.Chunk(writes, 500) {
		s.write(some...)
	}
}

func unlessTagged(tags ...string) firn.Write { return firn.Unless(firn.Match{{Tags: tags}}) }

// schedules describes all schedules, without ids and positions.
func (s *shop) schedules() (all []string) {
	for kept, err := range s.Store.Engine().KeptSchedules(s.t.Context()) {
		if err != nil {
			s.t.Fatal(err)
		}
		text := fmt.Sprint(kept.Key, " open ", kept.Open, " stopped ", kept.Open && kept.Stopped)
		for _, w := range kept.Writes {
			if w.Condition != nil {
				text += fmt.Sprint(" ", w.Condition.FailIfEventsMatch)
			}
			for _, encoded := range w.Records {
				d, _ := record.ParseDraft(encoded)
				text += fmt.Sprintf(" %s %s %s", w.Stream, d.Data, d.Tags.Strings())
			}
		}
		all = append(all, text)
	}
	return all
}

// eraseAtRandom returns what a series of erasures has answered, and the schedules that it leaves.
func (s *shop) eraseAtRandom(r *rand.Rand) (story []string) {
	const people = 25
	stream := func() string { return fmt.Sprint([]string{"eu-a", "eu-b", "us-a"}[r.IntN(3)], r.IntN(30)) }
	mail := func(n int) string { return fmt.Sprint("mail:person", n, "@example.com") }
	customer := func() string { return fmt.Sprint("customer:c", r.IntN(people)) }
	event := func() firn.Write {
		n := r.IntN(people)
		data := fmt.Appendf(nil, `{"customer":"%c%d","buyer":"c%d","name":"Name%d","note":"Name%[4]d"}`, "cccC"[r.IntN(4)], n, r.IntN(people), n)
		tags := [][]string{nil, {mail(n)}, {mail(n)}, {customer()}}[r.IntN(4)]
		return firn.To(stream(), firn.Any, firn.Draft{Type: "Placed", Data: data, Tags: tags})
	}
	s.define(rules)
	s.unrelatedSchedules(400)
	for range 400 {
		request := firn.EraseRequest{Force: true, AcceptFindings: true}
		switch n := r.IntN(40); {
		case n < 16:
			writes := []firn.Write{event(), event()}[:1+r.IntN(2)]
			if tags := [][]string{nil, {mail(r.IntN(people))}, {customer()}, {customer(), mail(r.IntN(2 * people))}}[r.IntN(4)]; tags != nil {
				writes = append(writes, unlessTagged(tags...))
			}
			err := s.tryWrite(firn.ScheduleIn(fmt.Sprint("k", r.IntN(200)), time.Hour, writes...))
			story = append(story, fmt.Sprint(err == nil)) // its stream may be erased
		case n < 30:
			err := s.tryWrite(event())
			story = append(story, fmt.Sprint(err == nil))
		case n == 30:
			s.define(fmt.Sprintf(`upcaster: personal
tags: [{type: Placed, key: customer, value: /%s}]
personal: [{type: Placed, subject: customer, replace: {/name: "", /buyer: null}, tags: [mail]}]`, []string{"customer", "buyer"}[r.IntN(2)]))
		case n < 33:
			request.Stream = stream()
		default:
			request.Subject, request.Prefix = customer(), []string{"", "", "eu-", "eu-a"}[r.IntN(4)]
		}
		if request.Stream+request.Subject == "" {
			continue
		}
		e, err := s.erase(request)
		for i := range e.Findings {
			e.Findings[i].Positions = nil
		}
		story = append(story, fmt.Sprint(request.Target(), err == nil, e.Events, e.Schedules, e.Unruled, e.Findings))
	}
	s.apply(&command.Scavenge{ID: firn.NewID()}) // all schedules note the matches that are left
	for s.Store.Engine().ReviewingSchedules() {
		s.apply(&command.ReviewSchedules{})
	}
	return append(story, s.schedules()...)
}

func TestIndexFindsWhatReadingAllSchedulesFinds(t *testing.T) {
	seed := testenv.Seed(t)
	plain := newShop(t)
	plain.ReadAllSchedules()
	want := plain.eraseAtRandom(rand.New(rand.NewPCG(seed, 0)))
	got := newShop(t).eraseAtRandom(rand.New(rand.NewPCG(seed, 0)))
	for i := range want {
		if got[i] != want[i] {
			t.Fatalf("line %d:\n got %s\nwant %s", i, got[i], want[i])
		}
	}
}

func TestErasureLeavesOtherSchedulesAlone(t *testing.T) {
	t.Run("indexed", func(t *testing.T) { eraseAmongSchedules(t, 600) })
	t.Run("more than the index holds", func(t *testing.T) { eraseAmongSchedules(t, 9000) })
}

func eraseAmongSchedules(t *testing.T, others int) {
	s := newShopWith(t, enginetest.Options{CacheBytes: 1 << 20})
	s.define(rules)
	s.unrelatedSchedules(others)
	s.write(firn.ScheduleIn("remind", time.Hour, firn.To("order-1", firn.Any, firn.Draft{Type: "Due"}), unlessTagged("mail:ada")))
	s.write(firn.To("order-1", firn.Any, firn.Draft{Type: "Placed", Data: []byte(`{"customer":0,"name":"Ada"}`), Tags: []string{"mail:ada"}}))
	s.Restart()
	s.lead()

	var found, reviewed []string
	e := s.Store.Engine()
	for kept, err := range e.SearchSchedules(t.Context(), engine.ScheduleSearch{Rules: e.TagRules(), ConditionTags: []string{"mail:ada"}}) {
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, kept.Key)
	}
	s.before = func(item command.Item) error {
		if review, ok := item.(*command.ReviewSchedules); ok {
			reviewed = append(reviewed, review.Key)
		}
		return nil
	}
	if erased, err := s.erase(ada); err != nil || erased.Schedules != 1 {
		t.Fatalf("%+v, %v", erased, err)
	}
	if want := []string{"remind"}; !slices.Equal(found, want) || !slices.Equal(reviewed, want) {
		t.Errorf("found %q, reviewed %q", found, reviewed)
	}
}

func TestSingleReviewFindsAnArchivedMatch(t *testing.T) {
	o := enginetest.Options{Settings: engine.Settings{LayerEvents: 4, Window: 1}, Bucket: new(enginetest.Bucket)}
	s := &shop{Store: enginetest.Open(t, o), t: t}
	s.apply(&command.Version{To: command.VersionNow})
	s.write(firn.ScheduleIn("remind", time.Hour, firn.To("order-1", firn.Any, firn.Draft{Type: "Due"}), unlessTagged("mail:ada")))
	s.write(firn.To("order-1", firn.Any, firn.Draft{Type: "Paid", Tags: []string{"mail:ada"}}))
	s.orders(10)
	s.Archive()
	review := &command.ReviewSchedules{Key: "remind"}
	if r := s.Apply(review)[0]; r.Err == nil || !command.IsStale(r.Err) {
		t.Fatalf("without findings: %v", r.Err)
	}
	if _, err := s.Propose(t.Context(), review); err != nil || !strings.Contains(s.schedules()[0], "stopped true") {
		t.Errorf("%q, %v", s.schedules(), err)
	}
}

// The condition keeps the subject's tag, and the event loses it.
func TestDeadlineStaysStoppedAmongManySchedules(t *testing.T) {
	s := newShop(t)
	s.define(strings.Replace(rules, `/name: ""`, "/customer: null", 1))
	s.unrelatedSchedules(100)
	s.write(firn.ScheduleIn("deadline", time.Hour, firn.To("order-1", firn.Any, firn.Draft{Type: "Due"}), unlessTagged(ada.Subject)))
	s.orders(1)
	if _, err := s.erase(ada); err != nil || !strings.HasPrefix(s.schedules()[0], "deadline open true stopped true") {
		t.Errorf("%q, %v", s.schedules()[0], err)
	}
}
