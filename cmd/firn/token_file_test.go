//go:build integration

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTokenFileIsReadAgain(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "token")
	c := &console{env: func(name string) string { return map[string]string{"FIRN_TOKEN_FILE": path}[name] }}
	for _, token := range []string{"first", "second"} {
		if err := os.WriteFile(path, []byte(token+"\r\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := c.rereadToken()(t.Context()); got != token || err != nil {
			t.Errorf("got %q (%v), want %s", got, err, token)
		}
	}
	if c.tokens.token = "given"; c.rereadToken() != nil {
		t.Error("the file wins over --token")
	}
}

func TestTokenGivenAsAPath(t *testing.T) {
	t.Parallel()
	token := "eyJhbGciOiJSUzI1NiJ9." + strings.Repeat("e30", 200) + ".c2lnbmF0dXJl"
	if _, err := readToken("--token-file", token); err == nil || strings.Contains(err.Error(), "e30") {
		t.Errorf("got %v", err)
	}
}
