package trust

import (
	"testing"

	"github.com/firndb/firn"
)

func TestLevel(t *testing.T) {
	other := firn.ID{'x'}
	noCluster := func(r *Report) { r.ClusterID, r.History = firn.ID{}, firn.ID{} }
	for _, c := range []struct {
		name   string
		change func(*View, *Report)
		level  Level
		err    string
	}{
		{"a member", func(*View, *Report) {}, Full, ""},
		{"no cluster yet", func(_ *View, r *Report) { noCluster(r) }, Follower, ""},
		{"neither has a cluster", func(v *View, r *Report) { v.Identity = Identity{}; noCluster(r) }, Full, ""},
		{"an empty disk", func(_ *View, r *Report) { noCluster(r); r.Disk, r.Admitted = other, false }, None, "disk has changed"},
		{"an empty disk without a vote", func(v *View, r *Report) { noCluster(r); r.Disk, v.Members[1].Voter = other, false }, Follower, ""},
		{"a disk that a majority has admitted", func(_ *View, r *Report) { r.Disk = other }, Full, ""},
		{"a disk that other empty nodes have admitted", func(_ *View, r *Report) { noCluster(r); r.Disk = other }, None, "disk has changed"},
		{"a replaced disk", func(v *View, r *Report) { r.Disk, v.Disks.Retired["n2"] = other, Retired{}.With(other) }, None, "was replaced"},
		{"a removed member", func(v *View, r *Report) { r.ID, v.Disks.Retired["n4"] = "n4", Retired{}.With(r.Disk) }, Follower, ""},
		{"a leader that has joined meanwhile", func(_ *View, r *Report) { r.ID = "n4" }, Full, ""},
	} {
		v, r := healthyView(), healthy("n2")
		c.change(v, r)
		level, err := v.Level(r)
		if wantText(t, c.name, err, c.err); level != c.level {
			t.Errorf("%s: got level %d, want %d", c.name, level, c.level)
		}
	}
}

func TestRequestsComeFromTheAddressThatWasMet(t *testing.T) {
	for _, c := range []struct {
		standing Standing
		want     bool
	}{
		{Standing{Level: Full, Address: "a:1"}, true},
		{Standing{Level: Full, Address: "twin:1"}, false},
		{Standing{Level: Follower, Address: "a:1"}, false},
	} {
		if got := c.standing.MayRequest("a:1"); got != c.want {
			t.Errorf("%+v: got %t", c.standing, got)
		}
	}
}

func TestIsStranger(t *testing.T) {
	member, founder, joining := healthyView(), healthyView(), healthyView()
	founder.Identity, founder.Term, joining.Identity, joining.Members = Identity{}, 1, Identity{}, nil
	for name, c := range map[string]struct{ got, want bool }{
		"its own history":         {member.IsStranger(ours.Cluster, ours.History), false},
		"no cluster":              {member.IsStranger(firn.ID{}, firn.ID{}), false},
		"a drill":                 {member.IsStranger(ours.Cluster, firn.ID{7}), true},
		"another cluster":         {member.IsStranger(firn.ID{7}, ours.History), true},
		"to a node with a list":   {founder.IsStranger(ours.Cluster, ours.History), true},
		"to a node that is added": {joining.IsStranger(ours.Cluster, ours.History), false},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %t", name, c.got)
		}
	}
}
