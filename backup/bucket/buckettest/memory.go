// Package buckettest has buckets for tests: one in memory, with faults, and S3 servers on loopback.
// Its API is not promised, and may change in any release.
//
// This package may change in any release.
package buckettest

import (
	"bytes"
	"context"
	"errors"
	"io"
	"iter"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

// ErrAnswerLost, returned by a fault, lets the call take effect and then fail.
var ErrAnswerLost error = firn.Errorf(firn.ErrUnavailable, "the bucket's answer was lost")

// Memory is a bucket in memory.
type Memory struct {
	now func() time.Time

	mu      sync.Mutex
	objects map[string]object
	rules   bucket.Rules
	fault   func(call, name string) error
	calls   int
}

type object struct {
	data     []byte // never changed in place, because readers share it
	modified time.Time
}

// NewMemory returns an empty bucket whose objects get their times from now.
func NewMemory(now func() time.Time) *Memory {
	return &Memory{now: now, objects: map[string]object{}}
}

// SetFault sets a function that is asked before each call: "put", "get", "list" (with the prefix),
// "delete" (once for each name) or "rules". Its error fails the call, as ErrUnavailable unless it
// is a *firn.Error. It may block; the call then takes effect late, even if its context has ended.
func (m *Memory) SetFault(fault func(call, name string) error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fault = fault
}

// SetRules sets what Rules answers.
func (m *Memory) SetRules(rules bucket.Rules) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.rules = rules
}

// Damage flips the byte in the middle of an object. It panics if there is no such byte.
func (m *Memory) Damage(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	o := m.objects[name]
	if len(o.data) == 0 {
		panic("buckettest: no bytes to damage in " + name)
	}
	o.data = slices.Clone(o.data)
	o.data[len(o.data)/2] ^= 0xff
	m.objects[name] = o
}

// Calls returns the number of calls so far, with those that failed.
func (m *Memory) Calls() int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.calls
}

func (m *Memory) String() string { return "memory://bucket" }

// call runs effect under the lock, unless a fault prevents it.
func (m *Memory) call(ctx context.Context, call, name string, effect func()) error {
	m.mu.Lock()
	m.calls++
	fault := m.fault
	m.mu.Unlock()
	err := ctx.Err()
	if err == nil && fault != nil {
		err = fault(call, name)
	}
	if err == nil || errors.Is(err, ErrAnswerLost) {
		m.mu.Lock()
		effect()
		m.mu.Unlock()
	}
	if _, known := errors.AsType[*firn.Error](err); err == nil || known {
		return err
	}
	return firn.Errorf(firn.ErrUnavailable, "%s: %s %s: %v", m, call, name, err)
}

// Put implements [bucket.Bucket].
func (m *Memory) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if err := bucket.CheckNames(name); err != nil {
		return err
	}
	o := object{make([]byte, size), m.now()}
	if _, err := io.ReadFull(io.NewSectionReader(body, 0, size), o.data); err != nil {
		return firn.Errorf(firn.ErrUnavailable, "%s: cannot read the body of %s: %v", m, name, err)
	}
	return m.call(ctx, "put", name, func() { m.objects[name] = o })
}

// Get implements [bucket.Bucket].
func (m *Memory) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	return m.GetRange(ctx, name, 0, 1<<40)
}

// GetRange implements [bucket.Bucket]. To a fault it is a "get".
func (m *Memory) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if err := bucket.CheckRange(name, offset, length); err != nil {
		return nil, err
	}
	var o object
	var found bool
	if err := m.call(ctx, "get", name, func() { o, found = m.objects[name] }); err != nil {
		return nil, err
	}
	if !found {
		return nil, firn.Errorf(firn.ErrNotFound, "%s has no object %s", m, name)
	}
	return io.NopCloser(io.NewSectionReader(bytes.NewReader(o.data), offset, length)), nil
}

// List implements [bucket.Bucket].
func (m *Memory) List(ctx context.Context, prefix, after string) iter.Seq2[bucket.Object, error] {
	return func(yield func(bucket.Object, error) bool) {
		var listed []bucket.Object
		err := bucket.CheckPrefix(prefix)
		if err == nil {
			err = m.call(ctx, "list", prefix, func() {
				for name, o := range m.objects {
					if strings.HasPrefix(name, prefix) && name > after {
						listed = append(listed, bucket.Object{Name: name, Bytes: int64(len(o.data)), Modified: o.modified})
					}
				}
			})
		}
		if err != nil {
			yield(bucket.Object{}, err)
			return
		}
		slices.SortFunc(listed, func(a, b bucket.Object) int { return strings.Compare(a.Name, b.Name) })
		for _, o := range listed {
			if !yield(o, nil) {
				return
			}
		}
	}
}

// Delete implements [bucket.Bucket].
func (m *Memory) Delete(ctx context.Context, names ...string) error {
	if err := bucket.CheckNames(names...); err != nil {
		return err
	}
	for _, name := range names {
		if err := m.call(ctx, "delete", name, func() { delete(m.objects, name) }); err != nil {
			return err
		}
	}
	return nil
}

// Rules implements [bucket.Bucket].
func (m *Memory) Rules(ctx context.Context) (rules bucket.Rules, err error) {
	err = m.call(ctx, "rules", "", func() { rules = m.rules })
	return rules, err
}
