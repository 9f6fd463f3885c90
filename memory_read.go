package firn

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
)

// Read collects all selected events when the iteration starts, and yields them
// without holding the lock.
func (m *memory) Read(ctx context.Context, q Query) iter.Seq2[Event, error] {
	q = q.Clone()
	return func(yield func(Event, error) bool) {
		events, err := m.read(ctx, q)
		for _, e := range events {
			if err = ctx.Err(); err != nil {
				break
			}
			if !yield(e, nil) {
				return
			}
		}
		if err != nil {
			yield(Event{}, err)
		}
	}
}

func (m *memory) read(ctx context.Context, q Query) ([]Event, error) {
	if err := q.Check(); err != nil {
		return nil, err
	}
	if err := m.lock(ctx, q.Consistency); err != nil {
		return nil, err
	}
	defer m.mu.Unlock()
	if err := m.checkHistory(q); err != nil {
		return nil, err
	}

	b, err := m.bound(q.Bound, q.Stream)
	if err != nil {
		return nil, err
	}
	candidates := m.log
	if q.Stream != "" {
		if err := m.status(q.Stream, b).refusal(q.Stream); err != nil {
			return nil, err
		}
		candidates = m.streams[q.Stream]
	}
	if q.Backwards {
		candidates = slices.Clone(candidates)
		slices.Reverse(candidates)
	}
	known := map[string]status{}
	var selected []Event
	for _, e := range candidates {
		if q.Limit > 0 && uint64(len(selected)) == q.Limit {
			break
		}
		if !selects(q, e) {
			continue
		}
		s, ok := known[e.Stream]
		if !ok {
			s = m.status(e.Stream, b)
			known[e.Stream] = s
		}
		if s.first <= e.Revision && e.Revision < s.next {
			selected = append(selected, e)
		}
	}
	if q.Mark != nil {
		*q.Mark = Mark{Kind: CaughtUp, At: b.position, History: m.history, Time: m.timeAt(b.position)}
		if !q.Backwards && q.Limit > 0 && uint64(len(selected)) == q.Limit {
			last := &selected[q.Limit-1]
			q.Mark.Kind, q.Mark.At, q.Mark.Time = Checkpoint, last.Position, last.Time
		}
	}
	return selected, nil
}

// selects reports whether the query selects the event, regardless of whether it
// is visible.
func selects(q Query, e Event) bool {
	switch {
	case q.Stream == "" && IsSystem(e.Stream) && !q.System,
		q.Category != "" && Category(e.Stream) != q.Category,
		!q.ID.IsZero() && e.ID != q.ID,
		q.Correlation != "" && e.CorrelationID != q.Correlation,
		q.Causation != "" && e.CausationID != q.Causation,
		!anyPrefix(q.StreamPrefixes, e.Stream),
		!q.WantsEvent(&e):
		return false
	}
	return begins(q.From, e, q.Backwards)
}

// Stream describes one stream.
func (m *memory) Stream(ctx context.Context, name string, at Point) (StreamInfo, error) {
	if err := CheckStreamName(name); err != nil {
		return StreamInfo{}, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return StreamInfo{}, err
	}
	defer m.mu.Unlock()

	b, err := m.bound(at, name)
	if err != nil {
		return StreamInfo{}, err
	}
	s := m.status(name, b)
	if s.next == 0 {
		return StreamInfo{}, status{}.refusal(name) // also if the name was tombstoned without ever being used
	}
	return m.describe(name, s, b, false), nil
}

// Streams collects the descriptions when the iteration starts.
func (m *memory) Streams(ctx context.Context, q StreamQuery) iter.Seq2[StreamInfo, error] {
	q = q.Clone()
	return func(yield func(StreamInfo, error) bool) {
		infos, err := m.list(ctx, q)
		for _, info := range infos {
			if err = ctx.Err(); err != nil {
				break
			}
			if !yield(info, nil) {
				return
			}
		}
		if err != nil {
			yield(StreamInfo{}, err)
		}
	}
}

