//go:build !unix

package openfiles

// Limit returns a large number, because Windows has no such limit.
func Limit() int { return unlimited }
