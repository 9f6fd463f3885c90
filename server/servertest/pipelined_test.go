//go:build integration

package servertest_test

import (
	"bufio"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/wire"
)

// sendTogether writes all appends to one connection at once, and returns their answers.
func sendTogether(t *testing.T, address string, appends []wire.Message) []wire.Message {
	t.Helper()
	nc := succeeds(net.Dial("tcp", address))(t)
	defer nc.Close()
	out := wire.AppendFrame([]byte(wire.Magic), 0, &wire.Hello{VersionMin: 1, VersionMax: 1})
	for i, m := range appends {
		out = wire.AppendFrame(out, uint64(i+1), m)
	}
	succeeds(nc.Write(out))(t)
	in, answers := bufio.NewReader(nc), make([]wire.Message, len(appends))
	for left := len(appends); left > 0; {
		h := succeeds(wire.ReadHeader(in))(t)
		body := make([]byte, h.BodyBytes)
		succeeds(io.ReadFull(in, body))(t)
		if h.Call != 0 {
			answers[h.Call-1] = succeeds(wire.Parse(h.Kind, body))(t)
			left--
		}
	}
	return answers
}

func wireWrite(t *testing.T, stream string, d firn.Draft) []wire.Write {
	encoded := succeeds(command.EncodeWrites(t.Context(), []firn.Write{firn.To(stream, firn.Any, d)}))(t)
	return []wire.Write{{Stream: stream, Expect: firn.Any, Records: encoded[0].Records}}
}

// wantRevisionsInOrder lets an append with a condition fail, since a layer can move during its search.
func wantRevisionsInOrder(t *testing.T, address string, appends []wire.Message) {
	t.Helper()
	var next firn.Revision
	for i, answer := range sendTogether(t, address, appends) {
		plain, _ := appends[i].(*wire.Append)
		hasCondition := plain != nil && len(plain.Writes) > 1
		if refusal, ok := answer.(*wire.Error); ok && hasCondition && refusal.Err.Kind == firn.ErrBusy {
			continue
		}
		if done, ok := answer.(*wire.Appended); !ok || done.Writes[0].FirstRevision != next {
			t.Fatalf("append %d should have revision %d, and got %+v", i, next, answer)
		}
		next++
	}
}

func TestAppendsToOneStreamKeepTheirOrder(t *testing.T) {
	t.Parallel()
	a, random := startArchived(t, 1), rand.New(rand.NewPCG(1, 2))
	a.orders(100)
	a.archive(a.pushOut())
	define(t, a.db, firn.FoldDefinition, "checked", `{fold: checked, category: checked, on: {"*": merge}, constraints: {positive: .n >= 0}}`)
	never := &firn.Condition{FailIfEventsMatch: firn.Match{{Tags: []string{"never:1"}}}}

	for _, stream := range []string{"plain-1", "checked-1"} {
		var appends []wire.Message
		for i := range 200 {
			d, kind := firn.Draft{ID: firn.NewID(), Type: "Counted", Data: fmt.Appendf(nil, `{"n":%d}`, i)}, random.IntN(7)
			if kind == 0 {
				d.Metadata = fmt.Appendf(nil, `{"large":%q}`, strings.Repeat("x", 10_000))
			}
			m := &wire.Append{Writes: wireWrite(t, stream, d)}
			switch kind {
			case 1:
				m.Command = &firn.Command{ID: d.ID}
			case 2:
				m.Command = &firn.Command{ID: d.ID, Target: firn.NewID()}
			case 3: // these share a lock
				m.Command = &firn.Command{ID: d.ID, Target: firn.NewID(), Last: never}
			case 4: // it searches the archive
				m.Writes = append(m.Writes, wire.Write{Condition: never})
			}
			appends = append(appends, m)
		}
		wantRevisionsInOrder(t, a.Address(0), appends)
	}

	var dated []wire.Message
	for i, at := 0, time.Now(); i < 100; i++ {
		writes := wireWrite(t, "dated-1", firn.Draft{Type: "Counted"})
		switch {
		case i >= 90:
			dated = append(dated, &wire.Append{Writes: writes})
		case i%2 == 0:
			dated = append(dated, &wire.AppendAt{Time: at, Writes: writes})
		default:
			dated = append(dated, &wire.AppendHistory{Times: []time.Time{at}, Writes: writes})
		}
	}
	wantRevisionsInOrder(t, a.Address(0), dated)

	// Each copy of a command needs the lock that another one holds.
	d := firn.Draft{ID: firn.NewID(), Type: "Counted"}
	twice, copies := &wire.Append{Writes: wireWrite(t, "twice-1", d), Command: &firn.Command{ID: d.ID, Target: firn.NewID()}}, []wire.Message{}
	for range 50 {
		copies = append(copies, twice)
	}
	for i, m := range sendTogether(t, a.Address(0), copies) {
		if done, ok := m.(*wire.Appended); !ok || done.Repeated != (i > 0) {
			t.Fatalf("copy %d of a command got %+v", i, m)
		}
	}
}
