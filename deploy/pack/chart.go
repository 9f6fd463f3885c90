package main

import (
	"io/fs"
	"os"
	"regexp"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

var chartVersions = regexp.MustCompile(`(?m)^(version|appVersion): .*$`)

// packChart makes what helm package would, with the version of the release.
func packChart(b *binary) (file, error) {
	charts := os.DirFS("deploy/helm")
	var files []file
	err := fs.WalkDir(charts, "firn", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := fs.ReadFile(charts, name)
		if name == "firn/Chart.yaml" {
			data = chartVersions.ReplaceAll(data, []byte("$1: "+b.version))
		}
		files = append(files, file{Name: name, Data: data})
		return err
	})
	if err != nil {
		return file{}, err
	}
	data, err := archive.Tar(files, b.committed)
	return file{Name: "firn-" + b.version + ".tgz", Data: archive.Gzip(data)}, err
}
