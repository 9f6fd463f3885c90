//go:build integration

package engine_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// A layer whose events are damaged is written anew from another replica's, and from
// nothing else than what it held.
func TestMend(t *testing.T) {
	other := filled(t, 40)
	large := firn.Draft{Type: "Large", Data: bytes.Repeat([]byte("0123456789"), 150_000)} // more than one answer takes
	if _, err := other.Append(t.Context(), firn.To("s-2", firn.Any, large)); err != nil {
		t.Fatal(err)
	}
	for range 39 { // all layers are sealed
		if _, err := other.Append(t.Context(), firn.To("s-3", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := other.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	want := all(t, other.Engine())
	fs := other.FS().CrashClone(vfs.CrashCloneCfg{})
	table := flipInTable(t, other.Engine(), fs, "engine/data", 20)
	e := reopened(t, fs)

	layers, err := e.DamagedLayers(t.Context())
	if err != nil || len(layers) != 1 {
		t.Fatalf("damaged are layers %v, %v; a bit of %s was flipped", layers, err, table)
	}
	ask := other.Engine().Layer
	wrong := map[string]func(answer []byte) []byte{
		"nothing":          func([]byte) []byte { return nil },
		"a flipped bit":    func(b []byte) []byte { b = slices.Clone(b); b[len(b)/2] ^= 1; return b },
		"half a page":      func(b []byte) []byte { return b[:len(b)/2] },
		"the same for all": func([]byte) []byte { b, _ := ask([]byte{0, 0, 0, 0, 0, 0, 0, 0}); return b },
	}
	for what, spoil := range wrong {
		asked := 0
		err := e.Mend(t.Context(), layers[0], "mend", func(question []byte) ([]byte, error) {
			if asked++; asked > 20 {
				return nil, errors.New("it asks on and on")
			}
			answer, err := ask(question)
			if len(answer) > 0 {
				answer = spoil(answer)
			}
			return answer, err
		})
		if err == nil {
			t.Errorf("%s was taken for a layer", what)
		}
	}
	if found, err := e.DamagedLayers(t.Context()); err != nil || !slices.Equal(found, layers) {
		t.Errorf("after wrong answers damaged are %v, %v", found, err)
	}

	if err := e.Mend(t.Context(), layers[0], "mend", ask); err != nil {
		t.Fatal(err)
	}
	for most := 150; most < 300; most++ { // they end everywhere between and within events
		if err := e.Mend(t.Context(), 0, "mend", func(question []byte) ([]byte, error) { return other.Engine().LayerPage(question, most) }); err != nil {
			t.Fatalf("with answers of %d bytes: %v", most, err)
		}
	}
	if got := all(t, e); got != want {
		t.Errorf("what was mended holds\n%s\nand should hold\n%s", got, want)
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	e = reopened(t, fs.CrashClone(vfs.CrashCloneCfg{})) // it is durable
	if layers, err := e.DamagedLayers(t.Context()); err != nil || len(layers) > 0 {
		t.Errorf("after a restart damaged are layers %v, %v", layers, err)
	}
	report, err := e.Scrub(t.Context(), "scrub", nil)
	if err != nil || len(report.Faults) > 0 || all(t, e) != want {
		t.Errorf("after a restart: %v, %v", err, report.Faults)
	}
	if names, err := fs.List(""); err != nil || slices.Contains(names, "mend") {
		t.Errorf("left behind: %q, %v", names, err)
	}
}

// What one replica has removed, and another has not yet, is not there again.
func TestMendWhatWasSwept(t *testing.T) {
	for _, sweptHere := range []bool{true, false} {
		s := newest(filled(t, 60)) // so that the sweep changes the layer's digest
		if _, err := s.Change(t.Context(), "s-1", firn.Any, firn.Truncate{Before: 6}); err != nil {
			t.Fatal(err)
		}
		s.Apply(&command.Scavenge{ID: firn.NewID()})
		if _, _, err := s.Engine().Flush(); err != nil {
			t.Fatal(err)
		}
		unswept := reopened(t, s.FS().CrashClone(vfs.CrashCloneCfg{}))
		if _, err := s.Engine().Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil {
			t.Fatal(err)
		}
		here, there := s.Engine(), unswept
		if !sweptHere {
			here, there = there, here
		}
		if _, _, err := here.Flush(); err != nil {
			t.Fatal(err)
		}
		want := all(t, here)
		err := here.Mend(t.Context(), 0, "mend", there.Layer)
		if sweptHere != (err == nil) {
			t.Errorf("swept here %t: %v", sweptHere, err) // what is gone over there cannot come from there
		}
		report, err := here.Verify(t.Context(), nil)
		if err != nil || len(report.Faults) > 0 || all(t, here) != want {
			t.Errorf("swept here %t: %v, %v", sweptHere, err, report.Faults)
		}
	}
}

func TestLayerRefuses(t *testing.T) {
	e := filled(t, 40).Engine()
	for question, says := range map[string]string{
		"\x00\x00":                          "2 bytes",
		"\x00\x00\x00\x63\x00\x00\x00\x00":  "not sealed",
		"\x00\x00\x00\x00\x00\x00\x00\x00m": "continues at",
	} {
		if answer, err := e.Layer([]byte(question)); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("the question %q: %q, %v; the error should say %q", question, answer, err, says)
		}
	}
}

func reopened(t *testing.T, fs vfs.FS) *engine.Engine {
	t.Helper()
	e, err := engine.Open("engine", engine.Options{FS: fs, OnDamage: func(error) {}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = e.Close() })
	return e
}
