package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/firndb/firn/bench"
)

// largeLayout is shape S of `firn bench`.
func (o options) largeLayout() layout {
	return layout{streams: o.events / bench.StreamEvents, alive: shapeSAlive}
}

// largeStore returns the directory of a system's large store. It fills the store unless an
// earlier run has finished doing so.
func (o options) largeStore(ctx context.Context, s *system) (dir string, err error) {
	dir = filepath.Join(o.dir, fmt.Sprintf("large-%s-%dx%d", s.name, o.events, o.size))
	filled := filepath.Join(dir, "filled")
	if _, err := os.Stat(filled); !errors.Is(err, fs.ErrNotExist) {
		return dir, err
	}
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	err = o.in(ctx, s, place{dir: dir, nodes: 1, clients: fillClients, filling: true}, func(store *checked) error {
		return o.turn.Do(ctx, func() error {
			fmt.Fprintf(os.Stderr, "%s fill %s\n", time.Now().Format(time.TimeOnly), dir)
			return store.fill(ctx, o.largeLayout(), o.size)
		})
	})
	if err != nil {
		return "", err
	}
	return dir, os.WriteFile(filled, nil, 0o644)
}

// withLarge starts a system on its large store.
func (o options) withLarge(ctx context.Context, s *system, clients int, do func(store *checked, dir string) error) error {
	dir, err := o.largeStore(ctx, s)
	if err != nil {
		return err
	}
	return o.in(ctx, s, place{dir: dir, nodes: 1, clients: clients}, func(store *checked) error { return do(store, dir) })
}

// cacheFiles reads a store's files, so that the operating system's cache has those of every
// system, however long ago they were written.
func cacheFiles(dir string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			err = readFile(path)
		}
		if errors.Is(err, fs.ErrNotExist) { // the server has removed it meanwhile
			return nil
		}
		return err
	})
}

func readFile(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	for buffer := make([]byte, 256<<10); err == nil; {
		_, err = f.Read(buffer)
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return errors.Join(err, f.Close())
}

// fillLarge fills the large stores that are not there.
func (o options) fillLarge(ctx context.Context, chosen []*system) error {
	for _, s := range chosen {
		if !s.large {
			continue
		}
		if err := s.installed(o); err != nil {
			return err
		}
		if _, err := o.largeStore(ctx, s); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
	}
	return nil
}
