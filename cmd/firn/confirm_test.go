//go:build integration

package main

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
)

func TestAQuestionLeavesInputAlone(t *testing.T) {
	t.Parallel()
	in := strings.NewReader("y\na-1\n")
	s := session{console: &console{in: in, err: io.Discard}, ctx: t.Context()}
	for _, source := range []string{"standard input", "the terminal"} {
		if err := s.ask("?"); err != nil || in.Len() != len("a-1\n") {
			t.Errorf("an answer from %s leaves %d bytes: %v", source, in.Len(), err)
		}
		s.openTerminal = func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("yes\n")), nil }
	}
}

func TestCtrlCDeclinesAQuestion(t *testing.T) {
	t.Parallel()
	in, silent := io.Pipe()
	defer func() { _ = silent.Close() }()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s := session{console: &console{in: in, err: io.Discard}, ctx: ctx}
	if err := s.ask("?"); !errors.Is(err, errDeclined) {
		t.Error(err)
	}
}

func TestDestructiveCommandsAsk(t *testing.T) {
	t.Parallel()
	o, db := startCounting(t)
	for _, line := range []string{
		"group create idle --category a --hidden skip", "group create g --category a --max-attempts 1 --hidden skip", "consume g --until-caught-up --exec false",
		"schedule create k/1 --due 3d --stream a-2 --type C", "schedule create k/2 --due 3d --stream a-2 --type C",
	} {
		t.Log(o.run("", words(line)...).story())
	}
	if _, err := db.WaitGroup(t.Context(), "g", 11); err != nil {
		t.Fatal(err)
	}
	const limitEffects = "hidden:limit/a,states:fold/a,snapshots:fold/a,progress:group/g:loses-up-event-yet-handle,progress:group/idle:loses-event-yet-handle"
	for _, test := range []struct{ line, effect string }{
		{"group drop g --all", "discards 1 of 1 parked event, and releases 9 waiting events"},
		{"group rewind idle --to end", "skips 10 events"},
		{"group rewind idle --to start", "delivers 10 events again"},
		{"schedule delete k/1 other", "cancels 1 schedule,"},
		{"schedule delete --prefix k/", "cancels 1 schedule,"},
		{"apply --examples 3 --accept " + limitEffects + " " + file(t, "{limit: a, max_count: 3}"), "n 10 → 3"},
		{"scavenge", "Remove 7 hidden events"},
	} {
		o.want(exitDone, "", words(test.line+" --dry-run --yes")...)
		o.want(exitOther, test.effect, words(test.line+" --confirm")...)
		if r := o.run("y\n", words(test.line+" --confirm")...); r.status != exitDone || !strings.Contains(r.err, test.effect) {
			t.Errorf("%s: want %q in\n%s", test.line, test.effect, r.story())
		}
	}
	for _, flag := range []string{"--dry-run", "--yes"} {
		o.want(exitNotFound, "", "group", "drop", "g", "--stream", "a-9", flag)
		o.want(exitDone, "", "group", "drop", "g", "--all", flag)
		o.want(exitConflict, "", "schedule", "delete", "k/1", "--require-pending", flag)
		o.want(exitDone, "", "limit", "$audit", "--max-age", "30d", flag)
	}
}