func (m *memory) list(ctx context.Context, q StreamQuery) ([]StreamInfo, error) {
	if err := q.Check(); err != nil {
		return nil, err
	}
	if err := m.lock(ctx, q.Consistency); err != nil {
		return nil, err
	}
	defer m.mu.Unlock()

	b, err := m.bound(q.Bound, "")
	if err != nil {
		return nil, err
	}
	var infos []StreamInfo
	for _, name := range slices.Sorted(maps.Keys(m.streams)) {
		if q.Limit > 0 && uint64(len(infos)) == q.Limit {
			break
		}
		switch {
		case IsSystem(name) && !q.System,
			q.Category != "" && Category(name) != q.Category,
			!strings.HasPrefix(name, q.Prefix),
			name <= q.After:
			continue
		}
		s := m.status(name, b)
		matches := func(e Event) bool { return q.Match.Matches(&e) }
		if s.next > 0 && (q.Match == nil || slices.ContainsFunc(m.streams[name][s.first:s.next], matches)) {
			infos = append(infos, m.describe(name, s, b, q.Bytes))
		}
	}
	return infos, nil
}

// describe returns the public form of a status. Bytes is the size of the
// events' content; a store on disk returns the size that they have there.
func (m *memory) describe(name string, s status, b bound, bytes bool) StreamInfo {
	info := StreamInfo{
		Name: name, State: s.state, Position: b.position, Open: b.open,
		Revision: s.next - 1,
		MaxAge:   s.limits.MaxAge, MaxCount: s.limits.MaxCount,
		Metadata: slices.Clone(s.metadata),
	}
	limits := m.limits(name, s.limits, b)
	info.Expires = limits.MaxAge > 0 || limits.MaxCount > 0
	visible := m.streams[name][s.first:s.next]
	if len(visible) == 0 {
		return info
	}
	info.FirstRevision = s.first
	info.Events = uint64(len(visible))
	info.FirstTime, info.LastTime = visible[0].Time, visible[len(visible)-1].Time
	if bytes {
		for _, e := range visible {
			info.Bytes += uint64(len(e.Type) + len(e.Data) + len(e.Metadata))
		}
	}
	return info
}

// Subscribe looks at each position once, in order, and then waits for new ones.
func (m *memory) Subscribe(ctx context.Context, q Query) iter.Seq2[Message, error] {
	q = q.Clone()
	return func(yield func(Message, error) bool) {
		q := q
		at, err := m.beginning(ctx, &q)
		if err == nil && at < q.Began.Position && !yield(m.mark(Checkpoint, at).with(q.Began), nil) {
			return
		}
		caughtUp := false
		for err == nil {
			var messages []Message
			messages, at, err = m.after(ctx, q, at)
			if err == nil && !caughtUp {
				messages = append(messages, m.mark(CaughtUp, at))
				caughtUp = true
			} else if err == nil && sentThrough(messages) < at {
				messages = append(messages, m.mark(Checkpoint, at))
			}
			for _, message := range messages {
				if !yield(message.with(q.Began), nil) {
					return
				}
			}
			if err == nil {
				err = m.wait(ctx, at)
			}
		}
		yield(Message{}, err)
	}
}

// with gives a mark the subscription's beginning, if it has yet to reach that.
func (m Message) with(began Beginning) Message {
	if m.Mark != nil && m.Mark.At < began.Position {
		m.Mark.Began = began
	}
	return m
}

// sentThrough returns the position up to which the messages show that everything was
// sent.
func sentThrough(messages []Message) Position {
	if len(messages) == 0 {
		return 0
	}
	last := &messages[len(messages)-1]
	if last.Mark != nil {
		return last.Mark.At
	}
	return last.Event.Position
}

func (m *memory) mark(kind MarkKind, at Position) Message {
	m.mu.Lock()
	defer m.mu.Unlock()
	return Message{Mark: &Mark{Kind: kind, At: at, History: m.history, Time: m.timeAt(at)}}
}

