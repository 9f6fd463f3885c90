package replication

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/internal/trust"
)

// imageTerms is the body of callTerms, which precedes an image.
type imageTerms struct {
	Process firn.ID     `json:"process"` // of the sender
	Index   uint64      `json:"index"`   // of the image
	Terms   trust.Terms `json:"terms"`
}

// sendTerms tells the receiver of an image how this node's terms began.
func (v *vetter) sendTerms(to string, index uint64) error {
	n := v.n
	v.noteCommitted()
	v.committed.noteTerms()
	terms := *v.committed.terms.Load()
	if planted.Is(planted.ImageWithoutTerms) {
		terms = terms[max(0, len(terms)-1):]
	}
	ctx, cancel := context.WithTimeout(n.ctx, max(2*time.Second, 4*n.o.Timing.Heartbeat))
	defer cancel()
	_, err := n.askMember(ctx, to, callTerms, encode(imageTerms{v.process, index, terms}))
	return err
}

// answerTerms handles callTerms on the peer port.
func (v *vetter) answerTerms(_ context.Context, from string, body []byte) ([]byte, error) {
	var sent imageTerms
	if err := decode(body, &sent); err != nil {
		return nil, err
	}
	if s := v.standing(from); s.Level != trust.Full || s.Process != sent.Process {
		return nil, errNotMet
	}
	v.imageTerms.Store(&sent)
	return nil, nil
}

// checkImage is called before an image is received, which replaces all data.
func (v *vetter) checkImage(request *raft.InstallSnapshotRequest) error {
	view := v.view()
	from, sent := string(request.ID), v.imageTerms.Load()
	hasTerms := sent != nil && sent.Process == view.Met[from].Process && sent.Index == request.LastLogIndex // a restart loses them
	if !view.MayTakeImage(from) || !hasTerms {
		return errNotMet
	}
	image := trust.Image{From: from, Last: trust.EntryID{Index: request.LastLogIndex, Term: request.LastLogTerm}, Terms: sent.Terms}
	ours := v.committed.entries()
	if err := v.stopFor(ours.CheckImage(view.ID, image)); err != nil {
		return err
	}
	if incident, found := ours.Unproven(view.ID, image); found {
		v.n.log.Warn(incident.Text)
		v.raise(incident)
	}
	v.committed.mergeTerms(image.Terms)
	return v.n.o.Log.WriteLater()
}
