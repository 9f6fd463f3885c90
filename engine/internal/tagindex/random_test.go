//go:build integration

package tagindex_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/upcaster"
)

var upcasters = []string{
	`{upcaster: u, tags: [{type: A, key: k, value: /k}, {type: B, version: 2, key: s, value: stream}]}`,
	`{upcaster: u, category: x, steps: [{type: A, from: 1, to: 1, renameType: C}], tags: [{type: B, key: k, value: /k}]}`,
	`{upcaster: u, steps: [{type: A, from: 1, to: 2, renameType: D}, {type: B, from: 1, to: 2, renameType: A}]}`,
}

// Reads and conditions find what a scan of the upcast events finds, however far the node
// has come with indexing and sweeping. After a crash, enginetest also checks that the
// conditions get the same verdicts again.
func TestAgreesWithAScan(t *testing.T) {
	t.Parallel()
	for seed := range uint64(testenv.Rounds(4, 200)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			layer := []int{8, 40, 40, 1500}[seed%4]
			r := run{Rand: rand.New(rand.NewPCG(seed, 0)), store: openAt(t, command.Version3, enginetest.Options{Seed: seed, Settings: engine.Settings{LayerEvents: layer}})}
			r.registry, _ = upcaster.NewRegistry()
			upgrade := r.IntN(12)
			for round := range 16 {
				if round == upgrade {
					r.Apply(&command.Version{To: command.VersionNow})
				}
				for range 4 {
					r.append(1 + r.IntN(min(layer, 150)))
					r.disturb()
				}
				r.compare()
			}
		})
	}
}

type run struct {
	*rand.Rand
	store
	registry *upcaster.Registry
}

// skewed returns 0 mostly, and each higher number more rarely.
func (r *run) skewed() int { return int(r.ExpFloat64()) }

func (r *run) stream() string { return fmt.Sprintf("%c-%d-of-three", 'x'+r.IntN(2), r.IntN(3)) }

func (r *run) tags() (tags []string) {
	for _, key := range []string{"k:", "s:", "t:"} {
		if r.IntN(3) == 0 {
			tags = append(tags, fmt.Sprint(key, r.skewed()))
		}
	}
	return tags
}

func (r *run) append(events int) {
	w := firn.To(r.stream(), firn.Any)
	for range events {
		w.Drafts = append(w.Drafts, firn.Draft{
			Type: string(rune('A' + r.skewed())), Schema: r.Uint32N(3), Tags: r.tags(),
			Data: fmt.Appendf(nil, `{"k":[%d,"%d"]}`, r.skewed(), r.skewed()),
		})
	}
	r.ok(r.Append(r.t.Context(), w))
}

func (r *run) disturb() {
	switch r.IntN(16) {
	case 0:
		r.index()
	case 1, 2:
		r.sweep()
	case 3:
		r.Crash(50)
	case 4:
		r.Apply(&command.Scavenge{ID: firn.NewID()})
	case 5, 6:
		r.Apply(&command.Change{ID: firn.NewID(), Stream: []byte(r.stream()), Life: []firn.Life{firn.Delete{}, firn.Limits{MaxCount: r.Uint64N(200)}}[r.IntN(2)]})
	case 7:
		text := upcasters[r.IntN(len(upcasters))]
		d, err := upcaster.Parse([]byte(text), firn.BinaryNumbers)
		r.ok(nil, err)
		r.registry, _ = upcaster.NewRegistry(d)
		r.defineUpcaster(text)
		r.enforce()
	}
}

func (r *run) match() (m firn.Match) {
	for range 1 + r.skewed() {
		item := firn.MatchItem{Tags: r.tags()}
		for len(item.Tags)+len(item.Types) == 0 || r.IntN(3) == 0 {
			item.Types = append(item.Types, string(rune('A'+r.IntN(6))))
		}
		m = append(m, item)
	}
	return m
}

func (r *run) compare() {
	var all []firn.Event
	var read firn.Mark
	for e, err := range r.Read(r.t.Context(), firn.Query{All: true, Mark: &read}) {
		r.Engine().TagRules().AddTags(&e)
		if _, failed := r.registry.Upcast(r.t.Context(), &e); err != nil || failed != nil {
			r.t.Fatal(err, failed)
		}
		all = append(all, e)
	}
	for range 8 {
		m, after := r.match(), firn.Position(r.Uint64N(uint64(read.At)))
		var earlier, later []firn.Position
		for i := range all {
			if e := &all[i]; m.Matches(e) && e.Position > after {
				later = append(later, e.Position)
			} else if m.Matches(e) {
				earlier = append(earlier, e.Position)
			}
		}
		slices.Reverse(earlier)
		if got := r.positions(firn.Query{Match: m, From: firn.PositionPoint(after + 1)}); !slices.Equal(got, later) {
			r.t.Fatalf("%v after %d: read %v, want %v", m, after, got, later)
		}
		if got := r.positions(firn.Query{Match: m, From: firn.PositionPoint(after), Backwards: true}); !slices.Equal(got, earlier) {
			r.t.Fatalf("%v back from %d: read %v, want %v", m, after, got, earlier)
		}
		if got, want := r.conflict(m, after), append(later, 0)[0]; got != want {
			r.t.Fatalf("%v after %d: conflict at %d, want %d", m, after, got, want)
		}
	}
}
