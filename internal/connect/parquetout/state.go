package parquetout

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

const (
	ownFolder     = "_firn/" // Spark, Trino and Arrow skip names that begin with '_'
	stateName     = ownFolder + "export.json"
	stateFormat   = 1
	stateBytesMax = 4 << 20

	startAgain = "export to a new location, or delete everything in this one, including " + ownFolder
)

// state says what an export holds.
type state struct {
	Format    int       `json:"format"`
	History   firn.ID   `json:"history"`
	Selection string    `json:"selection"`
	Began     time.Time `json:"began"` // of the store's last event before the first run

	Beginning firn.Beginning `json:"beginning,omitzero"` // of the first run's subscription
	Next      firn.Position  `json:"next,omitzero"`      // after the first run's head; Firn 0.6 leaves it out

	// All selected events up to Through are in files. A slow run may set it back. The next run then
	// writes the same segments again, under the same names.
	Through     firn.Position `json:"through"`
	ThroughTime time.Time     `json:"through_time,omitzero"` // of the event there; Firn 0.5 leaves it out
}

// openState returns the state of the export in a bucket, which must fit want. In an empty bucket it
// begins one.
func openState(ctx context.Context, b bucket.Bucket, want state) (state, error) {
	// Listed first: a run that is starting writes its state before its files.
	other, err := firstFile(ctx, b)
	if err != nil {
		return want, err
	}
	found, err := loadState(ctx, b)
	switch {
	case errors.Is(err, firn.ErrNotFound) && other != "":
		return want, firn.Errorf(firn.ErrInvalid, "%s contains %.200q, but no %s; export to an empty location", b, other, stateName)
	case errors.Is(err, firn.ErrNotFound):
		return want, want.begin(ctx, b)
	case err != nil:
		return want, err
	case found.History != want.History:
		return want, firn.Errorf(firn.ErrOtherHistory, "%s holds events of history %s, but the store has history %s: it was restored, or is another one. Check --addr; or %s",
			b, found.History, want.History, startAgain)
	case found.Selection != want.Selection:
		return want, firn.Errorf(firn.ErrInvalid, "%s holds %s, but this run selects %s. Select the same events; or %s", b, found.Selection, want.Selection, startAgain)
	}
	return found, nil
}

// firstFile returns the name of an object outside ownFolder, or "".
func firstFile(ctx context.Context, b bucket.Bucket) (string, error) {
	for o, err := range b.List(ctx, "", "") {
		if err != nil || !strings.HasPrefix(o.Name, ownFolder) {
			return o.Name, err
		}
		if o.Name == stateName {
			break
		}
	}
	return "", nil
}

func loadState(ctx context.Context, b bucket.Bucket) (s state, _ error) {
	r, err := b.Get(ctx, stateName)
	if err != nil {
		return s, err
	}
	defer r.Close()
	text, err := io.ReadAll(io.LimitReader(r, stateBytesMax))
	if err != nil {
		return s, err
	}
	if json.Unmarshal(text, &s) != nil || s.Format != stateFormat {
		return s, firn.Errorf(firn.ErrInvalid, "%s/%s is corrupt, or a later release wrote it. Use that release; or %s", b, stateName, startAgain)
	}
	return s, nil
}

func (s *state) begin(ctx context.Context, b bucket.Bucket) error {
	source := fmt.Sprintf("%.16x", sha256.Sum256([]byte(s.History.String()+s.Selection)))
	agreed, err := agree(ctx, b, "source", source)
	if err != nil {
		return err
	}
	if agreed != source {
		return firn.Errorf(firn.ErrInvalid, "an export of other events or of another history has begun in %s; %s", b, startAgain)
	}
	return s.save(ctx, b)
}

func (s *state) save(ctx context.Context, b bucket.Bucket) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return b.Put(ctx, stateName, bytes.NewReader(text), int64(len(text)))
}

// selectionOf describes which events a query selects. Exports store the text and compare it, so its
// wording must not change.
func selectionOf(q *firn.Query) string {
	text := "all events"
	if q.Stream != "" {
		text = fmt.Sprintf("the stream %+q", q.Stream)
	} else if q.Category != "" {
		text = fmt.Sprintf("the category %+q", q.Category)
	}
	add := func(what string, names []string) {
		if len(names) > 0 {
			text += fmt.Sprintf(", %s %+q", what, sorted(names))
		}
	}
	add("types", q.Types)
	add("type prefixes", q.TypePrefixes)
	add("stream prefixes", q.StreamPrefixes)
	var items []string
	for _, item := range q.Match {
		items = append(items, fmt.Sprintf("types %+q with tags %+q", sorted(item.Types), sorted(item.Tags)))
	}
	if len(items) > 0 {
		text += ", matching " + strings.Join(sorted(items), " or ")
	}
	if kind := q.From.Kind(); kind != firn.PointNone && kind != firn.PointStart {
		text += ", from " + q.From.String()
	}
	if !q.Raw {
		text += ", upcast"
	}
	return "(" + text + ")"
}

func sorted(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
