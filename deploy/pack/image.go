package main

import (
	"encoding/pem"
	"fmt"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"golang.org/x/crypto/x509roots/fallback/bundle"

	"github.com/firndb/firn/deploy/pack/internal/archive"
)

const imageUser = 65532

// packImage makes the container image. deploy/Containerfile describes the same one.
func packImage(b *binary) (file, error) {
	root, err := archive.Tar(append([]file{
		b.program,
		{Name: "data/", Mode: 0o700, Owner: imageUser},
		{Name: "etc/", Mode: 0o755},
		{Name: "etc/ssl/", Mode: 0o755},
		{Name: "etc/ssl/certs/", Mode: 0o755},
		{Name: "etc/ssl/certs/ca-certificates.crt", Data: publicAuthorities()},
		{Name: "tmp/", Mode: 0o1777},
	}, b.licenses...), b.committed)
	if err != nil {
		return file{}, err
	}
	data, err := imageArchive(b, root, v1.Config{
		User:       fmt.Sprintf("%d:%[1]d", imageUser),
		Env:        []string{"PATH=/", "MALLOC_ARENA_MAX=2"}, // see firn.service
		Entrypoint: []string{"/firn"},
		Cmd: []string{
			"serve", "--id=n1", "--dir=/data/n1",
			"--listen=:7400", "--advertise=127.0.0.1:7400",
			"--http=:7420", "--advertise-http=127.0.0.1:7420",
			"--peer=127.0.0.1:7410", "--bootstrap=n1=127.0.0.1:7410",
		},
		ExposedPorts: map[string]struct{}{"7400/tcp": {}, "7410/tcp": {}, "7420/tcp": {}},
		Volumes:      map[string]struct{}{"/data": {}},
		Healthcheck: &v1.HealthConfig{
			Test:     []string{"CMD", "/firn", "health", "self"},
			Interval: 10 * time.Second, StartPeriod: time.Minute,
		},
		Labels: map[string]string{
			"org.opencontainers.image.title":    "Firn",
			"org.opencontainers.image.version":  b.version,
			"org.opencontainers.image.revision": b.commit,
			"org.opencontainers.image.licenses": "Apache-2.0",
		},
	})
	return file{Name: b.fileName("oci.tar"), Data: data}, err
}

// publicAuthorities returns Mozilla's root certificates, at the version that go.mod
// pins. A PEM file cannot express constraints, so roots that have some are left out.
func publicAuthorities() (text []byte) {
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return text
}
