package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/server"
)

func (o *restoreOptions) announce(s *session, p *restore.Plan) {
	m, size := p.Base, plural(uint64(p.Base.Bytes()), "byte")
	if p.Log != nil {
		fmt.Fprintf(s.err, "restoring the base %s (%s) and %s of the log (%s): up to %s, to %s\n",
			m.Name, size, plural(uint64(p.Log.LogObjects), "object"), plural(uint64(p.Log.LogBytes), "byte"), plannedEnd(p), o.to)
	} else {
		fmt.Fprintf(s.err, "restoring backup %s, taken %s from node %s: up to %s, %s in %s, to %s\n",
			m.Name, output.Time("", m.Taken).Text, m.Node, plannedEnd(p), size, plural(uint64(len(m.Files)), "file"), o.to)
	}
	switch {
	case p.At.IsZero():
	case p.LogObjects() > 0:
		fmt.Fprintf(s.err, "as of %v\n", p.At)
	case p.Groups != nil:
		fmt.Fprintf(s.err, "as of %v; consumer groups resume from their positions in backup %s\n", p.At, p.Groups.Name)
	default:
		fmt.Fprintf(s.err, "as of %v; consumer groups whose progress is from after that point will be paused\n", p.At)
	}
}

func plannedEnd(p *restore.Plan) string {
	switch {
	case p.End != nil:
		return p.End.String()
	case p.At.Kind() == firn.PointPosition:
		return fmt.Sprint("position ", p.At.Position())
	}
	return fmt.Sprint("the last event at or before ", p.At)
}

func (o *restoreOptions) printPlan(s *session, p *restore.Plan) error {
	position, reached := output.TextOrNull("position", ""), time.Time{}
	if p.End != nil {
		position, reached = output.Number("position", p.End.Position), p.End.Time
	}
	fields := append([]output.Field{output.Bool("dry_run", true)}, manifestFieldsAt(p.Base, position, reached)...)
	if log := p.Log; log != nil {
		fields = append(fields, output.Number("log_objects", log.LogObjects), output.Number("log_bytes", uint64(log.LogBytes)),
			output.Number("log_position", log.To.Position), output.Time("log_time", log.To.Time))
	}
	fields = append(fields, o.noteErasures(s, p))
	fields = append(fields, erasureFields(&p.Erasures)...)
	fields = append(fields, plannedDepths(p).field(), output.Number("backup_position", p.Base.Position), output.Time("backup_time", p.Base.Time))
	fields = append(fields, s.noteRevocations(p.Revocations)...)
	if len(p.Faults) > 0 {
		fields = append(fields, faultsField(p.Faults))
	}
	if p.Refusal != nil {
		fmt.Fprintf(s.err, "warning: the restore will be refused: %v\n", p.Refusal)
		fields = append(fields, output.Text("refusal", p.Refusal.Error()))
	}
	return s.print.Object(fields...)
}

func (o *restoreOptions) printResult(s *session, p *restore.Plan, result *restore.Result) error {
	done := &result.Store
	s.noteReached(p, done)
	knownUntil := o.noteErasures(s, p)
	revocations := s.noteRevocations(done.Revocations)
	o.noteNextSteps(s, p, done)
	s.noteGroupsAhead(done)
	fields := []output.Field{
		output.Text("dir", o.to), output.Text("backup", p.Base.Name), output.Number("position", done.Position), output.Number("events", done.Events), output.Number("streams", done.Streams),
		output.Text("cluster", done.Cluster.String()), output.Text("history", done.History.String()), output.Text("history_before", done.Before.String()),
	}
	if done.ArchivedLayers > 0 {
		fields = append(fields, output.Number("archived_layers", done.ArchivedLayers))
	}
	if paused := done.Paused; paused != nil {
		fields = append(fields, output.Number("schedules_paused", paused.Pending), output.Number("schedules_due", paused.Due))
	}
	fields = append(fields, output.Number("erased_again", done.ErasedAgain), knownUntil)
	if o.copy {
		fields = append(fields, output.Bool("copy", true))
	}
	if o.copy || done.PausedGroups > 0 {
		fields = append(fields, output.Number("groups_paused", done.PausedGroups))
	}
	fields = append(fields, erasureFields(&result.Erasures)...)
	fields = append(fields, restoredDepths(p, done).field(), output.Time("time", done.Time))
	fields = append(fields, revocations...)
	if len(p.Faults) > 0 {
		fields = append(fields, faultsField(p.Faults))
	}
	return s.print.Object(fields...)
}

