package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/url"
	"strings"
	"time"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

// packSBOM makes the software bill of materials of a binary, in CycloneDX.
func packSBOM(b *binary) (file, error) {
	firn := component(dependency{name: b.module, version: "v" + b.version, ecosystem: "golang", licenses: []string{"Apache-2.0"}})
	firn.Type = cdx.ComponentTypeApplication
	firn.Hashes = &[]cdx.Hash{{Algorithm: cdx.HashAlgoSHA256, Value: fmt.Sprintf("%x", sha256.Sum256(b.program.Data))}}
	var components []cdx.Component
	var refs []string
	for _, d := range b.dependencies {
		c := component(d)
		components, refs = append(components, c), append(refs, c.BOMRef)
	}
	bom := cdx.NewBOM()
	bom.Metadata = &cdx.Metadata{Timestamp: b.committed.Format(time.RFC3339), Component: &firn}
	bom.Components = &components
	bom.Dependencies = &[]cdx.Dependency{{Ref: firn.BOMRef, Dependencies: &refs}}

	var out bytes.Buffer
	err := cdx.NewBOMEncoder(&out, cdx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cdx.SpecVersion1_6)
	return file{Name: b.fileName("cdx.json"), Data: out.Bytes()}, err
}

func component(d dependency) cdx.Component {
	name := strings.ReplaceAll(d.name, "@", "%40") // of an npm scope
	purl := fmt.Sprintf("pkg:%s/%s@%s", d.ecosystem, name, url.QueryEscape(d.version))
	var licenses cdx.Licenses
	for _, id := range d.licenses {
		licenses = append(licenses, cdx.LicenseChoice{License: &cdx.License{ID: id}})
	}
	return cdx.Component{
		Type: cdx.ComponentTypeLibrary, Name: d.name, Version: d.version,
		BOMRef: purl, PackageURL: purl, Licenses: &licenses,
	}
}
