//go:build integration

package image

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/enginetest/vector"
)

// testImage is the image of two files, which make no store.
func testImage(t testing.TB) (Info, []byte) {
	fs := vfs.NewMem()
	if err := fs.MkdirAll("c", 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"000004.sst": "a table", "MANIFEST-000001": ""} {
		f, err := fs.Create("c/"+name, vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		f.Write([]byte(text))
		f.Close()
	}
	info := Info{Index: 300, Term: 2, Head: 103, Chain: 1, Cluster: [16]byte{1}, History: [16]byte{2}, Extra: []byte("x")}
	var image bytes.Buffer
	if err := Write(fs, "c", info, Options{Unchecked: true}, &image); err != nil {
		t.Fatal(err)
	}
	return info, image.Bytes()
}

func TestImageVectors(t *testing.T) {
	info, image := testImage(t)
	save := func(f *File) error { return f.Save(vfs.NewMem(), f.Name) }
	got, err := Read(bytes.NewReader(image), save)
	if err != nil || !reflect.DeepEqual(got, info) {
		t.Fatalf("received %+v (%v), sent %+v", got, err, info)
	}
	made := []vector.Vector{{Name: "two-files", Bytes: image, Fields: []vector.Field{
		vector.Expect("ok"), vector.F("index", info.Index), vector.F("term", info.Term), vector.F("head", info.Head), vector.F("chain", info.Chain),
		{Key: "cluster", Value: fmt.Sprintf("%x", info.Cluster)}, {Key: "history", Value: fmt.Sprintf("%x", info.History)}, vector.F("extra", info.Extra),
		vector.F("file", "000004.sst"), vector.F("holds", "a table"), vector.F("file", "MANIFEST-000001"), vector.F("holds", ""),
	}}}
	change := func(name string, at int, to byte) {
		bad := bytes.Clone(image)
		bad[at] = to
		made = append(made, vector.Vector{Name: name, Bytes: bad})
	}
	change("bad-magic", 0, 'X')
	change("bad-version", len(imageMagic), 2)
	change("bad-head", len(imageMagic)+4, 0xee)
	change("bad-name", bytes.Index(image, []byte("000004.sst")), '/')
	change("bad-file", bytes.Index(image, []byte("a table")), 'b')
	change("bad-trailer", len(image)-1, image[len(image)-1]^1)
	made = append(made, vector.Vector{Name: "bad-cut-short", Bytes: image[:len(image)-1]})
	for i := range made {
		if v := &made[i]; v.Fields == nil {
			_, err := Read(bytes.NewReader(v.Bytes), save)
			if err == nil {
				t.Errorf("%s was taken", v.Name)
			}
			v.Fields = []vector.Field{vector.Expect(err.(*firn.Error).Kind.String())}
		}
	}
	vector.Check(t, "../../testdata/image", made)
}

func FuzzReceiveImage(f *testing.F) {
	_, image := testImage(f)
	f.Add(image)
	f.Add(image[:40])
	f.Fuzz(func(t *testing.T, b []byte) {
		fs := vfs.NewMem()
		if _, err := Receive(fs, "e", bytes.NewReader(b)); err == nil {
			t.Error("bytes that hold no store were taken for an image")
		}
		if left, _ := fs.List("e"); len(left) > 0 {
			t.Errorf("a refused image left %q behind", left)
		}
	})
}

func TestErrorKindsOfImages(t *testing.T) {
	if _, err := Receive(vfs.NewMem(), "e", bytes.NewReader([]byte("#!/bin/sh and more"))); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("bytes that are no image at all: %v", err)
	}
}
