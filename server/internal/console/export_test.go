//go:build integration

package console

// A page that shows progress has the status 200, which a slow machine must not cause.
func init() { progressEvery = "1h" }
