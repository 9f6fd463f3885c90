package service

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/snapshot"
)

// ParseView is [dryrun.Options.ParseView].
func ParseView(view *firn.Definition, folds map[string]*snapshot.Declared) (*dryrun.Follower, error) {
	return definition.ParseFollower(view, folds)
}
