package language

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

// pythonVersion follows PEP 440: 1.2.0-rc.1-dev.TIME.gCOMMIT becomes 1.2.0rc1.devTIME+gCOMMIT.
func (r Release) pythonVersion() string {
	return strings.NewReplacer("-rc.", "rc", "-dev.", ".dev", ".g", "+g").Replace(r.Version)
}

// wheel makes firndb-server. The binary is a script of the wheel, so installers put it beside python.
func (s Server) wheel() (archive.File, error) {
	p, err := s.platform()
	if err != nil {
		return archive.File{}, err
	}
	name := "firndb_server-" + s.pythonVersion()
	info := name + ".dist-info/"
	files := []archive.File{{Name: name + ".data/scripts/" + p.program, Data: s.Program, Mode: 0o755}}
	for _, license := range s.Licenses {
		files = append(files, archive.File{Name: info + "licenses/" + license.Name, Data: license.Data})
	}
	wheel := []byte("Wheel-Version: 1.0\nGenerator: firn\nRoot-Is-Purelib: false\n")
	for _, tag := range p.wheelTags {
		wheel = fmt.Appendf(wheel, "Tag: py3-none-%s\n", tag)
	}
	files = append(files, archive.File{Name: info + "METADATA", Data: s.wheelMetadata()}, archive.File{Name: info + "WHEEL", Data: wheel})
	data, err := archive.Zip(append(files, record(info+"RECORD", files)), s.Date)
	return archive.File{Name: name + "-py3-none-" + strings.Join(p.wheelTags, ".") + ".whl", Data: data}, err
}

func (s Server) wheelMetadata() []byte {
	text := fmt.Appendf(nil, "Metadata-Version: 2.4\nName: firndb-server\nVersion: %s\nSummary: %s\n", s.pythonVersion(), summary)
	text = append(text, "Project-URL: Source, "+home+"\n"...)
	text = append(text, "License: Apache-2.0, with third-party code under the licenses in THIRD-PARTY-LICENSES\n"...)
	for _, license := range s.Licenses {
		text = fmt.Appendf(text, "License-File: %s\n", license.Name)
	}
	return append(text, "Description-Content-Type: text/markdown\n\n"+readme...)
}

// record lists a wheel's files with their hashes, and itself without one.
func record(name string, files []archive.File) archive.File {
	var list []byte
	for _, f := range files {
		hash := sha256.Sum256(f.Data)
		list = fmt.Appendf(list, "%s,sha256=%s,%d\n", f.Name, base64.RawURLEncoding.EncodeToString(hash[:]), len(f.Data))
	}
	return archive.File{Name: name, Data: fmt.Appendf(list, "%s,,\n", name)}
}
