package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/google/licensecheck"
)

// dependency is code of others that is linked into a binary.
type dependency struct {
	name, version string
	ecosystem     string   // the type of its package URL
	notices       []byte   // its license and notice files
	licenses      []string // the SPDX ids of the licenses in them
}

// goDependencies returns the standard library and the modules of a binary.
func goDependencies(info *debug.BuildInfo) ([]dependency, error) {
	all := []dependency{{name: "stdlib", version: strings.TrimPrefix(info.GoVersion, "go"), ecosystem: "golang"}}
	args := []string{"list", "-m", "-f", "{{.Path}} {{.Dir}}"}
	for _, m := range info.Deps {
		all = append(all, dependency{name: m.Path, version: m.Version, ecosystem: "golang"})
		args = append(args, m.Path)
	}
	dirs := map[string]string{}
	list := exec.Command("go", args...)
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	for line := range strings.Lines(string(out)) {
		module, dir, _ := strings.Cut(strings.TrimSpace(line), " ")
		dirs[module] = dir
	}
	dirs["stdlib"] = dirs["golang.org/x/sys"] // the same LICENSE, which distributions move out of GOROOT
	for i, d := range all {
		if err := all[i].readLicenses(dirs[d.name]); err != nil {
			return nil, fmt.Errorf("%s: %w", d.name, err)
		}
	}
	return all, nil
}

var noticeName = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)([-_][\w.-]+|\.txt|\.md)?$`)

func (d *dependency) readLicenses(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if e.IsDir() || !noticeName.MatchString(e.Name()) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		if err != nil {
			return err
		}
		d.notices = fmt.Appendf(d.notices, "%s\n", text)
	}
	return d.recognizeLicenses(dir)
}

func (d *dependency) recognizeLicenses(source string) error {
	for _, m := range licensecheck.Scan(d.notices).Match {
		// The scanner also reports Go's patent grant, which has no SPDX id.
		if !strings.HasPrefix(m.ID, "GooglePatent") && !slices.Contains(d.licenses, m.ID) {
			d.licenses = append(d.licenses, m.ID)
		}
	}
	if len(d.licenses) == 0 {
		return fmt.Errorf("there is no known license in %s, so it cannot be distributed", source)
	}
	return nil
}

const consoleLicenses = "server/internal/console/codemirror/licenses.txt"

// consoleDependencies returns the npm packages in the console's editor, as its build has listed them.
func consoleDependencies() ([]dependency, error) {
	text, err := os.ReadFile(consoleLicenses)
	if err != nil {
		return nil, err
	}
	var all []dependency
	for _, section := range strings.Split("\n"+string(text), "\n======== ")[1:] {
		heading, notices, _ := strings.Cut(section, "\n\n")
		name, version, _ := strings.Cut(heading, " ")
		d := dependency{name: name, version: version, ecosystem: "npm", notices: []byte(notices)}
		if err := d.recognizeLicenses(consoleLicenses + " for " + name); err != nil {
			return nil, err
		}
		all = append(all, d)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s lists no package", consoleLicenses)
	}
	return all, nil
}

// glibc returns the C library, whose version deploy/release wrote beside the binary.
func glibc(dir string) (dependency, error) {
	version, err := os.ReadFile(filepath.Join(dir, "glibc-version"))
	if err != nil {
		return dependency{}, err
	}
	text, err := os.ReadFile("/usr/share/common-licenses/LGPL-2.1")
	return dependency{
		name: "glibc", version: strings.TrimSpace(string(version)), ecosystem: "generic",
		notices: text, licenses: []string{"LGPL-2.1-or-later"},
	}, err
}

func thirdPartyLicenses(dependencies []dependency) file {
	text := []byte("This program contains the following software, unmodified.\n")
	for _, d := range dependencies {
		text = fmt.Appendf(text, "\n======== %s %s\n\n%s", d.name, d.version, d.notices)
	}
	return file{Name: "THIRD-PARTY-LICENSES", Data: text}
}
