package wire

// Events sends events: the name of a stream, then complete records (node part
// and client part) of that stream, until the next name.
//
//	[items array of (str or bin)]
//
// The first item is a name. [EventsWriter] and [EventsReader] write and read
// such a frame without a copy or an allocation for each event.
type Events struct{ Records []Record }

// Record is one event of an Events frame.
type Record struct {
	Stream string
	Bytes  []byte
}

func (*Events) Kind() Kind { return KindEvents }

func (m *Events) fields(c *codec) {
	if !c.reading {
		w := beginEvents(c.out)
		for _, record := range m.Records {
			w.Add(record.Stream, record.Bytes)
		}
		w.endEvents()
		c.out = w.Buf
		return
	}
	r := EventsReader{r: &c.in}
	r.begin()
	for {
		stream, bytes, ok := r.Next()
		if !ok {
			break
		}
		m.Records = append(m.Records, Record{Stream: stream, Bytes: bytes})
	}
}
