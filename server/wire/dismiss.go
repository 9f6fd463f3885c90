package wire

// Dismiss clears the move and the warnings that the status shows about a node. With Recovery, it
// instead lets a cluster take appends that has heard of a recovery without it. Any node takes it.
// The answer is Done.
type Dismiss struct {
	Node     string
	Recovery bool
}

func (*Dismiss) Kind() Kind { return KindDismiss }
