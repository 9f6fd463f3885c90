package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/wire"
)

func newBucketStatusCommand(c *console) *cobra.Command {
	var o bucket.Options
	cmd := &cobra.Command{
		Use:   "status [URL]",
		Short: "Show what can be restored, and the backup lag",
		Long: `Show which points in time can be restored, and the age of the newest upload. You can
restore to any point within a span, but not to the gap between two spans. An idle store
uploads nothing, so an old upload is not a problem as long as the lag is 0.

Without URL, the command queries the cluster, which also reports the lag, any errors and
the state of the archive. The leader checks the bucket every minute: "checked" is the
time of the last check, and "loss" is what it last found missing or unreadable.

With URL, the command lists the bucket directly and shows every history in it. This
needs no cluster, and detects gaps in the log and missing files. To detect corrupt
objects and to check the archive, use firn bucket verify.

See firn docs guides/backups.`,
		Example: `  firn bucket status
  firn bucket status s3://firn/shop --bucket-key bucket.key`,
		Args: cmdline.Args("[URL]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if len(words) > 0 {
				o.URL = words[0]
				return c.local(cmd, func(s *session) error { return runBucketSurvey(s, o) })
			}
			if err := flags.RefuseBucketFlags(cmd.Flags(), "the URL of a bucket"); err != nil {
				return err
			}
			return c.connected(cmd, runBucketStatus)
		},
	}
	flags.AddBucketAccess(cmd.Flags(), &o.Endpoint, &o.KeyFile)
	return cmd
}

// statusWithBucket returns the status of a cluster that has a bucket.
func (s *session) statusWithBucket() (wire.ClusterStatus, error) {
	status, err := s.db.Status(s.ctx, s.address())
	if err == nil && status.Bucket == nil {
		err = firn.Errorf(firn.ErrNotFound, "the node has no continuous backup; start all nodes with firn serve --bucket URL, or give this command a URL")
	}
	return status, err
}

func runBucketStatus(s *session) error {
	status, err := s.statusWithBucket()
	if err != nil {
		return err
	}
	return s.print.Object(append([]output.Field{output.Text("history", firn.ID(status.History).String())}, bucketFields(status.Bucket, s.now())...)...)
}

func bucketFields(b *wire.BucketStatus, now time.Time) []output.Field {
	fields := []output.Field{output.TextOrNull("url", b.URL), output.TextOrNull("endpoint", b.Endpoint), output.Text("keep", b.Keep.String()), secondsField("lag_seconds", b.Lag)}
	fields = append(fields, contentFields(b, now)...)
	fields = append(fields, output.TextOrNull("trouble", b.Trouble), output.TextOrNull("advice", b.Advice))
	if b.Archive != nil {
		fields = append(fields, archiveFields(b.Archive)...)
	}
	return append(fields,
		output.Time("checked", b.Checked), ageField("check_age_seconds", b.Checked, now), output.Number("unopened_objects", b.Unopened),
		output.TextOrNull("loss", b.Loss), output.Time("loss_found", b.LossFound),
	)
}

func holdsField(histories []firn.ID) output.Field {
	holds, quoted := make([]string, len(histories)), make([][]byte, len(histories))
	for i, history := range histories {
		holds[i], quoted[i] = history.String(), fmt.Appendf(nil, "%q", history)
	}
	if len(holds) == 0 {
		holds = []string{"-"}
	}
	return output.Lines("holds", holds, jsonline.List(quoted))
}

func archiveFields(a *wire.ArchiveStatus) []output.Field {
	return []output.Field{
		output.Text("archive", a.State), output.Number("archived_layers", a.Layers), output.Number("archived_position", a.Through),
		output.Number("archived_bytes", a.Bytes), output.Number("local_layers", a.LocalLayers), output.Number("local_bytes", a.LocalBytes),
		output.Number("archive_cached_bytes", a.CachedBytes), output.Number("archive_cache_bytes_max", a.CacheBytesMax),
		output.Number("retired_objects", a.Retired), holdsField(a.Holds),
		output.Number("layers_to_copy", a.Copying), output.TextOrNull("archive_trouble", a.Trouble),
	}
}

