package trust

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

var (
	ours = Identity{Cluster: firn.ID{1}, History: firn.ID{2}, Version: command.VersionNow}
	now  = time.Unix(1000, 0)
)

func diskOf(id string) firn.ID { return firn.ID{0: 'd', 1: id[1]} }

// healthy returns the report of a member of a healthy cluster.
func healthy(id string) *Report {
	last := EntryID{50, 4}
	return &Report{
		ID: id, Peer: id + ":1", Knows: command.VersionNow, Term: 4, Applied: 50, Disk: diskOf(id), Process: firn.ID{9}, Admitted: true,
		ClusterID: ours.Cluster, History: ours.History, Start: Start{3, 33}, Last: last, Tip: Tip{EntryID: last},
	}
}

// healthyView returns what n1 knows of a healthy cluster of three, which n2 leads.
func healthyView() *View {
	v := &View{
		ID: "n1", Address: "n1:1", Identity: ours, Leader: "n2", LastIndex: 50, Committed: 50, Rounds: 9,
		Disks:     Disks{Own: diskOf("n1"), Recorded: map[string]firn.ID{}, Retired: map[string]Retired{}},
		Incidents: Incidents{}, Peers: map[string]Peer{}, Met: map[string]Standing{},
		Now: now, AnswerWithin: time.Second, Recent: 3 * time.Second,
	}
	for _, id := range []string{"n1", "n2", "n3"} {
		v.Members = append(v.Members, Member{ID: id, Peer: id + ":1", Voter: true})
		if id != v.ID {
			s := StandingOf(healthy(id), now)
			s.Level = Full
			v.Met[id], v.Disks.Recorded[id] = s, diskOf(id)
			v.Peers[id] = Peer{Report: *healthy(id), Up: true, RecordsDisk: true, Voters: []string{"n1", "n2", "n3"}, Settled: true}
		}
	}
	v.Listed = v.Members
	return v
}

func (v *View) changePeer(id string, edit func(*Peer)) {
	p := v.Peers[id]
	edit(&p)
	v.Peers[id] = p
}

func (v *View) changeMet(id string, edit func(*Standing)) {
	s := v.Met[id]
	edit(&s)
	v.Met[id] = s
}

func (v *View) down(id string) { v.changePeer(id, func(p *Peer) { p.Up = false }) }

// wantText checks an error or a message. An empty want means that there is none.
func wantText(t *testing.T, name string, got any, want string) {
	t.Helper()
	isNone := got == nil || got == ""
	if isNone != (want == "") || !isNone && !strings.Contains(fmt.Sprint(got), want) {
		t.Errorf("%s: got %v, want %q", name, got, want)
	}
}
