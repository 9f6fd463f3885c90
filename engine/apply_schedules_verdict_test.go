//go:build integration

package engine_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// do applies one item that must succeed, and returns its position.
func (s *scheduling) do(item command.Item) firn.Position {
	s.t.Helper()
	result := s.Apply(item)[0]
	if result.Err != nil {
		s.t.Fatal(result.Err)
	}
	return result.Appended.Position
}

func (s *scheduling) life(stream string, life firn.Life) firn.Position {
	s.t.Helper()
	return s.do(&command.Change{ID: firn.NewID(), Stream: []byte(stream), Life: life})
}

func (s *scheduling) sweep(ctx context.Context) error {
	_, err := s.Engine().Sweep(ctx, func(context.Context, engine.Swept, uint64) error { return nil })
	return err
}

// upcast defines the upcaster of orders and puts its rules into force; "" deletes it.
func (s *scheduling) upcast(rules string) {
	define := &command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("u")}
	if rules != "" {
		define.Body = fmt.Appendf(nil, `{"source":%q}`, "upcaster: u\ncategory: order\n"+rules)
	}
	s.do(define)
	for _, d := range s.Engine().TagRules().Derivations {
		s.do(&command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte(d.Key), Body: d.Body()})
	}
}

func orderEvent(stream, typ string, tags ...string) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{Type: typ, Data: []byte(`{"order":1}`), Tags: tags})
}

// Each story sets a deadline for order-1, and ends before it is due.
var deadlineStories = []struct {
	steps, reason string // "": it fires
}{
	{"set", ""},
	{"set closed truncate", ""},
	{"paid truncate set", ""},
	{"paid delete set", ""},
	{"paid closed max-count set", ""},
	{"paid closed max-count scavenge set no-limits", ""},
	{"set delete", "was deleted"},
	{"set delete closed", "was deleted"},
	{"set delete move", "was deleted"},
	{"set delete set", ""},
	{"set delete continue", "was deleted"},
	{"set paid closed truncate", "has matched"},
	{"set paid closed truncate move", "has matched"},
	{"set paid closed truncate set", ""},
	{"set paid closed truncate scavenge continue", "has matched"},
	{"set fail paid closed truncate scavenge continue", "has matched"},
	{"set paid closed max-count", "has matched"},
	{"set paid max-age", "has matched"},
	{"paid set closed truncate", "has matched"},
	{"paid set max-age", "has matched"},
	{"paid closed max-count set no-limits max-count", "has matched"},
	{"paid closed category-max-count set no-category-limits truncate", "has matched"},
	{"rule set untagged no-rule", "has matched"},
	{"rule set untagged closed truncate no-rule", "has matched"},
	{"rule untagged set no-rule", "has matched"},
	{"untagged set rule closed truncate", "has matched"},
	{"rename set misspelt no-rule", "has matched"},
	{"misspelt set rename no-rule", "has matched"},
	{"rename misspelt no-rule set", ""},
}

func TestDeadlineRemembers(t *testing.T) {
	t.Parallel()
	paid := firn.Unless(firn.Match{{Types: []string{"Paid"}, Tags: []string{"order:1"}}})
	for i, story := range deadlineStories {
		for j, ending := range []string{"", "scavenge", "scavenge sweep restart"} {
			condition := paid
			if (i+j)%2 == 0 {
				condition = paid.InStream("order-1")
			}
			steps := strings.Fields(story.steps + " " + ending)
			t.Run(strings.Join(steps, ","), func(t *testing.T) {
				version := uint64(command.VersionNow)
				if strings.HasPrefix(story.steps, "paid set") || strings.HasPrefix(story.steps, "rule untagged set") {
					version = command.Version7 // a later one refuses the setting
				}
				s := openSchedulingAt(t, version)
				s.do(s.item(orderEvent("order-1", "Placed")))
				for _, step := range steps {
					s.deadlineStep(step, firn.ScheduleIn("k", time.Hour, dueEvent("order-1", ""), condition))
				}
				s.now = s.now.Add(2 * time.Hour)
				s.do(s.due())
				info := s.show("k")
				if story.reason == "" && info.State != firn.ScheduleFired {
					t.Errorf("the schedule has not fired: %v", info.Reason)
				}
				if story.reason != "" && (info.State != firn.ScheduleSkipped || !strings.Contains(info.Reason.Message, story.reason)) {
					t.Errorf("the schedule is %v (%v), want it skipped with %q", info.State, info.Reason, story.reason)
				}
			})
		}
	}
}

