package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/firndb/firn"
)

// Figures are the values that a node computes when its metrics are read.
type Figures struct {
	Head        firn.Position
	Events      uint64
	Streams     uint64
	Layers      uint64
	Leader      bool
	Role        string // "": not a member
	Term        uint64
	Commit      uint64 // Raft index
	Applied     uint64 // Raft index
	DiskFree    uint64
	DiskReserve uint64 // free space below which the node takes no part
	DiskUsed    uint64
	Caches      []Cache
	Groups      []Group // only while the node leads
	Views       []firn.View
	Holds       []firn.Hold

	ScavengeLayersLeft uint64
	Schedules          firn.ScheduleStatus

	Bucket    *Bucket        // nil: there is none
	Archive   *Archive       // nil: there is none
	BackupAge *time.Duration // nil: no backup is known
	ScrubAge  *time.Duration // nil: the node does not scrub

	Certificates        []Certificate // none without TLS
	CertificatesRefused bool

	HasIssuers     bool
	IssuersRefused bool // the last reload failed

	Connections   int
	CallsRunning  int
	Subscriptions int
}

// Cache has the counters of a cache since the node started.
type Cache struct {
	Name         string
	Hits, Misses uint64
}

// Bucket has the metrics of the continuous backup.
type Bucket struct {
	Lag     time.Duration
	Trouble bool

	CheckAge, LossAge *time.Duration // nil: there was none
}

// Archive has the metrics of the archive. The counters begin when the store is opened.
type Archive struct {
	Layers, LocalLayers, Bytes, CachedBytes  uint64
	Requests, FetchedBytes, Failures, Losses uint64
	Trouble                                  bool
}

// Certificate says when one of the node's certificates expires.
type Certificate struct {
	Name string
	Days int // negative: it has expired
}

// Group has the metrics of a consumer group.
type Group struct {
	Stopped  bool
	Name     string
	Lag      uint64 // events
	LagExact bool
	LagTime  time.Duration // age of the oldest unsettled event
	Parked   uint64
	Waiting  uint64 // events that wait for a parked one
	InFlight uint64
	Hidden   uint64
}

type gauges struct {
	figures func() (Figures, bool)
}

func (a *Archive) collect(out scrape) {
	for m, value := range map[*metric]uint64{
		archiveLayers: a.Layers, archiveLocal: a.LocalLayers, archiveBytes: a.Bytes, archiveCached: a.CachedBytes,
		archiveRequests: a.Requests, archiveFetched: a.FetchedBytes, archiveFailures: a.Failures, archiveLosses: a.Losses,
	} {
		out.add(m, float64(value))
	}
	out.add(archiveTrouble, oneIf(a.Trouble))
}

func oneIf(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// Describe sends no descriptions, because there are no values while the node
// has no replica. That makes this an unchecked collector.
func (gauges) Describe(chan<- *prometheus.Desc) {}

func (g gauges) Collect(values chan<- prometheus.Metric) {
	f, ok := g.figures()
	if !ok {
		return
	}
	out := scrape(values)
	for _, v := range f.Views {
		var left firn.Position
		if v.Building != nil {
			left = v.Building.Head - v.Building.Position
		}
		for m, value := range map[*metric]float64{
			viewLag: float64(v.Lag), viewRows: float64(v.Rows), viewFailed: float64(v.Failed),
			viewPartial: float64(v.Partial), viewKeyless: float64(v.Keyless), viewRemoved: oneIf(v.FirstTruncated != ""),
			viewBuild: float64(left), viewStuck: oneIf(v.Trouble != ""), viewBytes: float64(v.Bytes),
			viewRefold: oneIf(v.Refolding),
		} {
			out.add(m, value, v.Name)
		}
	}
	out.add(headPosition, float64(f.Head))
	out.add(storeEvents, float64(f.Events))
	out.add(storeStreams, float64(f.Streams))
	out.add(storeLayers, float64(f.Layers))
	out.add(scavengeLayersLeft, float64(f.ScavengeLayersLeft))
	out.add(leader, oneIf(f.Leader))
	if f.Role != "" {
		out.add(role, 1, f.Role)
	}
	out.add(raftTerm, float64(f.Term))
	out.add(raftCommit, float64(f.Commit))
	out.add(raftApplied, float64(f.Applied))
	out.add(raftLag, float64(max(f.Commit, f.Applied)-f.Applied))
	out.add(diskFree, float64(f.DiskFree))
	out.add(diskReserve, float64(f.DiskReserve))
	out.add(diskUsed, float64(f.DiskUsed))
	for _, c := range f.Caches {
		out.add(cacheHits, float64(c.Hits), c.Name)
		out.add(cacheMisses, float64(c.Misses), c.Name)
	}
	for _, group := range f.Groups {
		out.add(groupLag, float64(group.Lag), group.Name)
		out.add(groupExact, oneIf(group.LagExact), group.Name)
		out.add(groupTime, group.LagTime.Seconds(), group.Name)
		out.add(groupParked, float64(group.Parked), group.Name)
		out.add(groupWait, float64(group.Waiting), group.Name)
		out.add(groupFlight, float64(group.InFlight), group.Name)
		out.add(groupHidden, float64(group.Hidden), group.Name)
		out.add(groupLost, oneIf(group.Stopped), group.Name)
	}
	for _, h := range f.Holds {
		out.add(holdEvents, float64(h.Events), h.Kind, h.Name)
		out.add(holdBytes, float64(h.Bytes), h.Kind, h.Name)
		out.add(holdAge, f.Schedules.Now.Sub(h.Since).Seconds(), h.Kind, h.Name)
		out.add(holdLeft, h.Until.Sub(f.Schedules.Now).Seconds(), h.Kind, h.Name)
	}
	out.add(schedulesPending, float64(f.Schedules.Pending))
	out.add(schedulesFailed, float64(f.Schedules.Failed))
	out.add(schedulesPaused, oneIf(f.Schedules.Paused))
	out.add(schedulesLate, oneIf(!f.Schedules.Next.IsZero())*max(0, f.Schedules.Now.Sub(f.Schedules.Next).Seconds()))
	if f.Bucket != nil {
		out.add(bucketLag, f.Bucket.Lag.Seconds())
		out.add(bucketTrouble, oneIf(f.Bucket.Trouble))
		if age := f.Bucket.CheckAge; age != nil {
			out.add(bucketCheckAge, age.Seconds())
		}
		if age := f.Bucket.LossAge; age != nil {
			out.add(bucketLossAge, age.Seconds())
		}
	}
	if f.Archive != nil {
		f.Archive.collect(out)
	}
	if f.BackupAge != nil {
		out.add(backupAge, f.BackupAge.Seconds())
	}
	if f.ScrubAge != nil {
		out.add(scrubAge, f.ScrubAge.Seconds())
	}
	for _, c := range f.Certificates {
		out.add(certDays, float64(c.Days), c.Name)
	}
	if len(f.Certificates) > 0 {
		out.add(certRefused, oneIf(f.CertificatesRefused))
	}
	if f.HasIssuers {
		out.add(issuersRefused, oneIf(f.IssuersRefused))
	}
	out.add(connections, float64(f.Connections))
	out.add(callsRunning, float64(f.CallsRunning))
	out.add(subscriptions, float64(f.Subscriptions))
}
