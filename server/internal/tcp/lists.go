package tcp

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

func streams(ctx context.Context, b Backend, m *wire.Streams) list[firn.StreamInfo] {
	if err := m.Query.Check(); err != nil {
		return list[firn.StreamInfo]{items: each[firn.StreamInfo](nil, err)}
	}
	return list[firn.StreamInfo]{
		items:   b.Streams(ctx, m.Query),
		credit:  m.Credit,
		size:    func(i *firn.StreamInfo) int { return len(i.Name) + len(i.Metadata) },
		message: func(some []firn.StreamInfo) wire.Message { return &wire.StreamList{Infos: some} },
	}
}

func connections(ctx context.Context, b Backend, m *wire.Connections) list[wire.Connection] {
	return list[wire.Connection]{
		items:   b.Connections(ctx),
		credit:  m.Credit,
		size:    func(c *wire.Connection) int { return len(c.Remote) + len(c.User) + len(c.Serial) },
		message: func(some []wire.Connection) wire.Message { return &wire.ConnectionList{Connections: some} },
	}
}

func schedules(ctx context.Context, b Backend, m *wire.Schedules) list[firn.ScheduleInfo] {
	return list[firn.ScheduleInfo]{
		items:   b.Schedules(ctx, m.Query),
		credit:  m.Credit,
		size:    scheduleBytes,
		message: func(some []firn.ScheduleInfo) wire.Message { return &wire.ScheduleList{Schedules: some} },
	}
}

func scheduleBytes(s *firn.ScheduleInfo) int {
	bytes := len(s.Key) + len(s.Actor)
	for _, stream := range s.Streams {
		bytes += len(stream) + 5
	}
	if s.Reason != nil {
		bytes += len(s.Reason.Message)
	}
	return bytes
}

func groups(ctx context.Context, b Backend, m *wire.Groups) list[firn.Group] {
	return list[firn.Group]{
		items:   each(b.Groups(ctx)),
		credit:  m.Credit,
		size:    groupBytes,
		message: func(some []firn.Group) wire.Message { return &wire.GroupList{Groups: some} },
	}
}

func groupBytes(g *firn.Group) int {
	bytes := len(g.Name) + len(g.Stream) + len(g.Category)
	lists := [][]string{g.Types, g.TypePrefixes, g.StreamPrefixes}
	for _, item := range g.Match {
		lists = append(lists, item.Types, item.Tags)
	}
	for _, names := range lists {
		bytes += 5
		for _, name := range names {
			bytes += len(name) + 5
		}
	}
	return bytes
}

func parked(ctx context.Context, b Backend, m *wire.Parked) list[firn.ParkedEvent] {
	return list[firn.ParkedEvent]{
		items:   b.Parked(ctx, m.Group),
		credit:  m.Credit,
		size:    func(e *firn.ParkedEvent) int { return len(e.Stream) + len(e.Type) + len(e.Reason) },
		message: func(some []firn.ParkedEvent) wire.Message { return &wire.ParkedList{Events: some} },
	}
}

func snapshots(ctx context.Context, b Backend, m *wire.Snapshots) list[wire.SnapshotInfo] {
	return list[wire.SnapshotInfo]{
		items:   b.Snapshots(ctx, m.Stream),
		credit:  m.Credit,
		size:    func(s *wire.SnapshotInfo) int { return len(s.Stream) + len(s.Fold) },
		message: func(some []wire.SnapshotInfo) wire.Message { return &wire.SnapshotList{Snapshots: some} },
	}
}

func definitions(ctx context.Context, b Backend, m *wire.Definitions) list[firn.Definition] {
	return list[firn.Definition]{
		items:   each(askedDefinitions(ctx, b, m)),
		credit:  m.Credit,
		size:    func(d *firn.Definition) int { return len(d.Name) + len(d.Source) },
		message: func(some []firn.Definition) wire.Message { return &wire.DefinitionList{Definitions: some} },
	}
}

func askedDefinitions(ctx context.Context, b Backend, m *wire.Definitions) ([]firn.Definition, error) {
	if m.VersionsOf != "" {
		return b.DefinitionVersions(ctx, m.Class, m.VersionsOf, m.Consistency)
	}
	return b.Definitions(ctx, m.Class, m.At, m.Consistency)
}

func views(ctx context.Context, b Backend, m *wire.Views) list[firn.View] {
	return list[firn.View]{
		items:   each(b.Views(ctx, m.Consistency)),
		credit:  m.Credit,
		size:    viewBytes,
		message: func(some []firn.View) wire.Message { return &wire.ViewList{Views: some} },
	}
}

func viewBytes(v *firn.View) int {
	bytes := len(v.Trouble) + namesBytes(v.Name, v.Follows)
	for _, c := range v.Columns {
		bytes += len(c.Name) + len(c.Type) + 5
	}
	return bytes
}

func viewFailures(ctx context.Context, b Backend, m *wire.ViewFailures) list[firn.ViewFailure] {
	return list[firn.ViewFailure]{
		items:   each(b.ViewFailures(ctx, m.Query)),
		credit:  m.Credit,
		size:    func(f *firn.ViewFailure) int { return len(f.Key) + len(f.Stream) + len(f.Type) + len(f.Reason) },
		message: func(some []firn.ViewFailure) wire.Message { return &wire.FailureList{Failures: some} },
	}
}
