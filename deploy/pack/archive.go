package main

import "github.com/firndb/firn/deploy/pack/internal/archive"

type file = archive.File

// packArchive makes the download for those who use no package.
func packArchive(b *binary) (file, error) {
	files := append([]file{b.program}, b.licenses...)
	if b.os == "windows" {
		data, err := archive.Zip(files, b.committed)
		return file{Name: b.fileName("zip"), Data: data}, err
	}
	help, err := helpFiles(b)
	if err != nil {
		return file{}, err
	}
	data, err := archive.Tar(append(files, help...), b.committed)
	return file{Name: b.fileName("tar.gz"), Data: archive.Gzip(data)}, err
}
