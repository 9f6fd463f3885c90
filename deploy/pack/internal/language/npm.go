package language

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

//go:embed launcher.cjs
var launcher []byte

// Each target has its own npm packages, so that one lockfile can list them all. No package depends on
// another: npm would ask the public registry for it. deploy/publish adds the dependencies of @firndb/cli.

// npmCommand makes @firndb/cli, which has the command and runs the binary of @firndb/cli-OS-CPU.
func (r Release) npmCommand() (archive.File, error) {
	license, err := readFiles(".", "LICENSE")
	if err != nil {
		return archive.File{}, err
	}
	return r.npmPackage("cli", withCommand(npmContents{fields: map[string]any{}, files: license}))
}

// npmBinary makes @firndb/cli-OS-CPU.
func (s Server) npmBinary() (archive.File, error) {
	target, contents, err := s.npmContents()
	if err != nil {
		return archive.File{}, err
	}
	note := "The binary of Firn for " + target + ". Install `@firndb/cli`, which has the `firn` command.\n"
	contents.files = append(contents.files, archive.File{Name: "README.md", Data: []byte(note)})
	return s.npmPackage("cli-"+target, contents)
}

// npmStandalone makes @firndb/server-OS-CPU, which has both the binary and the command.
func (s Server) npmStandalone() (archive.File, error) {
	target, contents, err := s.npmContents()
	if err != nil {
		return archive.File{}, err
	}
	return s.npmPackage("server-"+target, withCommand(contents))
}

type npmContents struct {
	fields map[string]any // of package.json
	files  []archive.File
}

func (s Server) npmContents() (target string, _ npmContents, _ error) {
	p, err := s.platform()
	return p.npmOS + "-" + p.npmCPU, npmContents{
		fields: map[string]any{
			"os":              []string{p.npmOS},
			"cpu":             []string{p.npmCPU},
			"preferUnplugged": true, // Yarn would keep the binary in a zip file
		},
		files: append([]archive.File{{Name: "bin/" + p.program, Data: s.Program, Mode: 0o755}}, s.Licenses...),
	}, err
}

func withCommand(c npmContents) npmContents {
	c.fields["bin"] = map[string]string{"firn": "launcher.cjs"}
	c.files = append(c.files, archive.File{Name: "launcher.cjs", Data: launcher, Mode: 0o755}, archive.File{Name: "README.md", Data: []byte(readme)})
	return c
}

func (r Release) npmPackage(name string, c npmContents) (archive.File, error) {
	fields := map[string]any{
		"name":          "@firndb/" + name,
		"version":       r.Version,
		"description":   summary,
		"license":       "Apache-2.0",
		"repository":    map[string]string{"type": "git", "url": "git+" + home + ".git"},
		"publishConfig": map[string]string{"access": "public"},
	}
	maps.Copy(fields, c.fields)
	manifest, err := json.MarshalIndent(fields, "", "  ")
	if err != nil {
		return archive.File{}, err
	}
	return r.tarball(name, append([]archive.File{{Name: "package.json", Data: append(manifest, '\n')}}, c.files...))
}

// tarball makes what npm pack would, independently of npm's version and the umask.
func (r Release) tarball(name string, files []archive.File) (archive.File, error) {
	var packed []archive.File
	for _, f := range files {
		f.Name = "package/" + f.Name
		packed = append(packed, f)
	}
	data, err := archive.Tar(packed, r.Date)
	return archive.File{Name: fmt.Sprintf("firndb-%s-%s.tgz", name, r.Version), Data: archive.Gzip(data)}, err
}
