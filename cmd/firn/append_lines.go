package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/textfile"
	"github.com/firndb/firn/internal/appendline"
	"github.com/firndb/firn/internal/eventjson"
	"github.com/firndb/firn/internal/jsonline"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/internal/tagjson"
)

// appendLine is one line of append --stdin.
type appendLine struct {
	appendline.Line
	actor  string
	unless *firn.Condition // of the flags; nil: none
}

// runAppendLines appends the lines of standard input: all in one atomic step,
// or each by itself.
func runAppendLines(s *session, defaults appendLine, separately bool) error {
	var lines []appendLine
	s.patience.Rest() // whoever writes the lines may take their time
	err := textfile.Lines(s.in, appendLineBytesMax, func(number int, text []byte, tooLong bool) error {
		if tooLong {
			return usage("line %d has more than %d MiB; an event holds at most %d MiB", number, appendLineBytesMax>>20, firn.EventBytesMax>>20)
		}
		l, err := parseAppendLine(text, defaults)
		switch {
		case errors.Is(err, appendline.ErrMark):
			return nil
		case err != nil:
			return tagjson.Refusal(fmt.Sprint("line ", number), err)
		case separately && l.Write.Condition != nil:
			return usage("line %d is a condition, which with --each would guard no other line; leave out --each", number)
		}
		if !l.Check {
			s.claimActor(&l)
		}
		if !separately {
			if len(lines) >= firn.AppendEventsMax {
				return usage("more than %d lines; one atomic append holds no more. With --each every line is an append of its own", firn.AppendEventsMax)
			}
			lines = append(lines, l)
			return nil
		}
		s.patience.Moved()
		defer s.patience.Rest()
		if err := s.appendAll([]appendLine{l}); err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
		return nil
	})
	s.patience.Moved()
	if err != nil || separately {
		return err
	}
	if len(lines) == 0 {
		return usage("standard input has no lines; give one JSON object a line")
	}
	return s.appendAll(lines)
}

func (s *session) appendAll(lines []appendLine) error {
	if unless := lines[0].unless; unless != nil {
		lines = append(lines, appendLine{Line: appendline.Line{Write: firn.Write{Condition: unless}, Check: true}})
	}
	var all appendline.Append
	for i := range lines {
		if err := all.Add(&lines[i].Line); err != nil {
			return usage("%v", err)
		}
	}
	writes := all.Writes
	done, err := s.db.Append(s.ctx, writes...)
	if err != nil {
		var ids []firn.ID
		for _, w := range writes {
			for _, d := range w.Drafts {
				ids = append(ids, d.ID)
			}
		}
		return unknownOutcome(err, ids, func() string { return keepLines(lines) })
	}
	return printAppended(s.print, &done)
}

// parseAppendLine gives an event its id here, so that an unknown outcome can be repeated.
func parseAppendLine(text []byte, l appendLine) (_ appendLine, err error) {
	l.Line, err = appendline.Parse(text, l.Line)
	switch {
	case errors.Is(err, appendline.ErrNoStream):
		err = fmt.Errorf("%w, and no STREAM on the command line", err)
	case errors.Is(err, appendline.ErrNoType):
		err = fmt.Errorf("%w, and no --type on the command line", err)
	case l.Draft.ID.IsZero():
		l.Draft.ID = firn.NewID()
	}
	return l, err
}

// appendLineBytesMax leaves room for the largest event with every byte escaped.
const appendLineBytesMax = 32 << 20

// keepLines writes the lines, ids included, where they can be appended from
// again, and returns the command that does so.
func keepLines(lines []appendLine) string {
	var b bytes.Buffer
	for i := range lines {
		l := &lines[i]
		if l.Write.Condition != nil {
			b.Write(append(tagjson.Condition(l.Write.Condition), '\n'))
			continue
		}
		var o jsonline.Object
		o.String("stream", l.Write.Stream)
		if l.ExpectGiven {
			o.JSON("expect", eventjson.Expectation(l.Write.Expect))
		}
		if l.Check {
			o.Bool("check", true)
		} else {
			o.String("type", l.Draft.Type)
			if data := orNull(l.Draft.Data); jsonline.Valid(data) {
				o.JSON("data", data)
			} else {
				o.Base64("data_base64", data)
			}
			if l.Draft.ContentType != "" {
				o.String("content_type", l.Draft.ContentType)
			}
			if !l.Draft.Occurred.IsZero() {
				o.String("occurred", l.Draft.Occurred.Format(time.RFC3339Nano))
			}
			o.JSON("metadata", orNull(l.Draft.Metadata))
			if len(l.Draft.Tags) > 0 {
				o.Strings("tags", l.Draft.Tags)
			}
			o.String("id", l.Draft.ID.String())
			o.Uint("schema", uint64(l.Draft.Schema))
			if l.Draft.CorrelationID != "" {
				o.String("correlation_id", l.Draft.CorrelationID)
			}
			if l.Draft.CausationID != "" {
				o.String("causation_id", l.Draft.CausationID)
			}
		}
		b.Write(append(o.Bytes(), '\n'))
	}
	f, err := os.CreateTemp("", "firn-repeat-*.ndjson")
	if err == nil {
		_, err = f.Write(b.Bytes())
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		return "firn append --stdin <<'END'\n" + b.String() + "END"
	}
	return "firn append --stdin < " + shell.Quote(f.Name())
}

func orNull(b []byte) []byte {
	if len(b) == 0 {
		return []byte("null")
	}
	return b
}
