package server

import "github.com/firndb/firn/internal/version"

// Version returns the version of Firn, such as v1.2.0. A build that is not a release has the suffix
// -dev, followed by the time and the hash of its commit if Go has recorded them.
func Version() string { return version.String() }