// contentFields are the part of a status that a listing of the bucket also gives.
func contentFields(b *wire.BucketStatus, now time.Time) []output.Field {
	spans := make([][]byte, len(b.Spans))
	for i, span := range b.Spans {
		spans[i] = output.ObjectLine(output.Fields(span))
	}
	return []output.Field{
		output.Time("upload", b.Upload), ageField("upload_age_seconds", b.Upload, now), output.Time("base", b.Base), output.Lines("spans", spanTexts(b), jsonline.List(spans)),
		output.Number("gaps", max(0, len(b.Spans)-1)), output.Bool("stranded", b.Stranded),
	}
}

// ageField is null for the zero time.
func ageField(name string, t, now time.Time) output.Field {
	if t.IsZero() {
		return output.TextOrNull(name, "")
	}
	return secondsField(name, max(0, now.Sub(t)))
}

// checkedText says when the leader has last read the bucket.
func checkedText(checked, now time.Time) string {
	if checked.IsZero() {
		return "not checked yet"
	}
	return fmt.Sprintf("checked %v ago", max(0, now.Sub(checked)).Round(time.Second))
}

func secondsField(name string, d time.Duration) output.Field {
	return output.JSON(name, fmt.Appendf(nil, "%.3f", d.Seconds()))
}

func spanTexts(b *wire.BucketStatus) []string {
	switch {
	case len(b.Spans) == 0 && b.Checked.IsZero():
		return []string{"what can be restored is unknown"}
	case len(b.Spans) == 0:
		return []string{"nothing can be restored"}
	}
	texts := make([]string, len(b.Spans))
	for i, s := range b.Spans {
		texts[i] = fmt.Sprintf("%v to %v", continuous.Point{Position: s.From, Time: s.FromTime}, continuous.Point{Position: s.To, Time: s.ToTime})
	}
	return texts
}

func surveySpans(survey *continuous.Survey) []wire.BucketSpan {
	spans := make([]wire.BucketSpan, len(survey.Spans))
	for i, s := range survey.Spans {
		spans[i] = wire.BucketSpan{From: s.From.Position, FromTime: s.From.Time, To: s.To.Position, ToTime: s.To.Time}
	}
	return spans
}

func runBucketSurvey(s *session, o bucket.Options) error {
	b, err := s.openBucket(o)
	if err != nil {
		return err
	}
	stores, refusals, err := openHistories(s, b)
	if err != nil {
		return err
	}
	for i, store := range stores {
		fields, err := surveyFields(s, store, refusals[i])
		if err != nil {
			return err
		}
		if i > 0 && s.print.Format != "json" {
			fmt.Fprintln(s.print.W)
		}
		if err := s.print.Object(fields...); err != nil {
			return err
		}
	}
	return nil
}

// surveyFields describes one history. One that the key does not open has no spans, and the reason.
func surveyFields(s *session, store *continuous.Store, refusal error) (_ []output.Field, err error) {
	var survey continuous.Survey
	if refusal == nil {
		survey, err = store.Survey(s.ctx)
	} else {
		survey.Bases, err = store.Bases(s.ctx)
	}
	if err != nil {
		return nil, err
	}
	holds, err := store.Holds(s.ctx)
	if err != nil {
		return nil, err
	}
	if err := s.warnOfDispute(store); err != nil {
		return nil, err
	}
	if refusal == nil {
		if survey.Upload, err = store.LastWrite(s.ctx, &survey); err != nil {
			return nil, err
		}
	}
	content := wire.BucketStatus{Upload: survey.Upload, Spans: surveySpans(&survey), Stranded: survey.Stranded, Checked: s.now()}
	if n := len(survey.Bases); n > 0 {
		content.Base = survey.Bases[n-1].Taken
	}
	fields := []output.Field{output.Text("history", store.ID.String()), output.Text("cluster", store.Cluster.String()), output.Number("bases", len(survey.Bases))}
	fields = append(fields, contentFields(&content, s.now())...)
	if len(holds) > 0 {
		fields = append(fields, holdsField(holds))
	}
	if refusal != nil {
		return append(fields, output.Text("trouble", refusal.Error())), nil
	}
	return append(fields, depths{depthListed, depthListed, depthUnchecked}.field()), nil
}
