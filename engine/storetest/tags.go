package storetest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// tagged returns a draft with tags.
func tagged(typ string, tags ...string) firn.Draft {
	d := draft(typ)
	d.Tags = tags
	return d
}

// matchOf makes a match of items like "A B/x y": types, a slash, tags. "*" is all events.
func matchOf(items ...string) (m firn.Match) {
	for _, item := range items {
		types, tags, _ := strings.Cut(strings.TrimPrefix(item, "*"), "/")
		m = append(m, firn.MatchItem{Types: strings.Fields(types), Tags: strings.Fields(tags), All: item == "*"})
	}
	return m
}

// manyNames returns n different names.
func manyNames(n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint("n", i))
	}
	return names
}

// finds checks the positions that a read yields, and returns its mark.
func (s *tester) finds(q firn.Query, want ...firn.Position) (read firn.Mark) {
	s.t.Helper()
	q.Mark = &read
	var got []firn.Position
	for _, e := range s.read(q) {
		got = append(got, e.Position)
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("read %s: positions %v, want %v", target(q), got, want)
	}
	return read
}

// testTags: tags on events, and queries by types and tags.
func testTags(s *tester) {
	s.append(firn.To("a-1", firn.Any, tagged("A", "course:c1")))                            // 1
	s.append(firn.To("b-1", firn.Any, tagged("B", "student:s1", "course:c1", "Größe, ja"))) // 2
	s.append(firn.To("a-2", firn.Any, tagged("A", "course:c10", "student:s1")))             // 3
	s.append(firn.To("a-1", firn.Any, firn.Draft{Type: "C", Data: []byte(`"course:c1"`)}))  // 4
	course := matchOf("/course:c1")

	s.sub("an item wants one of its types and all of its tags", func(s *tester) {
		s.finds(firn.Query{Match: course}, 1, 2)
		s.finds(firn.Query{Match: matchOf("/Course:c1")})
		s.finds(firn.Query{Match: matchOf("B C")}, 2, 4)
		s.finds(firn.Query{Match: matchOf("/course:c1 student:s1")}, 2)
		s.finds(firn.Query{Match: matchOf("A C/student:s1")}, 3)
		s.finds(firn.Query{Match: matchOf("course:c1", "/A")})
	})
	s.sub("items are alternatives", func(s *tester) {
		s.finds(firn.Query{Match: matchOf("/student:s1", "/course:c1")}, 1, 2, 3)
		s.finds(firn.Query{Match: matchOf("C", "/course:c10")}, 3, 4)
		s.finds(firn.Query{Match: matchOf("B", "*")}, 1, 2, 3, 4)
	})
	s.sub("tags come back as they were written", func(s *tester) {
		if got := s.read(firn.Query{Stream: "b-1"})[0].Tags; !slices.Equal(got, []string{"student:s1", "course:c1", "Größe, ja"}) {
			s.t.Errorf("the tags are %q", got)
		}
	})
	s.sub("a match narrows reads, subscriptions and lists", func(s *tester) {
		s.finds(firn.Query{Stream: "a-1", Match: course}, 1)
		s.finds(firn.Query{Category: "b", Match: course}, 2)
		s.finds(firn.Query{Types: []string{"B"}, Match: course}, 2)
		s.caughtUp(firn.Query{Match: course}, "1", "2", "caught up at 4")
		if got := s.list(firn.StreamQuery{Match: &course}); len(got) != 2 || got[0].Name != "a-1" || got[1].Name != "b-1" {
			s.t.Errorf("the streams are %+v", got)
		}
	})
	s.sub("a read says how far it has looked", func(s *tester) {
		got := words([]firn.Message{
			{Mark: new(s.finds(firn.Query{Match: matchOf("/nobody")}))},
			{Mark: new(s.finds(firn.Query{Match: course, Backwards: true, Limit: 1}, 2))},
			{Mark: new(s.finds(firn.Query{Match: course, Bound: position(1)}, 1))},
		})
		if want := []string{"caught up at 4", "caught up at 4", "caught up at 1"}; !slices.Equal(got, want) {
			s.t.Errorf("the marks are %q, want %q", got, want)
		}
		if m := s.finds(firn.Query{Match: course, Limit: 1}, 1); m.Kind != firn.Checkpoint || m.At != 1 {
			s.t.Errorf("a read that its limit has ended has the mark %+v", m)
		}
	})
	s.sub("bad tags are refused", func(s *tester) {
		for _, tags := range [][]string{{""}, {"a", "a"}, {"a\n1"}, {" a"}, {"\xff"}} {
			s.fails(firn.ErrInvalid, firn.To("a-1", firn.Any, tagged("A", tags...)))
		}
		longest := strings.Repeat("x", firn.TagBytesMax)
		s.fails(firn.ErrTooLarge, firn.To("a-1", firn.Any, tagged("A", longest+"x")))
		s.fails(firn.ErrTooLarge, firn.To("a-1", firn.Any, tagged("A", manyNames(firn.EventTagsMax+1)...)))
		most := append(manyNames(firn.EventTagsMax-1), longest)
		done := s.append(firn.To("a-1", firn.Any, tagged("A", most...)))
		s.finds(firn.Query{Match: firn.Match{{Tags: most}}}, done.Position)
	})
	s.sub("bad queries are refused", func(s *tester) {
		for kind, matches := range map[firn.Kind][]firn.Match{
			firn.ErrInvalid:  {{}, {{}}, {{All: true, Tags: []string{"x"}}}, {{Types: []string{""}}}},
			firn.ErrTooLarge: {matchOf(manyNames(firn.MatchItemsMax + 1)...), {{Types: manyNames(firn.MatchNamesMax + 1)}}},
		} {
			for _, m := range matches {
				s.want(kind, s.readError(firn.Query{All: true, Match: m}))
				s.fails(kind, firn.To("a-1", firn.Any, draft("A")), firn.Unless(m))
			}
		}
		s.fails(firn.ErrInvalid, firn.To("a-1", firn.Any, draft("A")), firn.Unless(nil))
	})
}