// beginning returns the position after which the subscription starts. That is
// the head if q.From is a moment in the future. If it starts anew, q gets its Began.
func (m *memory) beginning(ctx context.Context, q *Query) (Position, error) {
	if err := q.CheckSubscribe(); err != nil {
		return 0, err
	}
	if err := m.lock(ctx, q.Consistency); err != nil {
		return 0, err
	}
	defer m.mu.Unlock()
	if err := m.checkHistory(*q); err != nil {
		return 0, err
	}
	if err := q.CheckBeginning(m.head(), Revision(len(m.streams[q.Stream]))); err != nil {
		return 0, err
	}
	if mayHide := len(m.changes)+len(m.shared) > 0; mayHide && !q.Resumes() {
		q.Began = Beginning{m.head(), m.clock()}
	}
	at := Position(0)
	for at < m.head() && !started(*q, m.log[at]) {
		at++
	}
	return at, nil
}

// checkHistory returns an error if the query resumes after events that are not this store's.
func (m *memory) checkHistory(q Query) error {
	if !q.History.IsZero() && q.History != m.history {
		return Errorf(ErrOtherHistory, "the checkpoint is from history %v, but this store is in history %v; rebuild the read models that were built from the other history", q.History, m.history)
	}
	if q.CheckpointTime.IsZero() {
		return nil
	}
	stream := m.streams[q.Stream]
	if err := q.CheckBeginning(m.head(), Revision(len(stream))); err != nil {
		return err
	}
	if q.From.Kind() == PointRevision {
		return q.CheckCheckpointTime(stream[q.From.Revision()-1].Time)
	}
	return q.CheckCheckpointTime(m.timeAt(q.From.Position() - 1))
}

// started reports whether the subscription includes the event. A revision only
// counts in the stream that the query names.
func started(q Query, e Event) bool {
	if q.From.Kind() == PointRevision {
		return e.Stream == q.Stream && e.Revision >= q.From.Revision()
	}
	return begins(q.From, e, false)
}

// after returns the messages for the positions after at, and the head that it
// looked up to. An error comes after the messages.
func (m *memory) after(ctx context.Context, q Query, at Position) ([]Message, Position, error) {
	if err := m.lock(ctx, Consistency{}); err != nil {
		return nil, at, err
	}
	defer m.mu.Unlock()
	if q.From.Kind() == PointEnd {
		q.From = StartPoint() // events that existed when the subscription started are not after at
	}
	var messages []Message
	present := m.present()
	ofAnyType := q
	ofAnyType.Types, ofAnyType.TypePrefixes, ofAnyType.Match = nil, nil, nil
	for _, e := range m.log[at:] {
		stream, life, changed := LifeOf(&e)
		erasedIn, erased, isErasure := ErasedOf(&e)
		begun := q.From.Kind() == PointRevision || begins(q.From, e, false)
		switch {
		case selects(ofAnyType, e) && (q.Stream == "" || q.Stream == e.Stream):
			s := m.status(e.Stream, present)
			switch {
			case !q.WantsEvent(&e) || s.state == Tombstoned || m.wasHidden(&e, q.Began):
			case e.Revision >= s.truncated:
				messages = append(messages, Message{Event: e})
			case !q.AcceptMissed:
				return messages, e.Position, Missed(e.Stream, e.Revision, s.truncated-1, e.Position)
			}
		case changed && follows(q, stream, life) && begun:
			messages = append(messages, Message{Mark: &Mark{Kind: LifeMark, At: e.Position, History: m.history, Stream: stream, Life: life, Time: e.Time, Actor: e.Actor}})
		case isErasure && follows(q, erasedIn, nil) && begun:
			messages = append(messages, Message{Mark: &Mark{Kind: ErasureMark, At: e.Position, History: m.history, Stream: erasedIn, Erased: &erased, Time: e.Time, Actor: e.Actor}})
		}
	}
	if q.Stream != "" {
		if s := m.status(q.Stream, present); s.state == Tombstoned {
			return messages, m.head(), s.refusal(q.Stream)
		}
	}
	return messages, m.head(), nil
}

// wasHidden reports whether an event was hidden when a subscription started anew.
func (m *memory) wasHidden(e *Event, began Beginning) bool {
	return e.Position <= began.Position && e.Revision < m.status(e.Stream, bound{position: began.Position, time: began.Time, asThen: true}).first
}

