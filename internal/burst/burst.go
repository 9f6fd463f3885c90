// Package burst lets a goroutine that answers many calls at once send each
// connection's answers in one write. It finds the connections in the calls'
// contexts, so it need not know the protocol.
package burst

import "context"

// Writer queues the answers for a connection.
type Writer interface {
	// Claim holds back what is queued from now on until WriteClaimed or Release is
	// called. It returns false if another goroutine is going to write it.
	Claim() bool

	// WriteClaimed writes what is queued. It may wait for a slow client.
	WriteClaimed()

	// Release is like WriteClaimed, but leaves all waiting to another goroutine.
	Release()
}

type key struct{}

// WithWriter returns the context for the calls that are answered through w.
func WithWriter(ctx context.Context, w Writer) context.Context {
	return context.WithValue(ctx, key{}, w)
}

// Burst is a run of answers. The zero value is ready for use.
type Burst struct {
	last   Writer   // that was claimed
	others []Writer // that were claimed before it
}

// Add is called before a call is answered.
func (b *Burst) Add(ctx context.Context) {
	if w, ok := ctx.Value(key{}).(Writer); ok && w != b.last && w.Claim() {
		if b.last != nil {
			b.others = append(b.others, b.last)
		}
		b.last = w
	}
}

// Write writes the answers, and never waits for a client. Each connection but the last
// gets a goroutine, so that they are written in parallel.
func (b *Burst) Write() {
	for _, w := range b.others {
		go w.WriteClaimed()
	}
	if b.last != nil {
		b.last.Release()
	}
}
