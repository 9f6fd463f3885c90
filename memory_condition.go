package firn

// conditionsOf returns the conditions among the parts of an append.
func conditionsOf(writes []Write) (conditions []*Condition) {
	for _, w := range writes {
		if w.Condition != nil {
			conditions = append(conditions, w.Condition)
		}
	}
	return conditions
}

// judgeConditions returns an error for the first condition that does not fit this
// store, or else for the first that fails.
func (m *memory) judgeConditions(writes []Write) error {
	conditions := conditionsOf(writes)
	for _, c := range conditions {
		if err := c.CheckAfter(m.head(), m.history); err != nil {
			return err
		}
	}
	for i, c := range conditions {
		now := bound{position: m.head(), time: m.nextTime()}
		for _, e := range m.log[c.After:] {
			if c.Covers(e.Stream) && c.FailIfEventsMatch.Matches(&e) && e.Revision >= m.status(e.Stream, now).first {
				failed := ConditionError{Index: i, Head: m.head(), Position: e.Position, Stream: e.Stream, Revision: e.Revision, Type: e.Type, ID: e.ID}
				return failed.Err()
			}
		}
	}
	return nil
}
