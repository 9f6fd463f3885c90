package service

import (
	"context"
	"errors"
	"maps"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// OrdersAllAppends reports whether the cluster keeps the order of every append and schedule.
func (g Guard) OrdersAllAppends(ctx context.Context) (bool, error) {
	if g.s.hasVersion(command.VersionOrderedAppends) {
		return true, nil
	}
	if _, _, err := g.Head(ctx, firn.Consistency{}); err != nil { // the node may only lag
		return false, err
	}
	err := g.s.awaitVersion(ctx, command.VersionInterleaved)
	return g.s.hasVersion(command.VersionOrderedAppends), err
}

// awaitVersion gives a new cluster the time to leave its first version. It is no error if the
// cluster stays below version.
func (s *Service) awaitVersion(ctx context.Context, version uint64) error {
	if err := s.requireVersion(ctx, version, "a stream in several writes"); errors.Is(err, firn.ErrUnavailable) {
		return err
	}
	return nil
}

// forClusterVersion returns writes in a form that the cluster's version accepts, if there is one.
// Otherwise apply refuses them.
func (s *Service) forClusterVersion(ctx context.Context, writes []command.Write) ([]command.Write, error) {
	if len(writes) < 2 || s.hasVersion(command.VersionOrderedAppends) {
		return writes, nil
	}
	streams, err := recurringStreams(writes)
	if len(streams) == 0 || err != nil {
		return writes, err
	}
	if err := s.awaitVersion(ctx, command.VersionInterleaved); err != nil || !s.Upgraded() {
		return writes, err
	}
	return withSeparators(writes, streams), nil
}

// recurring is a stream that is in several writes of an append.
type recurring struct {
	expect     firn.Expectation
	writes     int
	withEvents int // of the writes
}

func recurringStreams(writes []command.Write) (_ map[string]recurring, err error) {
	streams := map[string]recurring{}
	for i := range writes {
		w := &writes[i]
		if w.Condition != nil || w.Schedule != nil || w.Lenient {
			continue
		}
		stream := string(w.Stream)
		r := streams[stream]
		if r.expect, err = firn.JoinExpectations(stream, r.expect, w.Expect); err != nil {
			return nil, err
		}
		r.writes++
		r.withEvents += min(1, len(w.Records))
		streams[stream] = r
	}
	maps.DeleteFunc(streams, func(_ string, r recurring) bool { return r.writes == 1 })
	return streams, nil
}

// withSeparators expresses expectations of recurring streams in the commands of cluster versions
// 3 to 5. These let only a lenient write follow one that expects something of the same stream, and
// any write follow that. So the stream's first events get the expectation, and then comes a
// lenient write without events. All events stay in strict writes, whose retries are compared.
func withSeparators(writes []command.Write, streams map[string]recurring) []command.Write {
	out, begun := make([]command.Write, 0, len(writes)+len(streams)), map[string]bool{}
	for _, w := range writes {
		stream := string(w.Stream)
		r := streams[stream]
		switch {
		case r.expect == firn.Any:
			out = append(out, w)
		case len(w.Records) == 0 && (r.withEvents > 0 || begun[stream]):
			// Another write makes this check.
		case begun[stream]:
			w.Expect = firn.Any
			out = append(out, w)
		default:
			w.Expect, begun[stream] = r.expect, true
			out = append(out, w)
			if r.withEvents > 1 {
				out = append(out, command.Write{Stream: w.Stream, Lenient: true})
			}
		}
	}
	return out
}
