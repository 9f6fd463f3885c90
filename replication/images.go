package replication

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/replication/raftlog"
)

// images connects the log's snapshot store to the machine's images. It adds the
// members, which the machine does not know. It also records which images are
// being sent, because their receivers will need the log after them.
type images struct {
	// Set by Open, then only read.
	log            *raftlog.Log
	machine        Machine
	configurations *configurations
	damaged        func() string // describes the damage to the machine's data; "": none
	askOffer       func(id string, offer []byte) ([]byte, error)
	spare          func() uint64 // by how many bytes the log may grow

	mu      sync.Mutex
	sent    []*sentImage
	refused *firn.Error // set after an image was given up, until the disk has room again
}

var _ raftlog.Images = (*images)(nil)

// Produce makes an image of this replica.
func (m *images) Produce(ctx context.Context) (*raftlog.Image, error) {
	m.mu.Lock()
	refused := m.refused
	m.mu.Unlock()
	if refused != nil {
		_ = sleep.For(ctx, refusedPause)
		return nil, refused
	}
	// From here on the log is kept, because the machine takes some time to make an
	// image, and the log may be shortened meanwhile.
	s := newSentImage(m)
	image, err := m.machine.Image(ctx)
	if err != nil {
		s.drop()
		return nil, err
	}
	s.made(image)
	members, ok := m.configurations.at(image.Index)
	if !ok {
		_ = s.Close()
		return nil, firn.Errorf(firn.ErrUnavailable, "the members of the cluster as of index %d are not known", image.Index)
	}
	return &raftlog.Image{
		Index:              image.Index,
		Term:               image.Term,
		Configuration:      members.servers.Clone(),
		ConfigurationIndex: members.index,
		Size:               image.Size,
		Data:               s,
	}, nil
}

// refusedPause is how long Raft has to wait for the answer that no image is
// made. It asks again at once.
const refusedPause = 5 * time.Second

// Receive starts to receive an image from another replica. It refuses an image
// that is older than what this replica has applied, because others may rely on
// that. It accepts one with the same index: if the answer to the last image was
// lost, the sender sends it again, and only learns from the answer which
// entries come next. If the machine's data is damaged, it accepts an older
// image too, because this replica's log has the entries after it.
func (m *images) Receive(id string, meta raft.SnapshotMeta) (raftlog.Receiver, error) {
	if done, _ := m.machine.Applied(); meta.Index < done && m.damaged() == "" {
		return nil, firn.Errorf(firn.ErrUnavailable, "the full copy at index %d is outdated: this replica has applied index %d", meta.Index, done)
	}
	return m.machine.Receive(id, meta.Index, meta.Term)
}

// needed returns the first entry that the receivers of images need: the last one
// that an image contains, whose term Raft sends along with the next one. member
// returns what a member has applied, and whether it is up. ok is false if there are
// no such images.
func (m *images) needed(member func(id string) (applied uint64, up bool)) (index uint64, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sent = slices.DeleteFunc(m.sent, func(s *sentImage) bool {
		if s.ended.IsZero() {
			return false
		}
		applied, up := member(s.to)
		since := time.Since(s.ended)
		return s.givenUp != nil || applied >= s.index || since > openTime || !up && since > absentTime
	})
	for _, s := range m.sent {
		if !ok || s.index < index {
			index, ok = s.index, true
		}
	}
	return index, ok
}

// openTime is how long a replica may take until it is opened from an image that
// has arrived.
const openTime = 10 * time.Minute

// absentTime is how long it may be down meanwhile. After that the log is no longer
// kept for it: it may never return.
const absentTime = 15 * time.Second

// giveUp ends the images that need entries before an index, because of err.
func (m *images) giveUp(before uint64, err *firn.Error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.sent {
		if s.index < before && s.givenUp == nil {
			s.givenUp, m.refused = err, err
			s.cancel(err)
		}
	}
}

// resume allows images again after some were given up.
func (m *images) resume() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.refused = nil
}

// copies describes the images that are being sent, those that their receivers are
// not opened from yet, and those that were given up.
func (m *images) copies() (all []copying) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, s := range m.sent {
		if s.to != "" {
			all = append(all, s.describe())
		}
	}
	return all
}
