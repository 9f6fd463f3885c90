package logrepeat

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net"
	"regexp"
)

// Logger returns a logger that writes to another one, and counts repeats.
func Logger(to *slog.Logger) (*slog.Logger, *Counter) {
	c := &Counter{lines: map[identity]*line{}}
	return slog.New(handler{Handler: to.Handler(), counter: c}), c
}

type (
	uncountedKey struct{}
	subjectKey   struct{}
)

// Uncounted returns the context for a line that records an event, and is written each time.
func Uncounted(ctx context.Context) context.Context {
	return context.WithValue(ctx, uncountedKey{}, true)
}

// About returns the context for a line of a library, whose values change with each attempt. Only
// its message, its error and the subject tell it from other lines. It is counted from the level Info on.
func About(ctx context.Context, subject string) context.Context {
	return context.WithValue(ctx, subjectKey{}, subject)
}

// identity is the same for a line and its repeats.
type identity [sha256.Size]byte

type handler struct {
	slog.Handler
	counter *Counter
	scope   string // the facts of WithAttrs and WithGroup
}

// Handle implements [slog.Handler].
func (h handler) Handle(ctx context.Context, r slog.Record) error {
	subject, hasSubject := ctx.Value(subjectKey{}).(string)
	from := slog.LevelWarn
	if hasSubject {
		from = slog.LevelInfo
	}
	if r.Level < from || ctx.Value(uncountedKey{}) != nil {
		return h.Handler.Handle(ctx, r)
	}
	facts := fmt.Appendf(nil, "%d %q %q %s", r.Level, r.Message, subject, h.scope)
	r.Attrs(func(a slog.Attr) bool {
		if !hasSubject || a.Key == "error" {
			facts = append(facts, fact(a)...)
		}
		return true
	})
	if h.counter.count(sha256.Sum256(facts), r, h.Handler) {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements [slog.Handler].
func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	for _, a := range attrs {
		h.scope += fact(a)
	}
	return handler{h.Handler.WithAttrs(attrs), h.counter, h.scope}
}

// WithGroup implements [slog.Handler].
func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.counter, fmt.Sprintf("%s %q.", h.scope, name)}
}

// connectionPorts finds the ports in the text of a [net.OpError]: "read tcp 10.0.0.1:7400->10.0.0.2:51234".
var connectionPorts = regexp.MustCompile(`:\d+(->\S+):\d+`)

// fact returns an attribute without what differs between two attempts at the same thing: times,
// durations, and the ports of a connection.
func fact(a slog.Attr) string {
	value := a.Value.Resolve()
	var text string
	switch v := value.Any().(type) {
	case *net.TCPAddr:
		text, _, _ = net.SplitHostPort(v.String())
	default:
		if kind := value.Kind(); kind != slog.KindDuration && kind != slog.KindTime {
			text = connectionPorts.ReplaceAllString(value.String(), "$1")
		}
	}
	return fmt.Sprintf(" %q=%q", a.Key, text)
}
