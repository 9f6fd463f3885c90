package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/shell"
)

// appendLine is one line of append --stdin.
type appendLine struct {
	appendline.Line
	actor     string
	unless    *firn.Condition // of the flags; nil: none
	unlessOwn bool            // it applies to each stream that gets an event
}

// runAppendLines appends the lines of standard input: all in one atomic step,
// or each by itself.
func runAppendLines(s *session, defaults appendLine, separately bool) error {
	if !separately {
		lines, err := s.readAllLines(defaults)
		if err != nil {
			return err
		}
		return s.appendAll(lines)
	}
	return s.readLines(defaults, func(number int, l appendLine) error {
		if l.Write.Condition != nil {
			return usage("line %d is a condition, which would not apply to any other line with --each; omit --each", number)
		}
		s.patience.Moved()
		defer s.patience.Rest()
		if err := s.appendAll([]appendLine{l}); err != nil {
			return fmt.Errorf("line %d: %w", number, err)
		}
		return nil
	})
}

func (s *session) readAllLines(defaults appendLine) (lines []appendLine, err error) {
	err = s.readLines(defaults, func(_ int, l appendLine) error {
		switch lines = append(lines, l); {
		case len(lines) <= firn.AppendEventsMax:
			return nil
		case defaults.Scheduled:
			return usage("the input has more than %d lines, the limit for one schedule; split it into several schedules", firn.AppendEventsMax)
		}
		return usage("the input has more than %d lines, the limit for one atomic append; use --each to append each line separately", firn.AppendEventsMax)
	})
	if err == nil && len(lines) == 0 {
		err = usage("standard input has no lines; pass one JSON object per line")
	}
	return lines, err
}

func (s *session) readLines(defaults appendLine, take func(number int, l appendLine) error) error {
	s.patience.Rest() // the writer of the lines may be slow
	defer s.patience.Moved()
	return textfile.Lines(s.in, appendLineBytesMax, func(number int, text []byte, tooLong bool) error {
		if tooLong {
			return usage("line %d is larger than %d MiB; the limit for an event is %d MiB", number, appendLineBytesMax>>20, firn.EventBytesMax>>20)
		}
		l, err := parseAppendLine(text, defaults)
		switch {
		case errors.Is(err, appendline.ErrMark):
			return nil
		case err != nil:
			return tagjson.Refusal(fmt.Sprint("line ", number), err)
		case !l.Check:
			s.claimActor(&l.Draft, l.actor)
		case l.Write.Schedule != nil:
			for _, w := range l.Write.Schedule.Writes {
				for i := range w.Drafts {
					s.claimActor(&w.Drafts[i], l.actor)
				}
			}
		}
		return take(number, l)
	})
}

func (s *session) appendAll(lines []appendLine) error {
	lines, err := withUnless(lines)
	if err != nil {
		return err
	}
	done, err := s.sendLines(lines)
	if err != nil {
		return err
	}
	return printAppended(s.print, &done)
}

// withUnless adds the condition of the flags as a line, or for --unless-has one for each
// stream that gets an event.
func withUnless(lines []appendLine) ([]appendLine, error) {
	unless := firn.Write{Condition: lines[0].unless}
	if unless.Condition == nil {
		return lines, nil
	}
	if !lines[0].unlessOwn {
		return append(lines, appendLine{Line: appendline.Line{Write: unless, Check: true}}), nil
	}
	written := map[string]bool{}
	for _, l := range lines {
		if stream := l.Write.Stream; !l.Check && !written[stream] {
			written[stream] = true
			lines = append(lines, appendLine{Line: appendline.Line{Write: unless.InStream(stream), Check: true}})
		}
	}
	if len(written) == 0 {
		return nil, usage(`--unless-has applies to the streams that are appended to, but no line is an event; use the line {"unless_has": […], "stream": …} instead`)
	}
	return lines, nil
}

func appendOf(lines []appendLine) (*appendline.Append, error) {
	var all appendline.Append
	for i := range lines {
		if err := all.Add(&lines[i].Line); err != nil {
			return nil, usage("%v", err)
		}
	}
	return &all, nil
}

// sendLines makes one append. It gives everything its id, so that an unknown outcome can be repeated.
func (s *session) sendLines(lines []appendLine) (firn.Appended, error) {
	for i := range lines {
		lines[i].Draft.Complete(s.ctx)
	}
	all, err := appendOf(lines)
	if err != nil {
		return firn.Appended{}, err
	}
	appendline.DeriveScheduleIDs(all.Writes)
	for _, w := range all.Writes {
		if w.Schedule != nil && w.Schedule.ID.IsZero() {
			w.Schedule.ID = firn.NewID()
		}
	}
	done, err := s.db.Append(s.ctx, all.InOrder()...)
	if err != nil {
		return done, unknownOutcome(err, appendline.IDs(all.Writes), func() string { return keepLines(lines) })
	}
	s.noteSchedules(done.Schedules)
	return all.Result(done), nil
}

func parseAppendLine(text []byte, l appendLine) (_ appendLine, err error) {
	l.Line, err = appendline.ParseLine(text, l.Line)
	switch {
	case errors.Is(err, appendline.ErrNoStream) && l.Scheduled:
		err = fmt.Errorf("%w, and no --stream on the command line", err)
	case errors.Is(err, appendline.ErrNoStream):
		err = fmt.Errorf("%w, and no STREAM on the command line", err)
	case errors.Is(err, appendline.ErrNoType):
		err = fmt.Errorf("%w, and no --type on the command line", err)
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
		b.Write(append(appendline.Format(&lines[i].Line), '\n'))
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
