package replication

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

// logger sends Raft's log messages to log/slog. Raft uses hclog, whose levels
// and key-value pairs are nearly the same.
type logger struct {
	hclog.Logger // for the methods that Raft does not call
	to           *slog.Logger
	seen         *seen
}

func newLogger(to *slog.Logger) hclog.Logger {
	return &logger{Logger: hclog.NewNullLogger(), to: to, seen: &seen{last: make(map[string]time.Time)}}
}

// seen suppresses repeated messages. While a peer is down, Raft logs the same
// message about it several times a second.
type seen struct {
	mu   sync.Mutex
	last map[string]time.Time
}

const (
	sayAgainAfter = 10 * time.Second
	seenMax       = 256
)

// lately reports whether a message was logged recently. If not, it counts as
// logged now.
func (s *seen) lately(what string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last, ok := s.last[what]; ok && time.Since(last) < sayAgainAfter {
		return true
	}
	if len(s.last) >= seenMax {
		clear(s.last)
	}
	s.last[what] = time.Now()
	return false
}

// about returns the text of a message with the first value in it.
func about(msg string, args []any) string {
	if len(args) < 2 {
		return msg
	}
	return fmt.Sprint(msg, args[1])
}

var levels = map[hclog.Level]slog.Level{
	hclog.Trace: slog.LevelDebug - 4,
	hclog.Debug: slog.LevelDebug,
	hclog.Info:  slog.LevelDebug, // Raft's single steps; Firn itself logs what an operator must know
	hclog.Warn:  slog.LevelInfo,
	hclog.Error: slog.LevelWarn, // for example a peer that is down
}

// Log logs one message.
func (l *logger) Log(level hclog.Level, msg string, args ...any) {
	to, known := levels[level]
	if !known || !l.to.Enabled(context.Background(), to) {
		return
	}
	for i, a := range args {
		if f, ok := a.(hclog.Format); ok && len(f) > 0 {
			args[i] = fmt.Sprintf(fmt.Sprint(f[0]), f[1:]...)
		}
		if key, _ := a.(string); i%2 == 0 && key == slog.TimeKey { // in JSON it would replace the line's time
			args[i] = "after"
		}
	}
	if to >= slog.LevelInfo && l.seen.lately(about(msg, args)) {
		return
	}
	l.to.Log(context.Background(), to, msg, args...)
}

func (l *logger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }
func (l *logger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }
func (l *logger) Info(msg string, args ...any)  { l.Log(hclog.Info, msg, args...) }
func (l *logger) Warn(msg string, args ...any)  { l.Log(hclog.Warn, msg, args...) }
func (l *logger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l *logger) With(args ...any) hclog.Logger  { return &logger{l.Logger, l.to.With(args...), l.seen} }
func (l *logger) Named(string) hclog.Logger      { return l }
func (l *logger) ResetNamed(string) hclog.Logger { return l }

func (l *logger) StandardLogger(*hclog.StandardLoggerOptions) *log.Logger {
	return slog.NewLogLogger(l.to.Handler(), slog.LevelInfo)
}

func (l *logger) StandardWriter(*hclog.StandardLoggerOptions) io.Writer {
	return io.Discard
}
