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
		program: file{Name: filepath.Base(path), Data: data, Mode: 0o755},
		os:      settings["GOOS"],
		arch:    settings["GOARCH"],
		module:  info.Main.Path,
		commit:  settings["vcs.revision"],
	}
	b.committed, err = time.Parse(time.RFC3339, settings["vcs.time"])
	if err != nil || settings["vcs.modified"] != "false" {
		return nil, fmt.Errorf("%s was not built from a clean clone; use deploy/release", path)
	}
	if b.version, err = b.versionFor(info.Main.Version); err != nil {
		return nil, err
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
	b.licenses = []file{{Name: "LICENSE", Data: license}, thirdPartyLicenses(b.dependencies)}
	return b, err
}

// versionFor returns what the binary reports, given the version that Go has recorded; see internal/version.
func (b *binary) versionFor(recorded string) (string, error) {
	text, err := os.ReadFile("internal/version/VERSION")
	if err != nil {
		return "", err
	}
	number, commit := strings.TrimSpace(string(text)), b.commit[:12]
	switch {
	case recorded == "v"+number:
		return number, nil
	case strings.HasSuffix(recorded, commit):
		return fmt.Sprintf("%s-dev.%s.g%s", number, b.committed.UTC().Format("20060102150405"), commit), nil
	}
	return "", fmt.Errorf("the commit is tagged %s, but its version is %s; run deploy/set-version, commit, and tag that commit", recorded, number)
}

// fileName names one of the target's files in the release.
func (b *binary) fileName(extension string) string {
	return fmt.Sprintf("firn_%s_%s_%s.%s", b.version, b.os, b.arch, extension)
}
