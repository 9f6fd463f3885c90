package kurrent

import (
	"fmt"
	"math"
	"time"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/sleep"
)

const refreshMin = 100 * time.Millisecond

// monitoring is the service Monitoring. It sends the numbers of firn stats.
type monitoring struct{ *Door }

func (s monitoring) Stats(m *pb.StatsReq, call pb.Monitoring_StatsServer) error {
	ctx, cancel := s.untilStopping(call.Context())
	defer cancel()
	refresh := max(refreshMin, time.Duration(min(m.RefreshTimePeriodInMs, math.MaxInt32))*time.Millisecond)
	for {
		stats, err := s.guard.Stats(ctx)
		if err != nil {
			return err
		}
		values := map[string]string{
			"firn-events": fmt.Sprint(stats.Events), "firn-streams": fmt.Sprint(stats.Streams), "firn-head": fmt.Sprint(stats.Head),
			"firn-bytes": fmt.Sprint(stats.Bytes), "firn-disk_bytes": fmt.Sprint(stats.DiskBytes), "firn-layers": fmt.Sprint(stats.Layers),
		}
		for _, f := range stats.Figures {
			values["firn-"+f.Name] = fmt.Sprint(f.Value)
		}
		if err := call.Send(&pb.StatsResp{Stats: values}); err != nil {
			return err
		}
		if err := sleep.For(ctx, refresh); err != nil {
			return err
		}
	}
}
