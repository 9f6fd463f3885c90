// Package language makes the packages for pip, npm and Maven: the clients', and the server's for each target.
// It needs only the standard library, so that the gate compiles it quickly.
package language

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

// Release is what all packages have in common.
type Release struct {
	Version string // without the "v"
	Date    time.Time
}

// tree is the address of the sources, for links.
func (r Release) tree() string {
	if _, commit, isDev := strings.Cut(r.Version, ".g"); isDev {
		return home + "/blob/" + commit + "/"
	}
	return home + "/blob/v" + r.Version + "/"
}

// Server is the binary for one target.
type Server struct {
	Release
	OS, Arch string // as Go names them
	Program  []byte
	Licenses []archive.File
}

const (
	home    = "https://github.com/firndb/firn"
	summary = "The server and command-line tool of Firn, an event-sourcing database"
	readme  = summary + ".\n\nThis package installs the `firn` command. The test fixtures of Firn's client find it here.\n\n" +
		"Run `firn docs` for the manual, or `firn docs tutorial` to get started.\n"
)

// Format makes one file of a release.
type Format func() (archive.File, error)

// Formats returns the packages of this target.
func (s Server) Formats() []Format { return []Format{s.wheel, s.npmStandalone, s.npmBinary, s.maven} }

// SharedFormats returns the packages that are the same for all targets.
func (r Release) SharedFormats(clients []Client) []Format {
	formats := []Format{r.npmCommand}
	for _, client := range clients {
		formats = append(formats, func() (archive.File, error) { return client.pack(r) })
	}
	return formats
}

// platform is a target in the terms of pip, npm and Maven.
type platform struct {
	program       string
	npmOS, npmCPU string
	wheelTags     []string // sorted
	java          javaPlatform
}

// javaPlatform has a classifier as os-maven-plugin names it, and the values that activate a Maven profile.
type javaPlatform struct{ Classifier, Family, Arch string }

// The Linux binaries are static, so they run with any C library. Go 1.27 needs macOS 13.
var platforms = map[string]platform{
	"linux/amd64":   {"firn", "linux", "x64", []string{"manylinux2014_x86_64", "manylinux_2_17_x86_64", "musllinux_1_1_x86_64"}, javaPlatform{"linux-x86_64", "linux", "amd64"}},
	"linux/arm64":   {"firn", "linux", "arm64", []string{"manylinux2014_aarch64", "manylinux_2_17_aarch64", "musllinux_1_1_aarch64"}, javaPlatform{"linux-aarch_64", "linux", "aarch64"}},
	"darwin/amd64":  {"firn", "darwin", "x64", []string{"macosx_13_0_x86_64"}, javaPlatform{"osx-x86_64", "mac", "x86_64"}},
	"darwin/arm64":  {"firn", "darwin", "arm64", []string{"macosx_13_0_arm64"}, javaPlatform{"osx-aarch_64", "mac", "aarch64"}},
	"windows/amd64": {"firn.exe", "win32", "x64", []string{"win_amd64"}, javaPlatform{"windows-x86_64", "windows", "amd64"}},
	"windows/arm64": {"firn.exe", "win32", "arm64", []string{"win_arm64"}, javaPlatform{"windows-aarch_64", "windows", "aarch64"}},
}

func (s Server) platform() (platform, error) {
	p, ok := platforms[s.OS+"/"+s.Arch]
	if !ok {
		return p, fmt.Errorf("%s/%s is not a target; deploy/release --help lists them", s.OS, s.Arch)
	}
	return p, nil
}
