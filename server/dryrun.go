package server

import (
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/internal/service"
)

// AddViews lets a dry run of the command line compute views, without a node. Other programs have
// no use for it.
func AddViews(o *dryrun.Options) { o.ParseView = service.ParseView }

// Parsers lets the command line check files of definitions as a node would. Other programs have no use
// for it.
func Parsers() deploy.Parsers { return service.Parsers() }
