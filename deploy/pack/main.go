// Command pack turns built binaries into the files of a release. deploy/release
// runs it in the root of the repository:
//
//	pack DIRECTORY BINARY...
//
// The version and every date come from the sources and from what Go recorded in the
// binaries, never from this machine, so that the files are reproducible.
package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"

	"github.com/firndb/firn/deploy/pack/internal/archive"
	"github.com/firndb/firn/deploy/pack/internal/language"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("pack: ")
	if len(os.Args) < 3 {
		log.Fatal("usage: pack DIRECTORY BINARY...")
	}
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

func run(dir string, binaries []string) error {
	var release []file
	for i, path := range binaries {
		b, err := readBinary(path)
		if err != nil {
			return err
		}
		formats := []func(*binary) (file, error){packArchive, packSBOM, packServerWheel, packServerNPM, packServerMaven}
		if b.os == "linux" {
			formats = append(formats, packDeb, packRPM, packImage)
		}
		if i == 0 { // the same for all targets
			formats = append(formats, packChart, packClientWheel, packClientNPM, packClientMaven)
		}
		for _, pack := range formats {
			f, err := pack(b)
			if errors.Is(err, language.ErrNoTool) {
				log.Print("left out: ", err)
				continue
			}
			if err != nil {
				return fmt.Errorf("%s/%s: %w", b.os, b.arch, err)
			}
			release = append(release, f)
		}
	}
	return archive.Write(dir, append(release, checksums(release)))
}

// checksums returns the list that sha256sum --check reads.
func checksums(files []file) file {
	byName := func(a, b file) int { return strings.Compare(a.Name, b.Name) }
	var list []byte
	for _, f := range slices.SortedFunc(slices.Values(files), byName) {
		list = fmt.Appendf(list, "%x  %s\n", sha256.Sum256(f.Data), f.Name)
	}
	return file{Name: "SHA256SUMS", Data: list}
}
