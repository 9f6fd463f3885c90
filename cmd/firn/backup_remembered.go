package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/contexts"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/diskfs"
)

// rememberedBackups is where this user has backed up a cluster. The nodes do not know that, so it is a
// file in the user's settings. firn erase records its erasures there.
type rememberedBackups struct {
	Location string  `json:"location"` // a URL or an absolute path
	Endpoint string  `json:"endpoint,omitempty"`
	KeyFile  string  `json:"key_file,omitempty"`
	Cluster  firn.ID `json:"cluster"`
	History  firn.ID `json:"history"`

	// CopiedAt is the latest known start of a node on a copied or moved disk, which has the ids of its
	// original. One that has started later may not be production.
	CopiedAt time.Time `json:"copied_at,omitzero"`
}

// locationsDir returns "" if the user has no settings.
func (c *console) locationsDir() string {
	if settings := contexts.UserDir(c.env); settings != "" {
		return filepath.Join(string(settings), "backup-locations")
	}
	return ""
}

// locationFile names the files about a cluster's or a history's location, without an extension.
func locationFile(owner firn.ID, location string) string {
	return fmt.Sprintf("%.12x", sha256.Sum256(fmt.Append(nil, owner, absolute(location))))
}

// absolute returns a URL as it is.
func absolute(location string) string {
	if path, err := filepath.Abs(location); err == nil && location != "" && !bucket.IsURL(location) {
		return path
	}
	return location
}

// rememberBackups does what it can: the backup is complete, and a job's home may be read-only.
func (s *session) rememberBackups(place backupLocation, access bucket.Options, m *backup.Manifest) {
	dir := s.locationsDir()
	if dir == "" {
		return
	}
	r := rememberedBackups{Location: absolute(place.String()), Endpoint: access.Endpoint, KeyFile: absolute(access.KeyFile), Cluster: m.Cluster, History: m.History}
	s.patience.Moved()
	status, err := s.db.Status(s.ctx, s.address())
	s.patience.Rest()
	if err != nil || os.MkdirAll(dir, 0o700) != nil {
		return
	}
	r.CopiedAt = slices.MaxFunc([]time.Time{m.CopiedAt, status.CopiedAt}, time.Time.Compare)
	text, _ := json.Marshal(r) // strings and a time cannot fail
	_ = diskfs.Replace(diskfs.Private, dir, locationFile(m.History, r.Location)+".json", text)
}

// allRememberedBackups returns the locations of all clusters, by the paths of their files.
func (c *console) allRememberedBackups() (map[string]rememberedBackups, error) {
	all := map[string]rememberedBackups{}
	entries, _ := os.ReadDir(c.locationsDir()) // where nothing can be read, nothing was written
	for _, entry := range slices.DeleteFunc(entries, func(e os.DirEntry) bool { return filepath.Ext(e.Name()) != ".json" }) {
		var r rememberedBackups
		path := filepath.Join(c.locationsDir(), entry.Name())
		text, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(text, &r)
		}
		if err != nil {
			return nil, fmt.Errorf("the backup location in %s cannot be read (%w); remove that file", path, err)
		}
		all[path] = r
	}
	return all, nil
}

func newBackupForgetCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "forget DIR|URL", Short: "Stop recording erasures in a backup location that is gone", Args: cmdline.Args("DIR or URL"),
		Long: `firn backup create remembers its locations in your configuration directory, and firn erase
records each erasure in them. Forget a location that no longer exists. Nothing in it is
changed, and the next backup to it remembers it again.`,
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.local(cmd, func(s *session) error { return s.forgetBackups(absolute(words[0])) })
		},
	}
}

func (s *session) forgetBackups(location string) error {
	all, err := s.allRememberedBackups()
	found := false
	for path, r := range all {
		if strings.TrimRight(r.Location, "/") == strings.TrimRight(location, "/") {
			found, err = true, errors.Join(err, os.Remove(path))
		}
	}
	if err != nil {
		return err
	}
	if !found {
		return firn.Errorf(firn.ErrNotFound, "%s is not a remembered backup location; use the name that firn erase has printed", location)
	}
	return s.print.Object(output.Text("forgotten", location))
}
