package version

import (
	"os"
	"runtime/debug"
	"strings"
	"testing"
)

func TestOnlyTheTaggedCommitHasThePlainVersion(t *testing.T) {
	release := "v" + number
	for recorded, suffix := range map[string]string{
		release:            "",
		release + "+dirty": "+dirty",
		"(devel)":          "-dev",
		"v0.0.1":           "-dev",

		"v0.0.0-20260301143207-0123456789ab":         "-dev.20260301143207.g0123456789ab",
		"v0.4.1-0.20260301143207-0123456789ab+dirty": "-dev.20260301143207.g0123456789ab+dirty",
	} {
		firn, app := debug.Module{Path: module, Version: recorded}, debug.Module{Path: "example.com/app", Version: release}
		for _, info := range []*debug.BuildInfo{{Main: firn}, {Main: app, Deps: []*debug.Module{&firn}}} {
			if got := of(info); got != release+suffix {
				t.Errorf("%s in %s: got %s, want %s", recorded, info.Main.Path, got, release+suffix)
			}
		}
	}
}

func TestCopiesOfTheVersion(t *testing.T) {
	for _, c := range []struct{ path, text string }{
		{"client/python/pyproject.toml", "\nversion = \"NUMBER\"\n"},
		{"client/typescript/package.json", "\n  \"version\": \"NUMBER\","},
		{"client/typescript/package-lock.json", "\n  \"version\": \"NUMBER\","},
		{"bench/clients/java/pom.xml", "<version>NUMBER<"},
		{"client/java/pom.xml", "<version>NUMBER<"},
		{"client/java/firn-axon/pom.xml", "<version>NUMBER<"},
		{"client/java/firn-client/pom.xml", "<version>NUMBER<"},
		{"client/java/firn-spring-boot-starter/pom.xml", "<version>NUMBER<"},
		{"examples/kotlin/gradle.properties", "firnVersion=NUMBER\n"},
		{"examples/spring-boot/pom.xml", "<firn.version>NUMBER<"},
		{"README.md", "\nFirn is at NUMBER:"},
		{"package.json", "\n  \"version\": \"NUMBER\","},
		{"deploy/helm/firn/Chart.yaml", "\nversion: NUMBER\n"},
	} {
		text, err := os.ReadFile("../../" + c.path)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), strings.ReplaceAll(c.text, "NUMBER", number)) {
			t.Errorf("%s has another version; run deploy/set-version %s", c.path, number)
		}
	}
}
