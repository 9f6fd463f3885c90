package wire

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

// Deliveries delivers events to a consumer.
//
//	[deliveries array of delivery]
//	delivery = [stream str, epoch uint, number uint, attempt uint, replay bool, record bin,
//	            fault nil or [kind uint, message str]; stored type str; types between array of str;
//	            last attempt bool]
type Deliveries struct{ Items []Delivery }

// Delivery is an event, and the token with which to settle it.
type Delivery struct {
	Stream  string
	Token   firn.Token
	Attempt uint32
	Replay  bool
	Record  []byte         // node part and client part
	Fault   *DeliveryFault // why upcasting failed; nil: it did not

	StoredType   string   // see [firn.Event]
	TypesBetween []string // likewise
	LastAttempt  bool
}

// DeliveryFault says why an event comes in its stored shape.
type DeliveryFault struct {
	Kind    firn.Kind
	Message string
}

// deliveriesMax is the most deliveries in one frame. Nodes send fewer.
const deliveriesMax = 1 << 16

func (*Deliveries) Kind() Kind { return KindDeliveries }

func (m *Deliveries) fields(c *codec) {
	if !c.reading {
		w := beginDeliveries(c.out)
		for i := range m.Items {
			w.Add(&m.Items[i])
		}
		w.endItems()
		c.out = w.Buf
		return
	}
	outer := c.begin(1)
	list(c, &m.Items, deliveriesMax, c.delivery)
	c.end(outer)
}

func (c *codec) delivery(d *Delivery) {
	outer := c.begin(length(7, d.StoredType != "", len(d.TypesBetween) > 0, d.LastAttempt))
	c.string(&d.Stream)
	c.token(&d.Token)
	c.uint32(&d.Attempt)
	c.bool(&d.Replay)
	c.bin(&d.Record)
	orNil(c, &d.Fault, func(f *DeliveryFault) {
		outer := c.begin(2)
		anyOf(c, &f.Kind)
		c.string(&f.Message)
		c.end(outer)
	})
	if c.left > 0 {
		c.string(&d.StoredType)
		c.strings(&d.TypesBetween, typesBetweenMax)
		c.bool(&d.LastAttempt)
	}
	c.end(outer)
}

func (c *codec) token(t *firn.Token) {
	c.uint(&t.Epoch)
	c.uint(&t.Number)
}

// DeliveriesWriter writes one Deliveries frame to Buf, without copying the
// records first. Start with BeginDeliveries; the frame is complete after End.
type DeliveriesWriter struct {
	Buf   []byte
	frame int // where the frame starts
	items int // where the number of items is
	count uint32
}

// BeginDeliveries starts a Deliveries frame after the content of dst.
func BeginDeliveries(dst []byte, call uint64) DeliveriesWriter {
	frame := len(dst)
	w := beginDeliveries(BeginFrame(dst, KindDeliveries, call))
	w.frame = frame
	return w
}

func beginDeliveries(dst []byte) DeliveriesWriter {
	dst = append(appendArray(dst, 1), msgpcode.Array32, 0, 0, 0, 0)
	return DeliveriesWriter{Buf: dst, items: len(dst) - 4}
}

// Add adds a delivery. It copies the record.
func (w *DeliveriesWriter) Add(d *Delivery) {
	c := writer(w.Buf)
	c.delivery(d)
	w.Buf = c.out
	w.count++
}

// Count returns the number of deliveries so far.
func (w *DeliveriesWriter) Count() int { return int(w.count) }

// Bytes returns the size of the frame so far.
func (w *DeliveriesWriter) Bytes() int { return len(w.Buf) - w.frame }

// End completes the frame.
func (w *DeliveriesWriter) End() {
	w.endItems()
	EndFrame(w.Buf, w.frame)
}

func (w *DeliveriesWriter) endItems() { binary.BigEndian.PutUint32(w.Buf[w.items:], w.count) }
