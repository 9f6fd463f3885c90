// Command pack turns built binaries into the files of a release. deploy/release
// runs it in the root of the repository:
//
//	pack [-without CLIENT]... [DIRECTORY BINARY...]
//
// Without a directory, it only checks that the tools for the clients are installed.
//
// The version and every date come from the sources and from what Go recorded in the
// binaries, never from this machine, so that the files are reproducible.
package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"log"
	"slices"
	"strings"

	"github.com/firndb/firn/deploy/pack/internal/archive"
	"github.com/firndb/firn/deploy/pack/internal/language"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("pack: ")
	var without []string
	flag.Func("without", "leave out this client", func(name string) error { without = append(without, name); return nil })
	flag.Parse()
	clients, err := language.ChooseClients(without...)
	if err == nil && flag.NArg() > 0 {
		err = run(flag.Arg(0), flag.Args()[1:], clients)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func run(dir string, binaries []string, clients []language.Client) error {
	var release []file
	for i, path := range binaries {
		b, err := readBinary(path)
		if err != nil {
			return err
		}
		formats := append(b.server().Formats(), b.formats(packArchive, packSBOM)...)
		if b.os == "linux" {
			formats = append(formats, b.formats(packDeb, packRPM, packImage)...)
		}
		if i == 0 { // the same for all targets
			formats = slices.Concat(formats, b.formats(packChart), b.server().SharedFormats(clients))
		}
		for _, pack := range formats {
			f, err := pack()
			if err != nil {
				return fmt.Errorf("%s/%s: %w", b.os, b.arch, err)
			}
			release = append(release, f)
		}
	}
	return archive.Write(dir, append(release, checksums(release)))
}

func (b *binary) formats(packers ...func(*binary) (file, error)) (formats []language.Format) {
	for _, pack := range packers {
		formats = append(formats, func() (file, error) { return pack(b) })
	}
	return formats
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
