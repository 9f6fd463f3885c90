//go:build !linux && !darwin

package sqlprompt

// passInputThrough has nothing to do on Windows, whose console edits a line only during a read.
func passInputThrough(int) error { return nil }
