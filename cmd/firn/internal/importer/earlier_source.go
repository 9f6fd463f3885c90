package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// checkEarlierImports refuses to read a source again if its events would get other ids than
// before, since nothing would show that they are stored. It returns the time under which an import
// from the source has last recorded events; zero: none has.
func (c *copier) checkEarlierImports() (lastTime time.Time, err error) {
	err = c.retry(func(ctx context.Context) error {
		for stream, err := range c.db.Streams(ctx, firn.StreamQuery{Prefix: firn.ImportStreamPrefix, System: true}) {
			if err != nil {
				return err
			}
			for e, err := range c.db.Read(ctx, firn.Query{Stream: stream.Name, Backwards: true, Limit: 1, Raw: true}) {
				var p progress
				if err != nil && !errors.Is(err, firn.ErrForbidden) && !errors.Is(err, firn.ErrDeleted) && !errors.Is(err, firn.ErrTombstoned) {
					return err
				} else if err != nil || json.Unmarshal(e.Data, &p) != nil || p.File != c.input || p.Events == 0 {
					break
				}
				if p.Mapping != c.Mapping && strings.Contains(p.Mapping+" "+c.Mapping, "--id ") {
					return firn.Errorf(firn.ErrConflict, "nothing was stored: %s was imported with %s, and with other ids its events could be stored twice; give the same flags, or import into a new store",
						c.input, cmp.Or(p.Mapping, "no flags for columns"))
				}
				if p.Dated && e.Time.After(lastTime) {
					lastTime = e.Time
				}
			}
		}
		return nil
	})
	if errors.Is(err, firn.ErrForbidden) {
		err = nil
	}
	return lastTime, err
}

// storeHasEvents reports whether an import that begins has to look for its events in the store.
func (c *copier) storeHasEvents() (has bool, err error) {
	err = c.retry(func(ctx context.Context) error {
		for _, err := range c.db.Read(ctx, firn.Query{All: true, Limit: 1, Raw: true}) {
			has = err == nil
			return err
		}
		return nil
	})
	if errors.Is(err, firn.ErrForbidden) { // a user may append without reading
		return c.Again, nil
	}
	return has, err
}

// checkRules stops an import that began under the legacy rules, if these store an event wrongly.
func (im *importer) checkRules(e *Event) error {
	if e.LegacyFault == "" || !im.progress.isLegacy() {
		return nil
	}
	return deadEnd{firn.Errorf(firn.ErrConflict, "%s: this import was begun by an earlier release of Firn, which %s; it cannot be continued, so import into a new store", e.Place, e.LegacyFault)}
}
