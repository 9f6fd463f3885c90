package service

import (
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/snapshot"
)

// ParseView is [dryrun.Options.ParseView].
func ParseView(source []byte, folds map[string]*snapshot.Declared) (*dryrun.Follower, error) {
	return definition.ParseFollower(source, folds)
}
