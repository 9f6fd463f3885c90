package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/shell"
)

// tlsFlags adds the flags that every command has for TLS. What the environment
// says is no default of theirs, so that help does not print it.
func (c *console) tlsFlags(f *pflag.FlagSet) {
	for _, flag := range []struct {
		value            *string
		name, env, usage string
	}{
		{&c.tls.Authorities, "tls-ca", "FIRN_TLS_CA", "CA certificate file (ca.crt) for verifying the nodes; enables TLS"},
		{&c.tls.Cert, "tls-cert", "FIRN_TLS_CERT", "client certificate file"},
		{&c.tls.Key, "tls-key", "FIRN_TLS_KEY", "private key file for the client certificate"},
		{&c.tls.ServerName, "tls-server-name", "FIRN_TLS_SERVER_NAME", "host name to expect in the nodes' certificates, if it differs from the host in --addr"},
	} {
		f.StringVar(flag.value, flag.name, c.env(flag.env), flag.usage+" (environment: "+flag.env+")")
		f.Lookup(flag.name).DefValue = ""
	}
}

// plain makes connections without TLS and without an expected cluster id, whatever the
// environment says: to a cluster that the command has started itself.
func (c *console) plain() {
	env := c.env
	c.env = func(name string) string {
		if strings.HasPrefix(name, "FIRN_TLS_") || name == clusterIDVariable {
			return ""
		}
		return env(name)
	}
	c.tls, c.clusterID = client.Certificates{}, clusterIDFlag{}
}

// tlsConfig is what connections to nodes speak, nil: plain.
func (c *console) tlsConfig() (*tls.Config, error) {
	if c.tls == (client.Certificates{}) {
		return nil, nil
	}
	if c.tls.Authorities == "" {
		return nil, usage("--tls-cert, --tls-key and --tls-server-name require --tls-ca, the CA certificate for verifying the nodes")
	}
	c.warnIfPublic(c.tls.Key)
	return c.tls.Config()
}

// tokenFlags are the flags that say who calls.
type tokenFlags struct {
	token, file string
}

func (o *tokenFlags) add(root *cobra.Command) {
	f := root.PersistentFlags()
	f.StringVar(&o.token, "token", "", "authentication token, if the nodes require one; other users of this machine can see command lines, so prefer --token-file or the environment (environment: FIRN_TOKEN)")
	f.StringVar(&o.file, "token-file", "", "file that contains only the token; it is read again when the token expires (environment: FIRN_TOKEN_FILE)")
	_ = root.MarkPersistentFlagFilename("token-file") // it fails only for an unknown flag
}

// callerToken is the token that the flags, or else the environment, give; "" for
// none.
func (c *console) callerToken() (string, error) {
	if c.tokens.token != "" && c.tokens.file != "" {
		return "", usage("--token cannot be combined with --token-file")
	}
	if what, path := c.tokenFile(); path != "" {
		c.warnIfPublic(path)
		return readToken(what, path)
	}
	return cmp.Or(c.tokens.token, c.env("FIRN_TOKEN")), nil
}

// tokenFile returns the file that the token comes from, if it does, and what has named it.
func (c *console) tokenFile() (what, path string) {
	if c.tokens.file == "" && c.tokens.token == "" && c.env("FIRN_TOKEN") == "" {
		if c.contexts.inUse != "" {
			return "the token file", c.env("FIRN_TOKEN_FILE")
		}
		return "FIRN_TOKEN_FILE", c.env("FIRN_TOKEN_FILE")
	}
	return "--token-file", c.tokens.file
}

// rereadToken returns a source that reads the token's file again, for another program may renew it. It is nil without
// a file, and for a pipe, which can be read only once.
func (c *console) rereadToken() func(context.Context) (string, error) {
	what, path := c.tokenFile()
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || strings.HasPrefix(path, "/dev/") {
		return nil
	}
	return func(context.Context) (string, error) { return readToken(what, path) }
}

// readToken reads a token from a file; what names the flag.
func readToken(what, path string) (string, error) {
	text, err := textfile.Read(path)
	if err != nil && looksLikeToken(path) {
		return "", usage("the value of %s looks like a token, not a path; save the token in a file, and use that file's path", what)
	}
	if err != nil {
		return "", usage("%s: %v", what, err)
	}
	token := strings.TrimSpace(string(text))
	if token == "" || strings.ContainsAny(token, " \t\r\n") {
		return "", usage("%s: %s must contain only the token, as a single word", what, path)
	}
	return token, nil
}

// looksLikeToken keeps a token that was given for a path out of messages.
func looksLikeToken(path string) bool {
	isOwn := strings.HasPrefix(path, "firn_") && !strings.Contains(path, ".")
	isJWT := strings.HasPrefix(path, "eyJ") && strings.Count(path, ".") == 2
	return len(path) > 32 && !strings.Contains(path, "/") && (isOwn || isJWT)
}

// isPublic reports whether everybody on the machine may read a file. Sharing one with a
// group is a decision, and usual for mounted secrets.
func isPublic(info os.FileInfo, err error) bool {
	return err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o004 != 0 && runtime.GOOS != "windows"
}

// warnIfPublic warns about a file with a secret that everybody may read.
func (c *console) warnIfPublic(path string) {
	if !isPublic(os.Stat(path)) {
		return
	}
	c.warn(fmt.Sprintf("everybody on this machine can read the secret in %s; run: chmod 600 %s", path, shell.Quote(path)))
}

// protectOutput is called before a token is printed. The shell creates the file of a
// redirection with its own umask.
func (c *console) protectOutput() {
	if f, ok := c.out.(*os.File); ok && isPublic(f.Stat()) && f.Chmod(0o600) != nil {
		fmt.Fprintln(c.err, "firn: warning: everybody on this machine can read the file that the token is written to; run chmod 600 on it")
	}
}
