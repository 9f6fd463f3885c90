// Package version knows which version of Firn a program contains. The file VERSION holds the number
// for the binary, the packages and the clients; deploy/set-version changes it.
package version

import (
	_ "embed"
	"regexp"
	"runtime/debug"
	"strings"
)

const module = "github.com/firndb/firn"

//go:embed VERSION
var file string

var number = strings.TrimSpace(file)

// pseudoVersion matches the end of the version that Go gives to a commit without a tag.
var pseudoVersion = regexp.MustCompile(`(\d{14})-([0-9a-f]{12})$`)

// String returns v1.2.0 for the commit with that tag, v1.2.0-dev.TIME.gCOMMIT for another commit, and
// v1.2.0-dev if the commit is unknown. Uncommitted changes add +dirty.
//
// deploy/pack names the files of a release by the same rule, and .ci/install compares the two.
func String() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return of(info)
}

func of(info *debug.BuildInfo) string {
	recorded, dirty := strings.CutSuffix(moduleVersion(info), "+dirty")
	version := "v" + number
	if recorded != version {
		version += "-dev"
	}
	if commit := pseudoVersion.FindStringSubmatch(recorded); commit != nil {
		version += "." + commit[1] + ".g" + commit[2]
	}
	if dirty {
		version += "+dirty"
	}
	return version
}

// moduleVersion is Firn's own, also in a program that embeds a node.
func moduleVersion(info *debug.BuildInfo) string {
	for _, m := range append([]*debug.Module{&info.Main}, info.Deps...) {
		if m.Path == module && m.Replace == nil {
			return m.Version
		}
	}
	return ""
}
