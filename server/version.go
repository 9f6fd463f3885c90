package server

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/version"
)

// Version returns the version of Firn, such as v1.2.0. A build that is not a release has the suffix
// -dev, followed by the time and the hash of its commit if Go has recorded them.
func Version() string { return version.String() }

// checkHoldVersion accepts command.VersionNow, although that holds nothing back: the setting may stay
// while nodes are upgraded to the next release, and rolled back from it.
func checkHoldVersion(hold uint64) error {
	if hold == 0 || command.VersionMin <= hold && hold <= command.VersionNow {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "--hold-version %d is not a cluster version at which this release runs; use %d to keep the way back to the previous release, or remove the setting",
		hold, command.VersionMin)
}
