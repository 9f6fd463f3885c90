package wire

// Consume joins a group. The node answers with Deliveries frames as events
// become due, as far as the credit, the group and the consumer allow. The first
// frame comes at once, and is empty if nothing is due: it confirms that the
// consumer has joined.
//
// The call continues until the client sends Cancel, which the node answers with
// End, or until an error ends it. However it ends, the node then delivers the
// unsettled events to other consumers.
type Consume struct {
	Group    string
	InFlight uint32 // most unsettled deliveries for this consumer; 0: the group's limit
	Credit   uint64 // bytes; see Credit
}

func (*Consume) Kind() Kind { return KindConsume }
