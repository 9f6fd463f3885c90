package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

// imageArchive returns an OCI image layout with one layer, as a tar file. It also has
// Docker's manifest.json, which docker load needs unless it stores images in containerd.
func imageArchive(b *binary, root []byte, config v1.Config) ([]byte, error) {
	l := layout{files: []file{{Name: "blobs/", Mode: 0o755}, {Name: "blobs/sha256/", Mode: 0o755}}}
	layer := l.addBlob(types.OCILayer, archive.Gzip(root))
	configFile := l.addBlob(types.OCIConfigJSON, l.encode(v1.ConfigFile{
		OS: b.os, Architecture: b.arch, Created: v1.Time{Time: b.committed}, Config: config,
		RootFS: v1.RootFS{Type: "layers", DiffIDs: []v1.Hash{digest(root)}},
	}))
	manifest := l.addBlob(types.OCIManifestSchema1, l.encode(v1.Manifest{
		SchemaVersion: 2, MediaType: types.OCIManifestSchema1, Config: configFile, Layers: []v1.Descriptor{layer},
	}))
	name := "firn:" + b.version
	manifest.Platform = &v1.Platform{OS: b.os, Architecture: b.arch}
	manifest.Annotations = map[string]string{
		"org.opencontainers.image.ref.name": b.version,
		"io.containerd.image.name":          "docker.io/library/" + name, // what engines expand the short name to
	}
	l.addJSON("oci-layout", map[string]string{"imageLayoutVersion": "1.0.0"})
	l.addJSON("index.json", v1.IndexManifest{SchemaVersion: 2, MediaType: types.OCIImageIndex, Manifests: []v1.Descriptor{manifest}})
	l.addJSON("manifest.json", []map[string]any{
		{"RepoTags": []string{name}, "Config": blobPath(configFile), "Layers": []string{blobPath(layer)}},
	})
	if l.err != nil {
		return nil, l.err
	}
	return archive.Tar(l.files, b.committed)
}

// layout collects the files of an image, and the errors of encoding them.
type layout struct {
	files []file
	err   error
}

func (l *layout) addBlob(mediaType types.MediaType, data []byte) v1.Descriptor {
	d := v1.Descriptor{MediaType: mediaType, Size: int64(len(data)), Digest: digest(data)}
	l.files = append(l.files, file{Name: blobPath(d), Data: data})
	return d
}

func (l *layout) addJSON(name string, value any) {
	l.files = append(l.files, file{Name: name, Data: l.encode(value)})
}

func (l *layout) encode(value any) []byte {
	data, err := json.Marshal(value)
	l.err = errors.Join(l.err, err)
	return data
}

func digest(data []byte) v1.Hash {
	return v1.Hash{Algorithm: "sha256", Hex: fmt.Sprintf("%x", sha256.Sum256(data))}
}

func blobPath(d v1.Descriptor) string { return "blobs/sha256/" + d.Digest.Hex }
