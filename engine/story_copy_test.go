//go:build integration

package engine_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// changeAll takes STREAM EXPECTATION ID CHANGE…; the id is that of the last change.
func (w *teller) changeAll(words []string) string {
	unchanged, _ := firn.ParseExpectation(words[1])
	steps := storySteps(words[3:])
	steps[len(steps)-1].ID = storyID(words[2])
	return result(w.s.Apply(&command.ChangeAll{Stream: []byte(words[0]), Unchanged: unchanged, Steps: steps})[0])
}

func storySteps(words []string) (steps []command.Step) {
	for _, word := range words {
		steps = append(steps, command.Step{ID: firn.NewID(), Life: storyLife(word)})
	}
	return steps
}

// storyCopy takes lines of TIME STREAM REVISION [ID], or of TIME STREAM CHANGE….
func storyCopy(input string) *command.Copy {
	item := &command.Copy{}
	for line := range strings.Lines(input) {
		words := strings.Fields(line)
		after, _ := time.ParseDuration(words[0])
		p := command.Part{Stream: []byte(words[1]), Micros: record.Micros(beginning.Add(after)), Revision: firn.Revision(number(words[2]))}
		if words[2][0] > '9' {
			p.Steps = storySteps(words[2:])
		} else if len(words) > 3 {
			p.Record = record.AppendDraft(nil, &firn.Draft{ID: storyID(words[3]), Type: "T", Data: []byte(words[3])})
		}
		item.Parts = append(item.Parts, p)
	}
	return item
}

// follow lists what a subscription gets up to the head.
func (w *teller) follow(args map[string]string) string {
	f, err := w.s.Engine().Follow(firn.Query{Stream: args["stream"], All: args["stream"] == "", From: storyPoint(args["from"])})
	if err != nil {
		return failure(err)
	}
	defer f.Rest()
	var lines strings.Builder
	for f.Behind() {
		b, err := f.Next(w.t.Context(), beginning.Add(w.elapsed))
		if err != nil {
			return failure(err)
		}
		for _, e := range b.Events {
			fmt.Fprintf(&lines, "@%d %s\n", e.Position, e.Stream)
		}
	}
	return lines.String()
}
