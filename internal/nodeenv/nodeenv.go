// Package nodeenv has the environment of the throw-away nodes that commands start.
package nodeenv

import (
	"os"
	"regexp"
	"slices"
)

var (
	// setting also matches the misspelt prefixes with which firn serve does not start.
	setting = regexp.MustCompile(`(?i)^(firn|f\w{2,6}serv)`)
	kept    = regexp.MustCompile(`^FIRN_(CONFIG_DIR=|CONTEXT=|TEST_)`)
)

// Environ returns this process's environment without the settings that are meant for the machine's real node.
func Environ() []string {
	return slices.DeleteFunc(os.Environ(), func(v string) bool { return setting.MatchString(v) && !kept.MatchString(v) })
}
