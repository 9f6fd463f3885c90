//go:build integration

package servertest_test

import (
	"errors"
	"io"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/wire"
)

// only is an operation that tells of no stream.
func only(do func(d *doing) error) func(*doing) ([]string, error) {
	return func(d *doing) ([]string, error) { return nil, do(d) }
}

func draft() firn.Draft { return firn.Draft{Type: "Put", Data: []byte(`{"n":1}`)} }

// eventStreams are the streams of events.
func eventStreams(events iter.Seq2[firn.Event, error]) (seen []string, err error) {
	for e, err := range events {
		if err != nil {
			return seen, err
		}
		seen = append(seen, e.Stream)
	}
	return seen, nil
}

func reading(q firn.Query) func(*doing) ([]string, error) {
	return func(d *doing) ([]string, error) { return eventStreams(d.db.Read(d.ctx, q)) }
}

func subscribing(q firn.Query) func(*doing) ([]string, error) {
	return func(d *doing) (seen []string, err error) {
		for m, err := range d.db.Subscribe(d.ctx, q) {
			if err != nil {
				return seen, err
			}
			switch {
			case m.Mark == nil:
				seen = append(seen, m.Event.Stream)
			case m.Mark.Kind == firn.CaughtUp:
				return seen, nil
			}
		}
		return seen, nil
	}
}

func naming(q firn.StreamQuery) func(*doing) ([]string, error) {
	return func(d *doing) (seen []string, err error) {
		for i, err := range d.db.Streams(d.ctx, q) {
			if err != nil {
				return seen, err
			}
			seen = append(seen, i.Name)
		}
		return seen, nil
	}
}

func kinds(k ...wire.Kind) []wire.Kind { return k }

