package main

import (
	"bytes"
	"debug/buildinfo"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// binary is firn for one target.
type binary struct {
	program      file
	os, arch     string
	module       string
	version      string // without the "v"
	commit       string
	committed    time.Time
	dependencies []dependency
	licenses     []file // Firn's and those of its dependencies
}

func readBinary(path string) (*binary, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	info, err := buildinfo.Read(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	b := &binary{
		program: file{name: filepath.Base(path), data: data, mode: 0o755},
		os:      settings["GOOS"],
		arch:    settings["GOARCH"],
		module:  info.Main.Path,
		version: strings.TrimPrefix(info.Main.Version, "v"),
		commit:  settings["vcs.revision"],
	}
	b.committed, err = time.Parse(time.RFC3339, settings["vcs.time"])
	if err != nil || settings["vcs.modified"] != "false" {
		return nil, fmt.Errorf("%s was not built from a clean clone; use deploy/release", path)
	}
	if b.dependencies, err = goDependencies(info); err != nil {
		return nil, err
	}
	bundled, err := consoleDependencies()
	if err != nil {
		return nil, err
	}
	b.dependencies = append(b.dependencies, bundled...)
	if settings["CGO_ENABLED"] == "1" {
		libc, err := glibc(filepath.Dir(path))
		if err != nil {
			return nil, err
		}
		b.dependencies = append(b.dependencies, libc)
	}
	license, err := os.ReadFile("LICENSE")
	b.licenses = []file{{name: "LICENSE", data: license}, thirdPartyLicenses(b.dependencies)}
	return b, err
}

// fileName names one of the target's files in the release.
func (b *binary) fileName(extension string) string {
	return fmt.Sprintf("firn_%s_%s_%s.%s", b.version, b.os, b.arch, extension)
}
