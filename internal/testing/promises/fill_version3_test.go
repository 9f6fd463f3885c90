//go:build integration && released

package promises

import (
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/server/wire"
)

// fillVersion3 adds what cluster version 3 has brought. The names of its streams end
// in round, so that it can be called again.
func fillVersion3(t *testing.T, db *client.Client, kurrentAddress, round string) {
	t.Helper()
	f, ctx := filler{db, t}, t.Context()
	f.schedules(round)

	_, last, err := f.Head(ctx, firn.Consistency{})
	f.must(nil, err)
	moved := firn.Draft{ID: firn.NewID(), Type: "Moved"}
	f.must(f.AppendHistory(ctx, []time.Time{last}, firn.To("history-"+round, firn.None, moved)))
	f.must(f.Copy(ctx, wire.CopyPart{Stream: "copied-" + round, Revision: 3, Record: record.AppendDraft(nil, &moved)}))

	loaded, err := f.Load(ctx, firn.LoadQuery{Stream: "history-" + round, Fold: keptFold, Version: keptVersion})
	f.must(nil, err)
	f.must(nil, f.SaveSnapshot(ctx, firn.Snapshot{Stream: "history-" + round, Fold: keptFold, Version: loaded.Version, State: []byte("{}")}))
	f.must(f.RemoveSnapshots(ctx, wire.RemoveSnapshots{Stream: "history-" + round}))
	f.kurrentMetadata(kurrentAddress, "history-"+round, `{"$maxCount":9,"owner":"release"}`)
}

// schedules leaves a schedule in each state. The condition of paid/ROUND has a match,
// and that of unpaid/ROUND has none.
func (f *filler) schedules(round string) {
	f.t.Helper()
	ctx, far := f.t.Context(), time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	set := func(name string) {
		stream, tags := name+"-"+round, []string{"bill:" + name + round}
		f.must(f.Append(ctx, firn.To(stream, firn.None, firn.Draft{Type: "Billed", Tags: tags}), firn.Unless(firn.Match{{Tags: tags}}),
			firn.ScheduleAt(name+"/"+round, far, firn.To(stream, firn.Any, firn.Draft{Type: "Overdue"}), firn.Unless(firn.Match{{Types: []string{"Paid"}, Tags: tags}}))))
	}
	pay := func(name string) {
		f.must(f.Append(ctx, firn.To(name+"-"+round, firn.Any, firn.Draft{Type: "Paid", Tags: []string{"bill:" + name + round}})))
	}
	for _, name := range []string{"paid", "unpaid", "fired", "skipped", "failed", "cancelled"} {
		set(name)
	}
	pay("paid")
	pay("skipped")
	f.must(f.Change(ctx, "failed-"+round, firn.Any, firn.Tombstone{}))
	f.must(f.Append(ctx, firn.CancelSchedule("cancelled/"+round)))

	f.must(nil, f.PauseSchedules(ctx))
	f.must(f.Append(ctx, firn.RescheduleIn("fired/"+round, 0), firn.RescheduleIn("skipped/"+round, 0), firn.RescheduleIn("failed/"+round, 0)))
	f.must(nil, f.ResumeSchedules(ctx))
	for {
		status, err := f.ScheduleStatus(ctx)
		f.must(nil, err)
		if status.Next.Equal(far) {
			return
		}
		time.Sleep(5 * time.Millisecond)
	}
}

func (f *filler) kurrentMetadata(address, stream, document string) {
	f.t.Helper()
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	f.must(nil, err)
	defer conn.Close()
	ctx := metadata.AppendToOutgoingContext(f.t.Context(), "authorization", "Bearer "+adminToken)
	call, err := pb.NewStreamsClient(conn).Append(ctx, grpc.WaitForReady(true))
	f.must(nil, err)
	const anyState = ^uint64(1) // -2
	f.must(nil, call.Send(&pb.AppendReq{Options: &pb.WriteOptions{StreamIdentifier: &pb.StreamIdentifier{StreamName: []byte("$$" + stream)}, Revision: new(anyState)}}))
	f.must(nil, call.Send(&pb.AppendReq{ProposedMessage: &pb.ProposedMessage{
		Id: kurrentdb.UUID(firn.NewID()), Metadata: map[string]string{"type": "$metadata", "content-type": firn.JSON}, Data: []byte(document),
	}}))
	f.must(call.CloseAndRecv())
}
