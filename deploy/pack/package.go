package main

import (
	"bytes"
	"os"
	"slices"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/rpm"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

func packDeb(b *binary) (file, error) { return packPackage(b, "deb", deb.Default) }
func packRPM(b *binary) (file, error) { return packPackage(b, "rpm", rpm.DefaultRPM) }

func packPackage(b *binary, format string, packager nfpm.Packager) (file, error) {
	staged, err := os.MkdirTemp("", "firn-package")
	if err != nil {
		return file{}, err
	}
	defer os.RemoveAll(staged)
	if err := stage(b, staged); err != nil {
		return file{}, err
	}
	variables := map[string]string{"VERSION": b.version, "ARCH": b.arch, "STAGED": staged}
	config, err := nfpm.ParseFileWithEnvMapping("deploy/linux/nfpm.yaml", func(name string) string { return variables[name] })
	if err != nil {
		return file{}, err
	}
	info, err := config.Get(format)
	if err != nil {
		return file{}, err
	}
	info.MTime = b.committed
	var out bytes.Buffer
	err = packager.Package(info, &out)
	return file{Name: b.fileName(format), Data: out.Bytes()}, err
}

// stage writes the generated files of a package to dir, where nfpm reads them.
func stage(b *binary, dir string) error {
	help, err := helpFiles(b)
	if err != nil {
		return err
	}
	unit, err := os.ReadFile("deploy/systemd/firn.service")
	if err != nil {
		return err
	}
	unit = bytes.ReplaceAll(unit, []byte("/usr/local/bin/"), []byte("/usr/bin/"))
	return archive.Write(dir, slices.Concat(help, b.licenses, []file{b.program, {Name: "firn.service", Data: unit}}))
}
