package trust

import "testing"

func TestVotersFloor(t *testing.T) {
	ofAll := Floor{true, 4, EntryID{50, 4}}
	for _, c := range []struct {
		name   string
		change func(*View)
		want   Floor
	}{
		{"all answer", func(*View) {}, ofAll},
		{"the highest term and the newest log", func(v *View) {
			v.changePeer("n2", func(p *Peer) { p.Term = 7 })
			v.changePeer("n3", func(p *Peer) { p.Last = EntryID{50, 5} })
		}, Floor{true, 7, EntryID{50, 5}}},
		{"one is down", func(v *View) { v.down("n3") }, Floor{}},
		{"one conflicts", func(v *View) { v.down("n3"); v.changeMet("n3", func(s *Standing) { s.Conflicts = true }) }, ofAll},
		{"one was added since", func(v *View) { v.changePeer("n2", func(p *Peer) { p.Voters = []string{"n1", "n2", "n3", "n4"} }) }, Floor{}},
		{"one was removed since", func(v *View) {
			v.LastIndex = 40
			v.down("n3")
			v.changePeer("n2", func(p *Peer) { p.Voters = []string{"n1", "n2"} })
		}, ofAll},
	} {
		v := healthyView()
		if c.change(v); v.VotersFloor() != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, v.VotersFloor(), c.want)
		}
	}
}

func TestFloorAllows(t *testing.T) {
	known, at, before := Floor{true, 4, EntryID{50, 4}}, EntryID{50, 4}, EntryID{60, 3}
	for name, c := range map[string]struct{ got, want bool }{
		"a leader before the floor is known": {Floor{}.AllowsLeader(9), false},
		"a vote before the floor is known":   {Floor{}.AllowsVote(9, at), false},
		"a leader of its term":               {known.AllowsLeader(4), true},
		"a leader of an earlier term":        {known.AllowsLeader(3), false},
		"a vote in its term":                 {known.AllowsVote(4, at), false},
		"a vote in a later term":             {known.AllowsVote(5, at), true},
		"a vote for an older log":            {known.AllowsVote(5, before), false},
		"its own end":                        {known.IsReachedBy(at), true},
		"an older end":                       {known.IsReachedBy(before), false},
		"a lower floor":                      {Floor{true, 4, before}.Replaces(known), true},
		"a higher floor":                     {known.Replaces(Floor{true, 4, before}), false},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %t", name, c.got)
		}
	}
}