// noteReached names the last event, if the plan could not.
func (s *session) noteReached(p *restore.Plan, done *server.Restored) {
	if p.End == nil {
		fmt.Fprintf(s.err, "restored up to %v\n", continuous.Point{Position: done.Position, Time: done.Time})
	}
}

// noteErasures says how far the erasures are known, and returns that as a field.
func (o *restoreOptions) noteErasures(s *session, p *restore.Plan) output.Field {
	until := output.Time("erasures_known_until", p.Erasures.Until.Truncate(time.Microsecond))
	if p.Erasures.Until.IsZero() {
		fmt.Fprintf(s.err, "the restore may not include all erasures%s; ", o.erasureCounts)
	} else {
		fmt.Fprintf(s.err, "the restore includes the erasures up to %s%s; ", until.Text, o.erasureCounts)
	}
	fmt.Fprintln(s.err, "if there are later ones, restore with --erasures FILE, which firn erase list -o json writes")
	return until
}

func (o *restoreOptions) noteNextSteps(s *session, p *restore.Plan, done *server.Restored) {
	bucketWords, serveFlags := o.from.arguments(o.from.URL), ""
	if done.ArchivedLayers > 0 {
		fmt.Fprintf(s.err, "the bucket keeps %s for the restored store: start its nodes with --bucket %s. If you discard the store, run: firn bucket delete %[2]s %v --force\n",
			plural(uint64(done.ArchivedLayers), "archived layer"), bucketWords, done.History)
	}
	continuesBackup := p.Log != nil && !p.Log.IsSingle() && !o.copy && !o.unarchive
	if continuesBackup || done.ArchivedLayers > 0 {
		serveFlags = " --bucket " + bucketWords
		if done.BucketKeep > 0 {
			serveFlags += " --bucket-keep " + done.BucketKeep.String()
		}
	}
	fmt.Fprintf(s.err, "the restored store begins a new history; start it with: firn serve --id n1 --dir %s%s --listen H:P --peer H:P --bootstrap n1=H:P (n1's peer address)\n", shell.Quote(o.to), serveFlags)
	if o.copy {
		s.noteCopy(done)
		return
	}
	fmt.Fprintln(s.err, "it replaces the old cluster; for staging or a test beside that cluster, restore with --copy instead")
	if serveFlags != "" {
		fmt.Fprintln(s.err, "once it is production, firn bucket claim on it makes the old nodes refuse changes")
	}
	if done.Paused != nil {
		s.notePausedSchedules(done.Paused)
	}
}

func (s *session) noteGroupsAhead(done *server.Restored) {
	if len(done.GroupsAhead) == 0 {
		return
	}
	fmt.Fprintf(s.err, "these consumer groups are paused, because their progress is from after position %d, and what their handlers appended since is lost: %s\n"+
		"once the node runs, move each back to before the events that it had yet to handle with firn group rewind NAME --to TIME, and run firn group resume NAME\n", done.Position, strings.Join(done.GroupsAhead, ", "))
}

func (s *session) noteCopy(done *server.Restored) {
	fmt.Fprintln(s.err, "it is a copy, and a separate cluster: back it up to a different directory or prefix. Later erasures in the original cluster do not apply to it")
	if done.PausedGroups > 0 {
		fmt.Fprintf(s.err, "consumer groups are paused (%d) until firn group resume NAME, or --all\n", done.PausedGroups)
	}
	fmt.Fprintf(s.err, "schedules are paused (%d pending, %d of them due) until firn schedule resume\n", done.Paused.Pending, done.Paused.Due)
}

func (s *session) notePausedSchedules(paused *server.PausedSchedules) {
	fmt.Fprintf(s.err, "schedules are paused, because they may have fired or been cancelled since: %d pending, %d of them due\n", paused.Pending, paused.Due)
	for _, due := range paused.FirstDue {
		fmt.Fprintf(s.err, "  %s  %q\n", output.Time("", due.Due).Text, due.Key)
	}
	if more := paused.Due - uint64(len(paused.FirstDue)); more > 0 {
		fmt.Fprintf(s.err, "  and %d more\n", more)
	}
	fmt.Fprintln(s.err, "once the node runs, check firn schedule list --due-by now, cancel what must not fire, and run firn schedule resume")
}
