// Package burst lets a goroutine that answers many calls at once send each
// connection's answers in one write. It finds the connections in the calls'
// contexts, so it need not know the protocol.
package burst

import "context"

// Writer queues the answers for a connection.
type Writer interface {
	// Claim holds back what is queued from now on until WriteClaimed is called. It
	// returns false if another goroutine is going to write it.
	Claim() bool

	// WriteClaimed writes what is queued. It may wait for a slow client.
	WriteClaimed()
}

type key struct{}

// WithWriter returns the context for the calls that are answered through w.
func WithWriter(ctx context.Context, w Writer) context.Context {
	return context.WithValue(ctx, key{}, w)
}

// Burst is a run of answers. The zero value is ready for use.
type Burst struct {
	last    Writer
	claimed []Writer
}

// Add is called before a call is answered.
func (b *Burst) Add(ctx context.Context) {
	if w, ok := ctx.Value(key{}).(Writer); ok && w != b.last && w.Claim() {
		b.last, b.claimed = w, append(b.claimed, w)
	}
}

// Write writes the answers. Each connection gets a goroutine, so that a slow client
// delays no other. The last one gets the caller's, for which nobody may be waiting.
func (b *Burst) Write() {
	for _, w := range b.claimed {
		if w == b.last {
			w.WriteClaimed()
		} else {
			go w.WriteClaimed()
		}
	}
}
