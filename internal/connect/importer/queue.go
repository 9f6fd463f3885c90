package importer

import (
	"bytes"
	"encoding/binary"
	"strings"

	"github.com/firndb/firn/internal/scratch"
)

// queues holds the events that wait for an earlier event of their stream, on disk.
//
//	key    [stream][version, 8 bytes][the record's number, 8 bytes]
//	value  the event; empty: it is announced, and has not come yet
type queues struct {
	disk    scratch.Map
	codec   eventCodec
	streams map[string]*queue // only those with keys
	held    int               // events in all queues
}

// queue describes the keys of one stream.
type queue struct {
	held, announced int
	head            []byte // the lowest key; seeking from here skips the deleted ones
	highest         int64  // of the versions that were held
}

// streamKey returns the prefix of a stream's keys. It is no prefix of another stream's.
func streamKey(stream string) []byte {
	return append(binary.AppendUvarint(nil, uint64(len(stream))), stream...)
}

func queueKey(stream string, version int64, number int) []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(streamKey(stream), uint64(version)), uint64(number))
}

func numberOfKey(key []byte) int { return int(binary.BigEndian.Uint64(key[len(key)-8:])) }

func (qs *queues) set(stream string, key, value []byte) (*queue, error) {
	q := qs.streams[stream]
	if q == nil {
		q = &queue{head: key}
		qs.streams[strings.Clone(stream)] = q
	} else if bytes.Compare(key, q.head) < 0 {
		q.head = key
	}
	return q, qs.disk.Set(key, value)
}

// announce makes higher versions of the stream wait for a record that is still to come.
func (qs *queues) announce(stream string, version int64, number int) error {
	key := queueKey(stream, version, number)
	if before, err := qs.disk.Get(key); before != nil || err != nil {
		return err
	}
	q, err := qs.set(stream, key, nil)
	q.announced++
	q.highest = max(q.highest, version)
	return err
}

// holds reports whether a record is in its queue.
func (qs *queues) holds(e *Event) (bool, error) {
	value, err := qs.disk.Get(queueKey(e.Stream, e.Version.Number, e.Number))
	return len(value) > 0, err
}

// hold puts an event into its queue, and reports whether it is the first there.
func (qs *queues) hold(e *Event) (isFirst bool, err error) {
	value, err := qs.codec.encode(e)
	if err != nil {
		return false, err
	}
	key := queueKey(e.Stream, e.Version.Number, e.Number)
	before, err := qs.disk.Get(key)
	if err != nil {
		return false, err
	}
	q, err := qs.set(e.Stream, key, value)
	if before != nil {
		q.announced--
	}
	q.held++
	qs.held++
	q.highest = max(q.highest, e.Version.Number)
	return bytes.Equal(key, q.head), err
}

// release removes a stream's events in order and passes each to do, up to one that is only
// announced, or that mustWait keeps.
func (qs *queues) release(stream string, mustWait func(*Event) (bool, error), do func(*Event) error) error {
	q := qs.streams[stream]
	err := qs.disk.Each(streamKey(stream), q.head, func(key, value []byte) (bool, error) {
		if q.head = bytes.Clone(key); len(value) == 0 {
			return false, nil
		}
		e, err := qs.codec.decode(value)
		if err != nil {
			return false, err
		}
		if waits, err := mustWait(e); waits || err != nil {
			return false, err
		}
		q.held--
		qs.held--
		if err := qs.disk.Delete(key); err != nil {
			return false, err
		}
		return true, do(e)
	})
	if q.held+q.announced == 0 {
		delete(qs.streams, stream)
	}
	return err
}

// first returns the first event that a stream's queue holds; nil: none.
func (qs *queues) first(stream string) (e *Event, err error) {
	err = qs.disk.Each(streamKey(stream), qs.streams[stream].head, func(_, value []byte) (more bool, err error) {
		if len(value) > 0 {
			e, err = qs.codec.decode(value)
		}
		return e == nil, err
	})
	return e, err
}

// retract removes the announcements of a stream's records up to a number.
func (qs *queues) retract(stream string, upTo int) error {
	q := qs.streams[stream]
	return qs.disk.Each(streamKey(stream), q.head, func(key, value []byte) (bool, error) {
		if len(value) > 0 || numberOfKey(key) > upTo {
			return true, nil
		}
		q.announced--
		return q.announced > 0, qs.disk.Delete(key)
	})
}

func (qs *queues) clear() {
	qs.disk.Clear()
	*qs = queues{streams: map[string]*queue{}}
}
