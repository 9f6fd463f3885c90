package service

import (
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/internal/views"
	"github.com/firndb/firn/snapshot"
)

// ParseView is [dryrun.Options.ParseView].
func ParseView(source []byte, folds map[string]*snapshot.Declared) (*dryrun.Follower, error) {
	return views.ParseFollower(source, folds)
}
