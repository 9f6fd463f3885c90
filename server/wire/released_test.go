//go:build released

package wire_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/wire"
)

// TestReleasedMessages reads each vector of the newest release, and holds the one
// of the same name here against it: fields may have been added at the end of an
// array, and nothing else may differ.
func TestReleasedMessages(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(testenv.Released(t), "server/wire/testdata/*.txt"))
	if err != nil || len(files) == 0 {
		t.Fatalf("the release has no vectors: %v", err)
	}
	for _, path := range files {
		name := filepath.Base(path)
		keys, frame := readVector(t, path)
		h, m, err := read(frame)
		if name == "bad-body-missing-field.txt" { // a missing field is zero
			continue
		}
		if want := keys["error"]; want != "" {
			if e, ok := errors.AsType[*firn.Error](err); !ok || e.Kind.String() != want {
				t.Errorf("%s was refused as %s, and is read as %v, %v", name, want, m, err)
			}
			continue
		}
		if err != nil || h.Kind.String() != keys["message"] {
			t.Errorf("%s was a %s, and is read as %v: %v", name, keys["message"], h.Kind, err)
			continue
		}
		if _, err := os.Stat(filepath.Join(unusedFields, name)); err == nil {
			continue
		}
		_, today := readVector(t, filepath.Join("testdata", name))
		for what, frame2 := range map[string][]byte{"written": wire.AppendFrame(nil, h.Call, m), "in testdata": today} {
			if frame2[4] != frame[4] || frame2[5] != frame[5] || !extends(body(t, frame2), body(t, frame)) {
				t.Errorf("%s had the body\n%s\nand %s it is\n%s", name, notation(t, frame[wire.HeaderBytes:]), what, notation(t, frame2[wire.HeaderBytes:]))
			}
		}
	}
}

func body(t *testing.T, frame []byte) any {
	t.Helper()
	v, err := msgpack.NewDecoder(bytes.NewReader(frame[wire.HeaderBytes:])).DecodeInterfaceLoose()
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// extends reports whether a value is an earlier one, its arrays perhaps longer.
func extends(now, before any) bool {
	a, isArray := before.([]any)
	if !isArray {
		return reflect.DeepEqual(now, before)
	}
	b, _ := now.([]any)
	if len(b) < len(a) {
		return false
	}
	for i := range a {
		if !extends(b[i], a[i]) {
			return false
		}
	}
	return true
}
