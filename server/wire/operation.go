package wire

// Operation says how the calls that begin with one kind of request behave.
type Operation struct {
	// Answer is the frame that ends the call, unless an Error does. Only a Settle that asks
	// what is still due has another one, StillDue.
	Answer Kind

	// List is the frame that has the items of a list. Any number of them come before the
	// answer. 0: the call is not answered by a list.
	List Kind

	// Changes says that a call that was interrupted may have had an effect. It then fails
	// with ErrUnknown instead of ErrUnavailable.
	Changes bool

	// IgnoresCancel says that a node completes the call once it has the request.
	IgnoresCancel bool

	// Lasts says that the call may take any time. A node that stops does not wait for such a
	// call, unless it changes something.
	Lasts bool
}

// Operation describes the calls that begin with this kind. It returns the zero value for a kind
// that starts no call.
func (k Kind) Operation() Operation { return operations[k].Operation }

// isStrict reports whether a message is refused if it has unknown fields, as all are that only clients
// send. The Hello of a later release comes before its client can know the node's version. That client
// learns from Welcome which fields were skipped.
func isStrict(m Message) bool {
	if hello, ok := m.(*Hello); ok {
		return hello.VersionMax <= ProtocolVersion
	}
	return m.Kind().Operation().Answer != 0 || m.Kind() == KindCancel || m.Kind() == KindCredit
}
