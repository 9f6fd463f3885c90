package replication

import (
	"context"
	"time"
)

// offerTimePerByte gives a receiver about a millisecond for each file of an offer.
const offerTimePerByte = 125 * time.Microsecond

// askOffer asks the receiver of an image which parts of it it has.
func (n *Node) askOffer(id string, offer []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(n.ctx, max(2*time.Second, 4*n.o.Timing.Heartbeat)+time.Duration(len(offer))*offerTimePerByte)
	defer cancel()
	return n.askMember(ctx, id, callOffer, offer)
}

// answerOffer handles callOffer on the peer port.
func (n *Node) answerOffer(_ context.Context, _ string, offer []byte) ([]byte, error) {
	if n.o.AnswerOffer == nil {
		return nil, nil
	}
	return n.o.AnswerOffer(offer, n.damaged() != "")
}

// omitHeld leaves out of the image what its receiver has, and returns the size of the rest.
func (s *sentImage) omitHeld() (int64, error) {
	if s.image.Omit == nil {
		return s.size, nil
	}
	answer, err := s.of.askOffer(s.to, s.image.Offer)
	if err != nil {
		return 0, err
	}
	size, err := s.image.Omit(answer)
	s.of.mu.Lock()
	defer s.of.mu.Unlock()
	s.size = size
	return size, err
}
