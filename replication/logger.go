package replication

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"slices"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/logrepeat"
)

// logger sends Raft's log messages to log/slog. Raft uses hclog, whose levels
// and key-value pairs are nearly the same.
type logger struct {
	hclog.Logger // for the methods that Raft does not call
	to           *slog.Logger
}

func newLogger(to *slog.Logger) hclog.Logger {
	return &logger{Logger: hclog.NewNullLogger(), to: to}
}

// subject returns the first value of a message. While a peer is down, Raft logs the same
// message about it several times a second.
func subject(args []any) string {
	if len(args) < 2 {
		return ""
	}
	return fmt.Sprint(args[1])
}

var levels = map[hclog.Level]slog.Level{
	hclog.Trace: slog.LevelDebug - 4,
	hclog.Debug: slog.LevelDebug,
	hclog.Info:  slog.LevelDebug, // Raft's single steps; Firn itself logs what an operator must know
	hclog.Warn:  slog.LevelInfo,
	hclog.Error: slog.LevelWarn, // for example a peer that is down
}

// routineErrors are no news: this node is starting or stopping.
var routineErrors = []error{errGate, net.ErrClosed, context.Canceled, raft.ErrTransportShutdown}

// needsFullCopy is a leader's message, with [raft.ErrLogNotFound], when it has dropped the entries
// that a member needs. Raft also uses it for a gap in the entries to apply, but then it panics.
const needsFullCopy = "failed to get log"

func isRoutine(msg string, args []any) bool {
	return slices.ContainsFunc(args, func(arg any) bool {
		err, ok := arg.(error)
		if msg == needsFullCopy && errors.Is(err, raft.ErrLogNotFound) {
			return true
		}
		return ok && slices.ContainsFunc(routineErrors, func(routine error) bool { return errors.Is(err, routine) })
	})
}

// Log logs one message.
func (l *logger) Log(level hclog.Level, msg string, args ...any) {
	to, known := levels[level]
	if isRoutine(msg, args) {
		to = min(to, slog.LevelDebug)
	}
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
	l.to.Log(logrepeat.About(context.Background(), subject(args)), to, msg, args...)
}

func (l *logger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }
func (l *logger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }
func (l *logger) Info(msg string, args ...any)  { l.Log(hclog.Info, msg, args...) }
func (l *logger) Warn(msg string, args ...any)  { l.Log(hclog.Warn, msg, args...) }
func (l *logger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l *logger) With(args ...any) hclog.Logger  { return &logger{l.Logger, l.to.With(args...)} }
func (l *logger) Named(string) hclog.Logger      { return l }
func (l *logger) ResetNamed(string) hclog.Logger { return l }

func (l *logger) StandardLogger(*hclog.StandardLoggerOptions) *log.Logger {
	return slog.NewLogLogger(l.to.Handler(), slog.LevelInfo)
}

func (l *logger) StandardWriter(*hclog.StandardLoggerOptions) io.Writer {
	return io.Discard
}
