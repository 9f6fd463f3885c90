//go:build integration

package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAKeyIsRetiredWithAnArchive(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	oldFile, oldKey := newKeyFile(t)
	newFile, newKey := newKeyFile(t)
	both := file(t, newKey+"\n"+oldKey+"\n")
	o, node, objects := startArchiving(t, dir, file(t, oldKey+"\n"+newKey+"\n"))
	want := func(status int, part, keyFile string, words ...string) {
		t.Helper()
		if keyFile != "" {
			words = append(words, "--bucket-key", keyFile)
		}
		o.want(status, part, append(words, "file://"+dir)...)
	}
	want(0, "", oldFile, "backup", "create")
	oldObject := contentOf(t, objects[0])
	want(exitDamaged, "keep all keys", newFile, "bucket", "rekey", "--dry-run")
	want(0, `"rewritten":0,`, both, "bucket", "rekey", "--dry-run")
	o.run("", "bucket", "rekey", "file://"+dir, "--bucket-key", both, "--yes") // the node may write meanwhile
	o.want(0, `"ok":true`, "verify", "--archive")                              // with the headers that it has cached
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	want(0, `"left":0,`, both, "bucket", "rekey", "--yes")
	want(0, `"archive":"opened"`, newFile, "bucket", "verify")

	newObject := contentOf(t, objects[0])
	for fault, content := range map[string][]byte{"another key": oldObject, "is corrupt": newObject[:len(newObject)-1]} {
		setContent(t, objects[0], content)
		want(exitDamaged, fault, newFile, "bucket", "verify")
		want(exitDamaged, fault, newFile, "backup", "verify")
		want(exitDamaged, fault, newFile, "restore", "--to", filepath.Join(t.TempDir(), "n1"))
	}
	setContent(t, objects[0], newObject)

	want(0, `"left":0,`, newFile, "bucket", "rekey", "--decrypt", "--yes")
	plain := contentOf(t, objects[0])
	setContent(t, objects[0], plain[:100])
	want(exitDamaged, "is corrupt", "", "bucket", "verify")
	setContent(t, objects[0], make([]byte, len(plain)))
	want(exitDamaged, filepath.Base(objects[0]), "", "bucket", "verify", "--archive")
	setContent(t, objects[0], plain)
	want(exitDamaged, "--encrypt", oldFile, "bucket", "rekey", "--yes")
	want(0, `"left":0,`, oldFile, "bucket", "rekey", "--encrypt", "--yes")
	want(0, `"archive":"read"`, oldFile, "bucket", "verify", "--archive")

	const other = "01890a5d-ac96-774b-bcce-b302099a8057"
	setContent(t, filepath.Join(dir, "histories", other+"."+other), []byte(`{"format":1}`))
	want(0, "is not encrypted", oldFile, "bucket", "status")
	want(0, "is encrypted", "", "bucket", "status")
	want(exitDamaged, "is left out", oldFile, "backup", "verify")
}

func contentOf(t *testing.T, path string) []byte {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func setContent(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
}
