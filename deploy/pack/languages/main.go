// Command languages makes only the packages for pip, npm and Maven, from binaries that need not be a release's.
// The gate runs it in the root of the repository:
//
//	languages DIRECTORY OS/ARCH=BINARY...
//
// The packages lack the third-party licenses, so they are only for tests.
package main

import (
	"errors"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn/deploy/pack/internal/archive"
	"github.com/firndb/firn/deploy/pack/internal/language"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 {
		log.Fatal("usage: languages DIRECTORY OS/ARCH=BINARY...")
	}
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

func run(dir string, binaries []string) error {
	release := language.Release{Version: "0.0.0-rc.1", Date: time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)}
	clients, err := language.ChooseClients()
	if err != nil {
		return err
	}
	formats := release.SharedFormats(clients)
	license, err := os.ReadFile("LICENSE")
	if err != nil {
		return err
	}
	for _, binary := range binaries {
		target, path, _ := strings.Cut(binary, "=")
		program, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		server := language.Server{Release: release, Program: program, Licenses: []archive.File{{Name: "LICENSE", Data: license}}}
		server.OS, server.Arch, _ = strings.Cut(target, "/")
		formats = append(formats, server.Formats()...)
	}
	files, errs := make([]archive.File, len(formats)), make([]error, len(formats))
	var packing sync.WaitGroup
	for i, pack := range formats {
		packing.Go(func() { files[i], errs[i] = pack() })
	}
	packing.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return archive.Write(dir, files)
}
