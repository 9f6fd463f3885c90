package storetest

import (
	"reflect"
	"slices"

	"github.com/firndb/firn"
)

// testAtomic: an append of several writes is done whole or not at all.
func testAtomic(s *tester) {
	s.sub("all streams are written, in the order given", func(s *tester) {
		a, b := drafts(2), drafts(3)
		head := s.head()
		done := s.append(firn.To("atomic-2", firn.None, b...), firn.To("atomic-1", firn.None, a...))
		if len(done.Writes) != 2 || done.Writes[0].Stream != "atomic-2" || done.Writes[1].Stream != "atomic-1" {
			s.t.Fatalf("the answer is %+v", done)
		}
		if w := done.Writes[0]; w.FirstPosition != head+1 || w.LastPosition != head+3 || w.LastRevision != 2 {
			s.t.Errorf("the first write is %+v behind head %d", w, head)
		}
		if w := done.Writes[1]; w.FirstPosition != head+4 || w.LastPosition != head+5 || w.LastRevision != 1 {
			s.t.Errorf("the second write is %+v behind head %d", w, head)
		}
		for i, e := range s.read(firn.Query{All: true, From: position(head + 1)}) {
			if want := append(b, a...)[i].ID; e.ID != want {
				s.t.Errorf("event %d has the id %s, want %s", i, e.ID, want)
			}
		}
	})

	s.sub("one failed expectation leaves every stream as it was", func(s *tester) {
		s.fill("atomic-3", 2)
		for _, failing := range []int{0, 1, 2} {
			writes := []firn.Write{
				firn.To("atomic-4", firn.None, draft("T")),
				firn.To("atomic-3", firn.At(1), draft("T")),
				firn.To("atomic-5", firn.Any, draft("T")),
			}
			writes[failing].Expect = firn.At(7)
			e := s.fails(firn.ErrConflict, writes...)
			if e.Conflict == nil || e.Conflict.Stream != writes[failing].Stream {
				s.t.Errorf("the conflict names %+v, want stream %q", e.Conflict, writes[failing].Stream)
			}
		}
		s.want(firn.ErrNotFound, s.readError(firn.Query{Stream: "atomic-4"}))
		s.want(firn.ErrNotFound, s.readError(firn.Query{Stream: "atomic-5"}))
	})

	s.sub("the first failing write is the one reported", func(s *tester) {
		s.fill("atomic-6", 1)
		s.change("atomic-6", firn.Tombstone{})
		missing := firn.To("atomic-7", firn.Exists, draft("T"))
		gone := firn.To("atomic-6", firn.Any, draft("T"))
		s.fails(firn.ErrConflict, missing, gone)
		s.fails(firn.ErrTombstoned, gone, missing)
	})

	s.sub("one stream in several writes", func(s *tester) {
		ds := drafts(5)
		writes := []firn.Write{
			firn.To("atomic-8", firn.Any, ds[0]), firn.To("atomic-9", firn.None, ds[1]),
			firn.To("atomic-8", firn.Any, ds[2], ds[3]), firn.To("atomic-10", firn.Any, ds[4]),
		}
		done := s.append(writes...)
		first := done.Position - 4
		for i, w := range done.Writes {
			want := []firn.Written{
				{Stream: "atomic-8", FirstRevision: 0, LastRevision: 0, FirstPosition: first, LastPosition: first},
				{Stream: "atomic-9", FirstRevision: 0, LastRevision: 0, FirstPosition: first + 1, LastPosition: first + 1},
				{Stream: "atomic-8", FirstRevision: 1, LastRevision: 2, FirstPosition: first + 2, LastPosition: first + 3},
				{Stream: "atomic-10", FirstRevision: 0, LastRevision: 0, FirstPosition: first + 4, LastPosition: first + 4},
			}[i]
			if w.IDs = nil; !reflect.DeepEqual(w, want) {
				s.t.Errorf("write %d is answered with %+v, want %+v", i, w, want)
			}
		}
		for i, e := range s.read(firn.Query{All: true, From: position(first)}) {
			if e.ID != ds[i].ID || int(e.Index) != i || e.Count != 5 {
				s.t.Errorf("event %d of %d at position %d is %s, want draft %d", e.Index, e.Count, e.Position, e.ID, i)
			}
		}
		if again := s.append(writes...); !again.Repeated || again.Position != done.Position || len(again.Writes) != 4 {
			s.t.Errorf("repeated it is answered with %+v", again)
		}
		s.fails(firn.ErrPartialRepeat, writes[2], writes[0])
		twice := draft("T")
		s.fails(firn.ErrInvalid, firn.To("atomic-8", firn.Any, twice), firn.To("atomic-8", firn.Any, twice))
	})

	s.sub("every expectation refers to the stream before the append", func(s *tester) {
		ds := drafts(3)
		with := func(first, last firn.Expectation) []firn.Write {
			return []firn.Write{firn.To("atomic-11", first, ds[0]), firn.To("atomic-12", firn.Any, ds[1]), firn.To("atomic-11", last, ds[2])}
		}
		s.append(firn.To("atomic-11", firn.None, draft("T")))
		_ = s.fails(firn.ErrConflict, with(firn.None, firn.Any)...)
		_ = s.fails(firn.ErrConflict, with(firn.Any, firn.At(1))...)
		_ = s.fails(firn.ErrConflict, append(with(firn.Any, firn.Any), firn.Check("atomic-11", firn.At(2)))...)
		_ = s.fails(firn.ErrInvalid, with(firn.At(0), firn.At(1))...)
		done := s.append(with(firn.At(0), firn.At(0))...)
		events := s.read(firn.Query{All: true, From: position(done.Position - 2)})
		if !slices.EqualFunc(events, ds, func(e firn.Event, d firn.Draft) bool { return e.ID == d.ID }) {
			s.t.Errorf("it is stored as%s", lines(events))
		}
		if again := s.append(with(firn.At(0), firn.Any)...); !again.Repeated || !reflect.DeepEqual(again.Writes, done.Writes) {
			s.t.Errorf("repeated it is answered with %+v, want %+v", again, done)
		}
		ds[2].Type = "Other"
		_ = s.fails(firn.ErrIDReused, with(firn.At(0), firn.Any)...)
	})

	s.sub("an append that was stored stream by stream is repeated in its own order", func(s *tester) {
		ds := drafts(3)
		done := s.append(firn.To("atomic-13", firn.None, ds[0], ds[2]), firn.To("atomic-14", firn.None, ds[1]))
		again := s.append(firn.To("atomic-13", firn.None, ds[0]), firn.To("atomic-14", firn.None, ds[1]), firn.To("atomic-13", firn.Any, ds[2]))
		var got []firn.Position
		for _, w := range again.Writes {
			got = append(got, w.FirstPosition)
		}
		if last := done.Position; !again.Repeated || again.Position != last || !slices.Equal(got, []firn.Position{last - 2, last, last - 1}) {
			s.t.Errorf("it is answered with %+v after %+v", again, done)
		}
	})
}
