package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
)

// runExportDefinitions refuses a directory with definitions, which the new files would repeat or replace.
func runExportDefinitions(s *session, dir string) error {
	var existing definitionDir
	info, err := os.Stat(dir)
	if err == nil {
		err = existing.read(dir, []os.FileInfo{info})
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(existing.files) > 0 {
		return usage("%s exists; export into a new directory, or see what differs with --dry-run", existing.files[0].Path)
	}
	var exported *deploy.Exported
	err = s.planning(func(db deploy.Target) (err error) {
		exported, err = deploy.Export(s.ctx, db)
		return err
	})
	if err != nil {
		return err
	}
	for _, f := range exported.Files {
		path := filepath.Join(dir, filepath.FromSlash(f.Path))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, f.Text, 0o644); err != nil {
			return err
		}
		if err := s.print.Row(output.Text("file", path)); err != nil {
			return err
		}
	}
	if len(exported.Files) == 0 {
		exported.Notes = append(exported.Notes, "the store has no definitions, groups, roles or retention policies; nothing was written")
	}
	s.printNotes(exported.Notes)
	return nil
}
