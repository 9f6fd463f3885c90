package continuous

import (
	"encoding/json"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// Member is another member of the cluster, as this node knows it.
type Member struct {
	ID     string
	Up     bool
	Report json.RawMessage // what its [Backer.Report] has returned; nil: it is down, or has no bucket
}

// requests are what the leader asks of all members for the archive's sake.
type requests struct {
	// Probe is an object to read: the manifest of the leader's newest base. A URL does not show
	// that two nodes reach the same bucket.
	Probe string `json:"probe,omitempty"`

	// Settle is an index. A member has settled it once it needs no object that was retired by then,
	// and would need none after a crash.
	Settle uint64 `json:"settle,omitempty"`
}

// answers are one member's answers to the requests. A release without the archive gives none.
type answers struct {
	Read    string `json:"read,omitempty"`
	Settled uint64 `json:"settled,omitempty"`
}

// announceProbe returns the object that all members are to read; "" while there is no base.
func (l *lead) announceProbe() (probe string) {
	if bases := l.knownBases(); len(bases) > 0 {
		probe = l.store.baseName(bases[len(bases)-1])
	}
	if l.backer.requests().Probe != probe {
		l.publish(func(r *report) { r.Requests.Probe = probe })
	}
	return probe
}

func (m *Member) report() (r report) {
	_ = json.Unmarshal(m.Report, &r) // without a report it has neither answers nor flags
	return r
}

// checkReaders returns an error unless the members have read the probe. Only the first layer waits
// for those that are down: later, one lost node must not fill the disks of the others.
func (l *lead) checkReaders(probe string, isFirst bool) error {
	for _, m := range l.replica.Members() {
		switch {
		case planted.Is(planted.MembersNotAsked):
		case !m.Up && isFirst:
			return firn.Errorf(firn.ErrUnavailable, "archiving begins once every member has read the bucket, and %s is down; start it, or remove it", m.ID)
		case m.Up && m.report().Answers.Read != probe:
			return firn.Errorf(firn.ErrUnavailable, "no layer is archived, because the member %s has not read the bucket; run it with this release and the same --bucket, credentials and key", m.ID)
		}
	}
	return nil
}

// unsettled asks all members to settle an index, and returns one that has not; "" if all have.
func (l *lead) unsettled(index uint64) (id string) {
	asked, own := l.backer.requests(), l.backer.responder.answered()
	if asked.Settle < index {
		l.publish(func(r *report) { r.Requests.Settle = index })
	}
	if own.Settled < index {
		return l.Node
	}
	for _, m := range l.replica.Members() {
		if m.report().Answers.Settled < index && !planted.Is(planted.DeletedForMember) {
			return m.ID
		}
	}
	return ""
}
