package wire

import "time"

// AppendHistory is like AppendAt, with a time for each write. The answer is Appended.
//
//	[times array of time, writes array of write]
type AppendHistory struct {
	Times  []time.Time
	Writes []Write
}

func (*AppendHistory) Kind() Kind { return KindAppendHistory }

func (m *AppendHistory) fields(c *codec) {
	outer := c.begin(2)
	list(c, &m.Times, writesMax, c.time)
	c.writes(&m.Writes)
	c.end(outer)
}

// BeginAppendHistory is like BeginAppend, for an AppendHistory.
func BeginAppendHistory(dst []byte, times []time.Time, writes int) AppendWriter {
	c := writer(appendArray(dst, 2))
	list(&c, &times, writesMax, c.time)
	return AppendWriter{appendArray(c.out, writes)}
}
