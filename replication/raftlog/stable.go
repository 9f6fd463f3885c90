package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// Raft's names for its term and for the two halves of a vote.
const (
	nameCurrentTerm = "CurrentTerm"
	nameVoteTerm    = "LastVoteTerm"
	nameVoteCand    = "LastVoteCand"
)

// errNotFound must have this text, by which Raft recognises a value that was
// never set.
var errNotFound = errors.New("not found")

// Get returns a value, or the error "not found".
func (l *Log) Get(name []byte) ([]byte, error) {
	if err := l.alive(); err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.held != nil && string(name) == nameVoteTerm {
		return append([]byte{}, l.held...), nil
	}
	value, ok := l.state.stable[string(name)]
	if !ok {
		return nil, errNotFound
	}
	return append([]byte{}, value...), nil
}

// GetUint64 returns a value of SetUint64, or 0 if it was never set.
func (l *Log) GetUint64(name []byte) (uint64, error) {
	value, err := l.Get(name)
	if errors.Is(err, errNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	if len(value) != 8 {
		return 0, firn.Errorf(firn.ErrInternal, "the value %q in the Raft log in %s has %d bytes, a number has 8", name, l.dir, len(value))
	}
	return binary.BigEndian.Uint64(value), nil
}

// Set stores and syncs a value. It stores LastVoteCand together with
// LastVoteTerm.
func (l *Log) Set(name, value []byte) error {
	if len(name) >= keyBytesMax {
		return firn.Errorf(firn.ErrInvalid, "the name %.40q… of a value in the Raft log has %d bytes, the limit is %d", name, len(name), keyBytesMax-1)
	}
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	value = bytes.Clone(value)
	var held []byte
	if string(name) == nameVoteCand {
		held = l.held
	}
	return l.change(func(f *frame) error {
		if held != nil {
			f.set(stableKey(nameVoteTerm), held)
		}
		f.set(stableKey(string(name)), value)
		return nil
	}, func() {
		l.state.stable[string(name)] = value
		if held != nil {
			l.state.stable[nameVoteTerm] = held
		}
		if held != nil || string(name) == nameVoteTerm {
			l.held = nil
		}
	})
}

// SetUint64 stores and syncs a number, except for LastVoteTerm: see the package
// comment. It does not write a number that is already stored. After
// [Log.Running], an error while writing CurrentTerm ends the calling goroutine.
func (l *Log) SetUint64(name []byte, value uint64) error {
	if string(name) == nameVoteTerm && !l.opts.storeHalves && !planted.Is(planted.VoteInHalves) { // a crash may leave the term without the candidate
		return l.hold(value)
	}
	if current, err := l.GetUint64(name); err == nil && current == value {
		return nil
	}
	err := l.Set(name, binary.BigEndian.AppendUint64(nil, value))
	if err != nil && string(name) == nameCurrentTerm {
		l.endCaller()
	}
	return err
}

// hold keeps LastVoteTerm in memory until the candidate is known.
func (l *Log) hold(term uint64) error {
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.held = binary.BigEndian.AppendUint64(nil, term)
	return nil
}