func (s *scheduling) deadlineStep(step string, set firn.Write) {
	s.t.Helper()
	switch step {
	case "set":
		s.do(s.item(set))
	case "continue":
		set.Schedule.CausationID = s.show("k").ID.String()
		s.do(s.item(set))
	case "move":
		s.do(s.item(firn.RescheduleIn("k", time.Minute)))
	case "fail":
		s.now = s.now.Add(time.Hour)
		fire := s.due()
		fire.Firings[0].Refusal = firn.Errorf(firn.ErrForbidden, "no")
		s.do(fire)
	case "paid":
		s.do(s.item(orderEvent("order-1", "Paid", "order:1")))
	case "untagged":
		s.do(s.item(orderEvent("order-1", "Paid")))
	case "misspelt":
		s.do(s.item(orderEvent("order-1", "Payed", "order:1")))
	case "closed":
		s.do(s.item(orderEvent("order-1", "Closed")))
	case "delete":
		s.life("order-1", firn.Delete{})
	case "truncate":
		s.life("order-1", firn.Truncate{Before: 2})
	case "max-count":
		s.life("order-1", firn.Limits{MaxCount: 1})
	case "max-age":
		s.life("order-1", firn.Limits{MaxAge: time.Second})
		s.now = s.now.Add(time.Minute)
	case "no-limits":
		s.life("order-1", firn.Limits{})
	case "category-max-count":
		s.life(firn.CategoriesStream, firn.Limits{Category: "order", MaxCount: 1})
	case "no-category-limits":
		s.life(firn.CategoriesStream, firn.Limits{Category: "order"})
	case "rule":
		s.upcast("tags: [{type: Paid, key: order, value: /order}]")
	case "rename":
		s.upcast("steps: [{type: Payed, from: 1, to: 1, renameType: Paid}]")
	case "no-rule":
		s.upcast("")
	case "scavenge":
		s.do(&command.Scavenge{ID: firn.NewID()})
	case "sweep":
		s.must(s.sweep(s.t.Context()))
	case "restart":
		s.Restart()
	default:
		s.t.Fatalf("there is no step %q", step)
	}
}

// With many schedules a review takes several entries, and the sweep waits for them.
func TestSweepWaitsForTheReview(t *testing.T) {
	t.Parallel()
	const orders = 600
	s := openScheduling(t)
	var sets []firn.Write
	for i := range orders {
		sets = append(sets, firn.ScheduleIn(fmt.Sprintf("%03d", i), time.Hour, dueEvent("due-1", ""), firn.UnlessHas(fmt.Sprint("order-", i), "Paid")))
	}
	s.do(s.item(sets...))
	payAndScavenge := func(order int) firn.Position {
		stream := fmt.Sprint("order-", order)
		s.do(s.item(orderEvent(stream, "Paid")))
		s.life(stream, firn.Delete{})
		return s.do(&command.Scavenge{ID: firn.NewID()})
	}
	first := payAndScavenge(orders - 1)
	stopped, stop := context.WithCancel(t.Context())
	stop()
	if review := s.keys()["wr"]; review == "" || !errors.Is(s.sweep(stopped), context.Canceled) {
		t.Fatalf("the review is %q, or the sweep does not wait for it", review)
	}
	restored, err := s.cutCopy(first)
	if s.must(err); !restored.ReviewingSchedules() {
		t.Error("a restored store does not continue the review")
	}

	payAndScavenge(0) // the review has passed this one
	s.Restart()
	for s.Engine().ReviewingSchedules() {
		s.do(&command.ReviewSchedules{})
	}
	s.must(s.sweep(t.Context()))
	s.now = s.now.Add(time.Hour)
	for fire := s.due(); fire != nil; fire = s.due() {
		s.do(fire)
	}
	status, err := s.Engine().ScheduleStatus()
	if s.must(err); status.Skipped != 2 || s.show("000").Reason == nil || s.show("599").Reason == nil {
		t.Errorf("%d schedules were skipped, want the first and the last", status.Skipped)
	}
}

// A restore keeps a match that came before its point, although the event was swept later.
func TestCutKeepsEarlierMatches(t *testing.T) {
	t.Parallel()
	s := openScheduling(t)
	set := s.do(s.item(firn.ScheduleIn("k", 0, dueEvent("due-1", ""), firn.UnlessHas("order-1", "Paid"))))
	s.do(s.item(orderEvent("order-1", "Paid")))
	deleted := s.life("order-1", firn.Delete{})
	s.do(&command.Scavenge{ID: firn.NewID()})
	fire := s.due()
	for to, want := range map[firn.Position]firn.ScheduleState{set: firn.ScheduleFired, deleted: firn.ScheduleSkipped} {
		restored, err := s.cutCopy(to)
		s.must(err)
		index, _ := restored.Applied()
		(&stepper{t, restored, index}).apply(s.now.UnixMicro(), command.AppendItem(nil, fire))
		if info, err := restored.Schedule(engine.ScheduleCaller{}, "k"); err != nil || info.State != want {
			t.Errorf("restored to %d, the schedule is %v (%v), want %v", to, info.State, err, want)
		}
	}
}

// BenchmarkReview is the time that a review takes for each pending schedule.
func BenchmarkReview(b *testing.B) {
	s := openScheduling(b)
	for i := 0; i < b.N; {
		var writes []firn.Write
		for ; i < b.N && len(writes) < 1000; i++ {
			stream := fmt.Sprint("order-", i)
			writes = append(writes, orderEvent(stream, "Placed"), firn.ScheduleIn(stream, time.Hour, dueEvent(stream, ""), firn.UnlessHas(stream, "Paid")))
		}
		s.do(s.item(writes...))
	}
	_, err := s.Engine().IndexTags(b.Context())
	s.must(err)
	b.ResetTimer()
	s.do(&command.Scavenge{ID: firn.NewID()})
	for s.Engine().ReviewingSchedules() {
		s.do(&command.ReviewSchedules{})
	}
	b.StopTimer()
}