// follows reports whether the subscription gets a mark for a change to stream.
func follows(q Query, stream string, life Life) bool {
	limits, _ := life.(Limits)
	switch {
	case q.Stream != "":
		return stream == q.Stream
	case q.Category != "":
		return Category(stream) == q.Category && anyPrefix(q.StreamPrefixes, stream) || limits.Category == q.Category
	}
	return stream == CategoriesStream || anyPrefix(q.StreamPrefixes, stream)
}

func (m *memory) wait(ctx context.Context, at Position) error {
	if err := m.lock(ctx, Consistency{AtLeast: at + 1}); err != nil {
		return err
	}
	m.mu.Unlock()
	return nil
}

// SaveSnapshot keeps every snapshot; only an erasure removes one.
func (m *memory) SaveSnapshot(ctx context.Context, s Snapshot) error {
	if err := s.Check(); err != nil {
		return err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return err
	}
	defer m.mu.Unlock()
	now := m.status(s.Stream, m.present())
	if err := now.refusal(s.Stream); err != nil {
		return err
	}
	if s.Revision < m.begun(s.Stream, m.head()) || s.Revision >= now.next {
		return (&ConflictError{Stream: s.Stream, Expected: At(s.Revision), Actual: At(now.next - 1)}).Err()
	}
	if at := m.erasedAt[s.Stream]; at > s.ReadAt {
		return Errorf(ErrConflict, "the snapshot was not saved: events of stream %.64q were erased at position %d, after the state was computed", s.Stream, at)
	}
	s.ReadAt = 0
	s.State = slices.Clone(s.State)
	m.snapshots = append(m.snapshots, s)
	return nil
}

// begun returns the stream's first revision as of a position, or its first one
// since it was last deleted.
func (m *memory) begun(stream string, at Position) (first Revision) {
	for _, c := range m.changes[stream] {
		if _, deleted := c.life.(Delete); deleted && c.position <= at {
			first = c.next
		}
	}
	return first
}

// supersedes reports whether a load prefers a snapshot to one that was saved earlier, or to nil.
func (s *Snapshot) supersedes(other *Snapshot) bool {
	if other != nil && s.Partial != other.Partial {
		return other.Partial
	}
	return other == nil || s.Revision >= other.Revision
}

// Load checks every snapshot. A snapshot fits if it is from before the bound,
// not from before the stream was last deleted, and all events after it are
// visible.
func (m *memory) Load(ctx context.Context, q LoadQuery) (Loaded, error) {
	if err := CheckStreamName(q.Stream); err != nil {
		return Loaded{}, err
	}
	if err := m.lock(ctx, q.Consistency); err != nil {
		return Loaded{}, err
	}
	defer m.mu.Unlock()
	b, err := m.bound(q.Bound, q.Stream)
	if err != nil {
		return Loaded{}, err
	}
	s := m.status(q.Stream, b)
	if err := s.refusal(q.Stream); err != nil {
		return Loaded{}, err
	}
	begun := m.begun(q.Stream, b.position)
	loaded := Loaded{Version: q.Version, Revision: s.next - 1, Position: b.position, Open: b.open, Partial: s.first > begun}
	first := s.first
	for _, kept := range m.snapshots {
		fits := kept.Stream == q.Stream && kept.Version == q.Version &&
			kept.Revision >= begun && kept.Revision+1 >= s.first && kept.Revision < s.next
		if kept.Partial && s.first == begun {
			continue // the limit that hid the first events was lifted
		}
		if fits && kept.supersedes(loaded.Snapshot) {
			loaded.Snapshot, loaded.Partial, first = &kept, kept.Partial, kept.Revision+1
		}
	}
	tail := slices.Clone(m.streams[q.Stream][first:s.next])
	loaded.Events = func(yield func(Event, error) bool) {
		for _, e := range tail {
			if err := ctx.Err(); err != nil {
				yield(Event{}, err)
				return
			}
			if !yield(e, nil) {
				return
			}
		}
	}
	return loaded, nil
}
