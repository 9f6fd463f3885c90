package server

import (
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/server/internal/service"
)

// Parsers lets the command line check files of definitions as a node would. Other programs have no use
// for it.
func Parsers() deploy.Parsers { return service.Parsers() }
