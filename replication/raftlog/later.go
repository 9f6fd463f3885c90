package raftlog

// A value that changes all the time, such as the commit index, must not cost a sync of its own.
// So it waits, and goes into the next frame of entries.

type laterValue struct {
	name  string
	value []byte
}

// SetLater stores a value with the next entries, or at the next WriteLater. Until then Get
// returns the previous value. The caller must not change value, and must not also use Set for
// this name.
func (l *Log) SetLater(name, value []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range l.later {
		if l.later[i].name == string(name) {
			l.later[i].value = value
			return
		}
	}
	l.later = append(l.later, laterValue{string(name), value})
}

// WriteLater stores and syncs the values that SetLater was given so far.
func (l *Log) WriteLater() error {
	if err := l.begin(); err != nil {
		return err
	}
	defer l.end()
	values := l.takeLater()
	if len(values) == 0 {
		return nil
	}
	return l.change(func(f *frame) error {
		f.setValues(values)
		return nil
	}, func() { l.state.setValues(values) })
}

// takeLater is for the goroutine that writes.
func (l *Log) takeLater() (values []laterValue) {
	l.mu.Lock()
	defer l.mu.Unlock()
	values, l.later = l.later, nil
	return values
}

func (f *frame) setValues(values []laterValue) {
	for _, v := range values {
		f.set(stableKey(v.name), v.value)
	}
}

func (s *state) setValues(values []laterValue) {
	for _, v := range values {
		s.stable[v.name] = v.value
	}
}
