package main

import (
	"fmt"
	"io"
	"log/slog"
	"reflect"
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/logqueue"
)

// logFlags are the flags of firn serve that say what its log has, and how it is written.
type logFlags struct {
	level, format string
}

var logLevels = map[string]slog.Level{
	"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "warning": slog.LevelWarn, "error": slog.LevelError,
}

func (l *logFlags) add(f *pflag.FlagSet) {
	f.StringVar(&l.level, "log-level", "info", "minimum log level: debug, info, warn or error")
	f.StringVar(&l.format, "log-format", "text", "log format: text, or json for one object per line")
}

func (l *logFlags) isJSON() bool { return strings.EqualFold(l.format, "json") }

func (l *logFlags) logger(w io.Writer) (*slog.Logger, error) {
	level, known := logLevels[strings.ToLower(l.level)]
	switch {
	case !known:
		return nil, usage("--log-level %.40q is not valid; use debug, info, warn or error", l.level)
	case l.isJSON():
		return slog.New(slog.NewJSONHandler(w, &slog.HandlerOptions{Level: level, ReplaceAttr: asInTextLog})), nil
	case !strings.EqualFold(l.format, "text"):
		return nil, usage("--log-format %.40q is not valid; use text or json", l.format)
	}
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level})), nil
}

// queueLog puts one queue before a log on standard error and all else that is written there.
// So a full pipe neither blocks the nodes nor keeps the process from ending.
func (c *console) queueLog(log *slog.Logger) *slog.Logger {
	log, c.errQueue = logqueue.Logger(log)
	c.err = escape.Controls(c.errQueue.Writer(escape.Raw(c.err)))
	return log
}

func (c *console) flushLog() {
	if c.errQueue != nil {
		c.errQueue.Flush()
	}
}

// asInTextLog keeps durations and other values readable in JSON, which would have nanoseconds
// without a unit, and the fields of a struct.
func asInTextLog(_ []string, a slog.Attr) slog.Attr {
	switch a.Value.Kind() {
	case slog.KindDuration:
		a.Value = slog.StringValue(a.Value.String())
	case slog.KindAny:
		if named, ok := a.Value.Any().(fmt.Stringer); ok && !reflect.ValueOf(named).CanUint() {
			a.Value = slog.StringValue(fmt.Sprint(named))
		}
	}
	return a
}
