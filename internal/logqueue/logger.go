package logqueue

import (
	"context"
	"io"
	"log/slog"
	"slices"
)

// Logger returns a logger that writes to another one through a queue. If that one has a
// queue already, it is returned as it is, so that one queue counts all dropped lines.
func Logger(to *slog.Logger) (*slog.Logger, *Queue) {
	if h, ok := to.Handler().(handler); ok {
		return to, h.queue
	}
	q := &Queue{log: to.Handler()}
	return slog.New(handler{to.Handler(), q}), q
}

type handler struct {
	slog.Handler
	queue *Queue
}

// Handle implements [slog.Handler].
func (h handler) Handle(ctx context.Context, r slog.Record) error {
	r, bytes := r.Clone(), len(r.Message)
	r.Attrs(func(a slog.Attr) bool {
		if bytes += len(a.Key); a.Value.Kind() == slog.KindString {
			bytes += len(a.Value.String())
		}
		return true
	})
	h.queue.add(bytes, func() { _ = h.Handler.Handle(ctx, r) }) // slog.Logger ignores the error too
	return nil
}

// WithAttrs implements [slog.Handler].
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.queue}
}

// WithGroup implements [slog.Handler].
func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.queue}
}

// Writer returns a writer to w for other text that shares a file with the log. Each write
// counts as a line, and never fails.
func (q *Queue) Writer(w io.Writer) io.Writer { return writer{w, q} }

type writer struct {
	to    io.Writer
	queue *Queue
}

func (w writer) Write(b []byte) (int, error) {
	text := slices.Clone(b)
	w.queue.add(len(text), func() { _, _ = w.to.Write(text) })
	return len(b), nil
}
