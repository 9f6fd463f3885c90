//go:build integration

package proof

import (
	"bytes"
	"encoding/hex"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestProofOfAnEvent(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(300, 1, "order-1")
	prove := func(db firn.Store, revision firn.Revision) ([]byte, error) {
		return a.dir.Prove(t.Context(), db, "order-1", revision)
	}
	if _, err := prove(a.db, 7); !errors.Is(err, firn.ErrNotFound) {
		t.Errorf("before the seal: %v", err)
	}
	a.seal()
	key, err := a.dir.publicKey()
	a.ok(nil, err)
	wantProved := func(text []byte, want firn.Event) {
		t.Helper()
		if got, _, err := Verify(text, key); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got  %+v, %v\nwant %+v", got, err, want)
		}
	}
	original := a.read(firn.EndPoint())[8]
	before, err := prove(a.db, 7)
	a.ok(nil, err)
	if _, err := prove(changing(a.db, "order-1", 7, forgeCents), 7); !errors.Is(err, firn.ErrDamaged) {
		t.Errorf("a forged event: %v", err)
	}
	if _, err := prove(a.db, 300); !errors.Is(err, firn.ErrNotFound) {
		t.Errorf("after the last revision: %v", err)
	}

	a.erase("customer:1")
	erased := a.read(firn.EndPoint())[8]
	a.change("order-1", firn.Delete{})
	a.seal()
	after, err := prove(a.db, 7)
	a.ok(nil, err)
	wantProved(before, original)
	wantProved(after, erased)
	wantProved(append([]byte("\n"), bytes.TrimSpace(bytes.ReplaceAll(after, []byte("\n"), []byte(" \r\n")))...), erased)
}

// The files and bytes of these vectors never change.
func TestVectors(t *testing.T) {
	t.Parallel()
	a := &audit{T: t}
	keyText, keyErr := os.ReadFile("testdata/key.pub")
	text, err := os.ReadFile("testdata/event.tlog-proof")
	a.ok(nil, errors.Join(keyErr, err))
	key, err := ParseKey(keyText)
	a.ok(nil, err)
	e, checkpoint, err := Verify(text, key)
	if err != nil || !reflect.DeepEqual(e, vectorEvent) || checkpoint.Tree.N != 5 {
		t.Errorf("%+v, %+v, %v", e, checkpoint, err)
	}
	for i := range text {
		changed := bytes.Clone(text)
		changed[i] ^= 2
		if got, _, err := Verify(changed, key); err == nil && !reflect.DeepEqual(got, e) {
			t.Errorf("with another byte %d it proves %+v", i, got)
		}
	}

	lines, err := os.ReadFile("testdata/entries.txt")
	a.ok(nil, err)
	var got strings.Builder
	for _, e := range vectorEntries() {
		data := e.appendTo(nil)
		got.WriteString(hex.EncodeToString(data) + "\n")
		if parsed, ok := parseEntry(data); !ok || !reflect.DeepEqual(parsed, e) {
			t.Errorf("%+v is parsed as %+v", e, parsed)
		}
	}
	if _, want, _ := strings.Cut(string(lines), "\n\n"); got.String() != want {
		t.Errorf("the entries are:\n%s", &got)
	}
}

var vectorEvent = firn.Event{
	Stream: "order-42", Revision: 3, Position: 301, Time: time.Date(2026, 3, 1, 14, 32, 7, 1000, time.UTC),
	ID: firn.ID{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16}, Type: "OrderPlaced", Schema: 2, Actor: "shop", Index: 1, Count: 2,
	ContentType: firn.JSON, Data: []byte(`{"name":""}`), Metadata: []byte(`{"ip":null}`), CorrelationID: "talk", CausationID: "cause",
	Occurred: time.Date(1969, 7, 20, 20, 17, 0, 0, time.UTC), Tags: []string{"customer:78", "größe:M"}, Erased: true,
}

func vectorEntries() []entry {
	f := new(fingerprinter).of(&vectorEvent)
	commitment := commit(new(salt([]byte("0123456789abcdef"))), &f.content)
	return []entry{
		{kind: kindPredecessor, first: 1, checkpoint: []byte("a\n0\n")},
		{kind: kindHistory, first: 1, history: vectorEvent.ID},
		{kind: kindUnseen, first: 1, through: 300},
		{kind: kindEvent, first: 301, through: 301, event: f.place, identity: f.identity, commitment: commitment},
		{kind: kindReplacement, first: 302, through: 301, event: f.place, identity: f.identity, commitment: commitment},
	}
}
