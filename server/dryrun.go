package server

import (
	"github.com/firndb/firn/internal/dryrun"
	"github.com/firndb/firn/server/internal/service"
)

// AddViews lets a dry run of the command line compute views, without a node. Other programs have
// no use for it.
func AddViews(o *dryrun.Options) { o.ParseView = service.ParseView }
