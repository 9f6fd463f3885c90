package trust

import (
	"errors"
	"testing"

	"github.com/firndb/firn"
)

var errEarlier = errors.New("there is an earlier cluster")

func TestFounding(t *testing.T) {
	other, own := Shown{Cluster: firn.ID{7}, Address: "n2:1"}, Shown{Cluster: firn.ID{7}, RecordsDisk: true}
	for _, c := range []struct {
		name            string
		change          func(*View)
		mayStand, votes bool
		trouble         string
	}{
		{"all are empty", func(*View) {}, true, true, ""},
		{"one is down", func(v *View) { v.down("n2") }, true, true, ""},
		{"it has asked nobody yet", func(v *View) { v.Rounds = 0 }, false, true, ""},
		{"one is opening its data", func(v *View) { v.Peers["n2"] = Peer{IsStarting: true} }, false, true, "waits for n2"},
		{"one has a cluster", func(v *View) { v.Shown["n2"] = other }, false, false, "--join"},
		{"one had a cluster, and is down", func(v *View) { v.Shown["n2"] = other; v.down("n2") }, false, false, "--join"},
		{"one knows it with another disk", func(v *View) { v.Shown["n2"] = Shown{Cluster: firn.ID{7}, RefusesDisk: true} }, false, false, "another disk"},
		{"it starts late", func(v *View) { v.Shown["n2"] = own }, false, true, ""},
		{"it starts late, beside a stray node", func(v *View) { v.Shown["n2"], v.Shown["n3"] = other, own }, false, true, ""},
		{"it has voted for a leader that is gone", func(v *View) { v.Shown["n2"], v.Term = own, 2 }, true, true, ""},
		{"its bucket has a cluster", func(v *View) { v.NoFounding = errEarlier }, false, false, "an earlier cluster"},
		{"it starts late, and its bucket has its cluster", func(v *View) { v.Shown["n2"], v.NoFounding = own, errEarlier }, false, true, ""},
		{"it has a cluster", func(v *View) { v.Shown["n2"], v.HasCluster = other, true }, true, true, ""},
	} {
		v := healthyView()
		v.Identity, v.Term, v.Shown = Identity{}, 1, map[string]Shown{}
		c.change(v)
		if mayStand, votes := v.MayStand(), v.CheckVote() == nil; mayStand != c.mayStand || votes != c.votes {
			t.Errorf("%s: may stand is %t, may vote is %t", c.name, mayStand, votes)
		}
		wantText(t, c.name, v.DescribeFounding(), c.trouble)
	}
}