// wireOperations are the rows of the TCP protocol.
func wireOperations() []operation {
	of := firn.StateQuery{Stream: "order-1"}
	return append([]operation{
		{name: "append", is: kinds(wire.KindAppend), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Append(d.ctx, firn.To("order-1", firn.Any, draft()))
			return err
		})},
		{name: "append to two", is: kinds(wire.KindAppend), role: firn.RoleWrite, of: onBatch, do: only(func(d *doing) error {
			_, err := d.db.Append(d.ctx, firn.To("order-1", firn.Any, draft()), firn.To("cart-1", firn.Any, draft()))
			return err
		})},
		{name: "append with a condition on another", is: kinds(wire.KindAppend), role: firn.RoleWrite, of: onBatch, do: only(func(d *doing) error {
			_, err := d.db.Append(d.ctx, firn.To("order-1", firn.Any, draft()), firn.Check("cart-1", firn.Exists))
			return err
		})},
		{name: "only a condition", is: kinds(wire.KindAppend), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Append(d.ctx, firn.Check("order-1", firn.None))
			return err
		})},
		{name: "append history", is: kinds(wire.KindAppendHistory), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.AppendHistory(d.ctx, []time.Time{time.Unix(1, 0)}, firn.To("order-1", firn.Any, draft()))
			return err
		})},
		{name: "append at", is: kinds(wire.KindAppendAt), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.AppendAt(d.ctx, time.Unix(1, 0), firn.To("order-1", firn.Any, draft()))
			return err
		})},
		{name: "import's progress", is: kinds(wire.KindAppend), role: firn.RoleWrite, of: onWhole, do: only(func(d *doing) error {
			_, err := d.db.Append(d.ctx, firn.To("$import-1", firn.Any, draft()))
			return err
		})},
		{name: "change", is: kinds(wire.KindChange), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Change(d.ctx, "order-1", firn.Any, firn.Metadata{Data: []byte("{}")})
			return err
		})},
		{name: "limit a category", right: firn.RightDelete, is: kinds(wire.KindChange), role: firn.RoleWrite, of: onCategory, do: only(func(d *doing) error {
			_, err := d.db.Change(d.ctx, firn.CategoriesStream, firn.Any, firn.Limits{Category: "order", MaxCount: 1e6})
			return err
		})},
		{name: "read", is: kinds(wire.KindRead), role: firn.RoleRead, of: onStream, do: reading(firn.Query{Stream: "order-1"})},
		{name: "read what is not there", is: kinds(wire.KindRead), role: firn.RoleRead, of: onStream, do: reading(firn.Query{Stream: "order-99"})},
		{name: "read locally", is: kinds(wire.KindRead), role: firn.RoleRead, of: onStream,
			do: reading(firn.Query{Stream: "order-1", Consistency: firn.Consistency{Local: true}})},
		{name: "read a stream's life", is: kinds(wire.KindRead), role: firn.RoleRead, of: onStream, do: reading(firn.Query{Stream: firn.LifeStream("order-1")})},
		{name: "read all", is: kinds(wire.KindRead), role: firn.RoleRead, of: onVisible, do: reading(firn.Query{All: true})},
		{name: "read all backwards", is: kinds(wire.KindRead), role: firn.RoleRead, of: onVisible, do: reading(firn.Query{All: true, Backwards: true})},
		{name: "read all locally", is: kinds(wire.KindRead), role: firn.RoleRead, of: onVisible,
			do: reading(firn.Query{All: true, Consistency: firn.Consistency{Local: true}})},
		{name: "read a category", is: kinds(wire.KindRead), role: firn.RoleRead, of: onCategory, do: reading(firn.Query{Category: "order"})},
		{name: "read by beginnings", is: kinds(wire.KindRead), role: firn.RoleRead, of: onCategory,
			do: reading(firn.Query{All: true, StreamPrefixes: []string{"order-1", "order-"}})},
		{name: "read by correlation", is: kinds(wire.KindRead), role: firn.RoleRead, of: onVisible, do: func(d *doing) ([]string, error) {
			id := firn.NewID().String()
			var writes []firn.Write
			for _, s := range tableStreams {
				e := draft()
				e.CorrelationID = id
				writes = append(writes, firn.To(s, firn.Any, e))
			}
			if _, err := d.boss.Append(d.ctx, writes...); err != nil {
				return nil, err
			}
			return eventStreams(d.db.Read(d.ctx, firn.Query{Correlation: id, Limit: uint64(len(tableStreams))}))
		}},
		{name: "read by id", is: kinds(wire.KindRead), role: firn.RoleRead, of: onVisible, do: func(d *doing) ([]string, error) {
			e := draft()
			e.ID = firn.NewID()
			var writes []firn.Write
			for _, s := range tableStreams {
				writes = append(writes, firn.To(s, firn.Any, e))
			}
			if _, err := d.boss.Append(d.ctx, writes...); err != nil {
				return nil, err
			}
			return eventStreams(d.db.Read(d.ctx, firn.Query{ID: e.ID}))
		}},
		{name: "read the system's", is: kinds(wire.KindRead), role: firn.RoleRead, of: onSystem, do: reading(firn.Query{All: true, System: true})},
		{name: "read definitions", is: kinds(wire.KindRead), role: firn.RoleRead, of: onSystem, do: reading(firn.Query{Stream: firn.DefinitionsStream})},
		{name: "read limits", right: firn.StreamRights, is: kinds(wire.KindRead), role: firn.RoleRead, do: reading(firn.Query{Stream: firn.CategoriesStream})},
		{name: "subscribe", is: kinds(wire.KindSubscribe), role: firn.RoleRead, of: onStream, do: subscribing(firn.Query{Stream: "order-1"})},
		{name: "subscribe to what is not there", is: kinds(wire.KindSubscribe), role: firn.RoleRead, of: onStream, do: subscribing(firn.Query{Stream: "order-99"})},
		{name: "subscribe to all", is: kinds(wire.KindSubscribe), role: firn.RoleRead, of: onVisible, do: subscribing(firn.Query{All: true, Types: []string{"Put"}})},
		{name: "subscribe to a category", is: kinds(wire.KindSubscribe), role: firn.RoleRead, of: onCategory,
			do: subscribing(firn.Query{Category: "order", Types: []string{"Put"}})},
		{name: "subscribe to the system's", is: kinds(wire.KindSubscribe), role: firn.RoleRead, of: onSystem, do: subscribing(firn.Query{All: true, System: true})},
		{name: "stream", right: firn.RightRead | firn.RightDelete, is: kinds(wire.KindStream), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Stream(d.ctx, "order-1", firn.Point{})
			return err
		})},
		{name: "streams", is: kinds(wire.KindStreams), role: firn.RoleRead, of: onVisible, do: naming(firn.StreamQuery{})},
		{name: "streams of a category", is: kinds(wire.KindStreams), role: firn.RoleRead, of: onCategory, do: naming(firn.StreamQuery{Category: "order"})},
		{name: "streams by a beginning", is: kinds(wire.KindStreams), role: firn.RoleRead, of: onCategory, do: naming(firn.StreamQuery{Prefix: "order-"})},
		{name: "streams of the system", is: kinds(wire.KindStreams), role: firn.RoleRead, of: onSystem, do: naming(firn.StreamQuery{System: true})},
		{name: "head", is: kinds(wire.KindHead), role: firn.RoleRead, do: only(func(d *doing) error {
			_, _, err := d.db.Head(d.ctx, firn.Consistency{})
			return err
		})},
		{name: "resolve", is: kinds(wire.KindResolve), role: firn.RoleRead, do: only(func(d *doing) error {
			_, _, err := d.db.Resolve(d.ctx, firn.PositionPoint(1), firn.Consistency{})
			return err
		})},
		{name: "status", is: kinds(wire.KindStatus), role: firn.RoleRead, do: only(func(d *doing) error { _, err := d.db.Status(d.ctx, ""); return err })},
		{name: "who am I", is: kinds(wire.KindWhoAmI), role: firn.RoleRead, do: only(func(d *doing) error { _, err := d.db.WhoAmI(d.ctx); return err })},
		{name: "stats", right: firn.RightMetrics, is: kinds(wire.KindStats), role: firn.RoleRead, of: onWhole, do: only(func(d *doing) error { _, err := d.db.Stats(d.ctx, ""); return err })},
		{name: "verify", right: firn.RightOperate, is: kinds(wire.KindVerify), role: firn.RoleAdmin, do: only(func(d *doing) error { _, err := d.db.Verify(d.ctx, "", nil); return err })},
		{name: "verify the archive", right: firn.RightOperate, is: kinds(wire.KindVerifyArchive), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.VerifyArchive(d.ctx, "", nil)
			return err
		})},
		{name: "count what could be scavenged", right: firn.RightOperate, is: kinds(wire.KindScavenge), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Scavengeable(d.ctx, "", nil)
			return err
		})},
		{name: "scavenge", right: firn.RightOperate, is: kinds(wire.KindScavenge), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Scavenge(d.ctx, firn.NewID(), nil)
			return err
		})},
		{name: "copy", is: kinds(wire.KindCopy), role: firn.RoleAdmin, do: only(func(d *doing) error {
			id := firn.NewID()
			_, err := d.db.Copy(d.ctx, wire.CopyPart{Stream: firn.ImportStreamPrefix + id.String(), Record: record.AppendDraft(nil, &firn.Draft{ID: id, Type: "T"})})
			return err
		})},
		{name: "claim the bucket", right: firn.RightOperate, is: kinds(wire.KindClaimBucket), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.ClaimBucket(d.ctx, true, nil)
			if errors.Is(err, firn.ErrInvalid) { // there is none
				return nil
			}
			return err
		})},
		{name: "confirm the bucket's settings", right: firn.RightOperate, is: kinds(wire.KindConfirmBucket), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.ConfirmBucket(d.ctx, true, nil)
			return err
		})},
		{name: "purge", right: firn.RightOperate, is: kinds(wire.KindPurge), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Purge(d.ctx, firn.NewID(), nil)
			return err
		})},
		{name: "erase", right: firn.RightErase, is: kinds(wire.KindErase, wire.KindEraseWithin, wire.KindEraseStreams), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Erase(d.ctx, firn.EraseRequest{Stream: "order-1", DryRun: true})
			return err
		})},
		{name: "list erasures", right: firn.RightErase | firn.RightBackup, is: kinds(wire.KindErasures), role: firn.RoleAdmin, do: only(func(d *doing) error {
			for _, err := range d.db.Erasures(d.ctx, firn.Consistency{}) {
				return err
			}
			return nil
		})},
		{name: "back up", right: firn.RightBackup, is: kinds(wire.KindBackup), role: firn.RoleAdmin, do: only(func(d *doing) error {
			return d.db.Backup(d.ctx, "", client.BackupOptions{}, func(_ client.Node, _ uint64, image io.Reader) error {
				_, err := io.Copy(io.Discard, image)
				return err
			})
		})},
		{name: "add a node", is: kinds(wire.KindAddNode), role: firn.RoleAdmin, do: only(func(d *doing) error { return d.db.AddNode(d.ctx, "n9", "nowhere") })},
		{name: "remove a node", right: firn.RightOperate, is: kinds(wire.KindRemoveNode), role: firn.RoleAdmin, do: only(func(d *doing) error { return d.db.RemoveNode(d.ctx, "n9") })},
		{name: "promote a node", right: firn.RightOperate, is: kinds(wire.KindPromoteNode), role: firn.RoleAdmin, do: only(func(d *doing) error { return d.db.PromoteNode(d.ctx, "n9") })},
		{name: "dismiss", right: firn.RightOperate, is: kinds(wire.KindDismiss), role: firn.RoleAdmin, do: only(func(d *doing) error { return d.db.Dismiss(d.ctx, "n9") })},
		{name: "transfer", right: firn.RightOperate, is: kinds(wire.KindTransfer), role: firn.RoleAdmin, do: only(func(d *doing) error { return d.db.Transfer(d.ctx, "n9") })},
		{name: "load", is: kinds(wire.KindLoad), role: firn.RoleRead, of: onStream, do: func(d *doing) ([]string, error) {
			loaded, err := d.db.Load(d.ctx, firn.LoadQuery{Stream: "order-1", Fold: "f"})
			if err != nil {
				return nil, err
			}
			return eventStreams(loaded.Events)
		}},
		{name: "save a snapshot", is: kinds(wire.KindSaveSnapshot), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			return d.db.SaveSnapshot(d.ctx, firn.Snapshot{Stream: "order-1", Fold: "f", State: []byte("{}")})
		})},
		{name: "truncate", right: firn.RightDelete, is: kinds(wire.KindChange), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Change(d.ctx, "order-1", firn.None, firn.Truncate{Before: 1}) // a conflict for those who may
			return err
		})},
		{name: "read the audit", is: kinds(wire.KindRead), role: firn.RoleRead, of: onSystem, do: reading(firn.Query{Stream: firn.AuditStream})},
		{name: "define a role", is: kinds(wire.KindDefine), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Define(d.ctx, firn.RoleDefinition, "r", []byte("{}"), firn.Any)
			return err
		})},
		{name: "slow queries", right: firn.RightOperate, is: kinds(wire.KindSlowQueries), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.SlowQueries(d.ctx, "")
			return err
		})},
		{name: "connections", right: firn.RightOperate, is: kinds(wire.KindConnections), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Connections(d.ctx, "")
			return err
		})},
		{name: "list snapshots", is: kinds(wire.KindSnapshots), role: firn.RoleRead, of: onVisible, do: func(d *doing) (seen []string, err error) {
			for _, s := range tableStreams {
				if err := d.boss.SaveSnapshot(d.ctx, firn.Snapshot{Stream: s, Fold: "f"}); err != nil {
					return nil, err
				}
			}
			for s, err := range d.db.Snapshots(d.ctx, "") {
				if err != nil {
					return seen, err
				}
				seen = append(seen, s.Stream)
			}
			return seen, nil
		}},
		{name: "remove snapshots", right: firn.RightDelete, is: kinds(wire.KindRemoveSnapshots), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.RemoveSnapshots(d.ctx, wire.RemoveSnapshots{Stream: "order-1"})
			return err
		})},
		{name: "state", is: kinds(wire.KindState), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error { _, err := d.db.State(d.ctx, of); return err })},
		{name: "diff", is: kinds(wire.KindDiff), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Diff(d.ctx, firn.DiffQuery{Stream: "order-1"})
			return err
		})},
		{name: "blame", is: kinds(wire.KindBlame), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Blame(d.ctx, firn.BlameQuery{StateQuery: of})
			return err
		})},
		{name: "bisect", is: kinds(wire.KindBisect), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Bisect(d.ctx, firn.BisectQuery{StateQuery: of, Where: ".n == 1"})
			return err
		})},
		{name: "define a fold", is: kinds(wire.KindDefine), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Define(d.ctx, firn.FoldDefinition, "f", []byte("fold: f\ncategory: order\n\"on\": {\"*\": merge}\n"), firn.Any)
			return err
		})},
		{name: "deploy", is: kinds(wire.KindDeploy), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Deploy(d.ctx, firn.Deployment{Groups: []firn.Group{{Name: d.group, Category: "order"}}, DryRun: true})
			return err
		})},
		{name: "define a user", is: kinds(wire.KindDefine), role: firn.RoleAdmin, do: only(func(d *doing) error {
			c := firn.UserChange{Role: firn.RoleRead}
			_, err := d.db.Define(d.ctx, firn.UserDefinition, "u", c.Source(), firn.Any)
			return err
		})},
		{name: "definitions", is: kinds(wire.KindDefinitions), role: firn.RoleRead, do: only(func(d *doing) error {
			_, err := d.db.Definitions(d.ctx, firn.FoldDefinition, firn.Point{})
			return err
		})},
		{name: "users", is: kinds(wire.KindDefinitions), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Definitions(d.ctx, firn.UserDefinition, firn.Point{})
			return err
		})},
		{name: "versions of a user", is: kinds(wire.KindDefinitions), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.DefinitionVersions(d.ctx, firn.UserDefinition, "boss")
			return err
		})},
	}, groupOperations()...)
}
