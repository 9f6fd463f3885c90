package language

import (
	_ "embed"
	"encoding/json"
	"fmt"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

//go:embed launcher.cjs
var launcher []byte

// NPM makes @firndb/server-OS-CPU. Each target has its own name, so that one lockfile can list them all.
// No package depends on these names: npm would ask the public registry for them, where they are not ours.
func (s Server) NPM() (archive.File, error) {
	p, err := s.platform()
	if err != nil {
		return archive.File{}, err
	}
	name, program := fmt.Sprintf("server-%s-%s", p.npmOS, p.npmCPU), "bin/"+p.program
	manifest, err := json.MarshalIndent(map[string]any{
		"name":            "@firndb/" + name,
		"version":         s.Version,
		"description":     summary,
		"license":         "Apache-2.0",
		"os":              []string{p.npmOS},
		"cpu":             []string{p.npmCPU},
		"bin":             map[string]string{"firn": "launcher.cjs"},
		"preferUnplugged": true, // Yarn would keep the binary in a zip file
	}, "", "  ")
	if err != nil {
		return archive.File{}, err
	}
	files := append([]archive.File{
		{Name: "package.json", Data: append(manifest, '\n')},
		{Name: "README.md", Data: []byte(readme)},
		{Name: "launcher.cjs", Data: launcher, Mode: 0o755},
		{Name: program, Data: s.Program, Mode: 0o755},
	}, s.Licenses...)
	return s.tarball(name, files)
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
