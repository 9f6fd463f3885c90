package scenario

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/upcaster"
)

// withStore calls use with an empty store, and removes that afterwards.
func withStore(use func(*server.Embedded) error) (err error) {
	dir, err := os.MkdirTemp("", "firn-test-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	const cacheBytes = 32 << 20
	db, err := server.Embed(dir, server.EmbedOptions{CacheBytes: cacheBytes})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	return use(db)
}

// define returns once derived tags are in force and all views are built.
func define(ctx context.Context, db *server.Embedded, definitions []firn.Definition) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("cannot apply the definitions: %w", err)
		}
	}()
	if len(definitions) == 0 {
		return nil
	}
	if _, err := db.Deploy(ctx, firn.Deployment{Definitions: definitions}); err != nil {
		return err
	}
	tagKeys := map[string]bool{}
	for _, d := range definitions {
		if u, err := upcaster.ParseOutline(d.Source); d.Class == firn.UpcasterDefinition && err == nil {
			for _, rule := range u.Tags {
				tagKeys[rule.Key] = true
			}
		}
	}
	for round := 1; ; round++ {
		if ready, err := isReady(ctx, db, len(tagKeys)); ready || err != nil {
			return err
		}
		if err := sleep.For(ctx, readyBackoff.Pause(round)); err != nil {
			return err
		}
	}
}

var readyBackoff = sleep.Backoff{Min: time.Millisecond, Max: 20 * time.Millisecond}

func isReady(ctx context.Context, db *server.Embedded, tagKeys int) (bool, error) {
	inForce, err := db.Definitions(ctx, firn.TagsDefinition, firn.Point{})
	if err != nil || len(inForce) < tagKeys {
		return false, err
	}
	views, err := db.Views(ctx, firn.Consistency{})
	for _, v := range views {
		if v.Trouble != "" {
			return false, fmt.Errorf("the view %s: %s", v.Name, v.Trouble)
		}
		if v.Building != nil {
			return false, nil
		}
	}
	return err == nil, err
}
