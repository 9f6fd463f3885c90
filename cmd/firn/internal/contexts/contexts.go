// Package contexts stores named settings for connecting to clusters. Each context is a YAML file whose
// keys are the names of flags.
package contexts

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/settings"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/spelling"
)

// Setting is a global flag that a context can set.
type Setting struct {
	Flag, Variable string
	IsPath         bool
}

// Settings lists them all.
var Settings = []Setting{
	{"addr", "FIRN_ADDR", false},
	{"cluster-id", "FIRN_CLUSTER_ID", false},
	{"tls-ca", "FIRN_TLS_CA", true},
	{"tls-cert", "FIRN_TLS_CERT", true},
	{"tls-key", "FIRN_TLS_KEY", true},
	{"tls-server-name", "FIRN_TLS_SERVER_NAME", false},
	{"token-file", "FIRN_TOKEN_FILE", true},
}

// TokenAdvice says what to do instead of storing a token in a context.
const TokenAdvice = "save the token in a file of its own, and set token-file"

// Context says how to reach one cluster.
type Context struct {
	Name    string
	Values  map[string]string // by flag
	Confirm bool              // destructive commands must ask
}

// Addresses splits the value of --addr.
func Addresses(addr string) []string {
	return strings.FieldsFunc(strings.ToLower(addr), func(r rune) bool { return r == ',' || r == ' ' })
}

// Has reports whether the context lists an address.
func (c *Context) Has(address string) bool {
	return slices.ContainsFunc(Addresses(c.Values["addr"]), func(own string) bool { return canonical(own) == canonical(address) })
}

// canonical gives the usual names of this machine one spelling.
func canonical(address string) string {
	host, port, err := net.SplitHostPort(address)
	if err == nil && slices.Contains([]string{"", "0.0.0.0", "127.0.0.1", "::1"}, host) {
		return "localhost:" + port
	}
	return address
}

// isFor reports whether the context is for a cluster, by its id or by one of its addresses.
func (c *Context) isFor(addr string, cluster firn.ID) bool {
	if id, err := firn.ParseID(c.Values["cluster-id"]); err == nil && id == cluster {
		return true
	}
	return slices.ContainsFunc(Addresses(addr), c.Has)
}

func (c *Context) check() error {
	addresses := Addresses(c.Values["addr"])
	if len(addresses) == 0 {
		return errors.New("addr is required; set it to the nodes' addresses, such as db1:7400,db2:7400")
	}
	for _, address := range addresses {
		if _, _, err := net.SplitHostPort(address); err != nil || strings.Contains(address, "/") {
			return fmt.Errorf("addr %.100q is not a valid address; use host:port, such as db1:7400", address)
		}
	}
	if id := c.Values["cluster-id"]; id != "" {
		if _, err := firn.ParseID(id); err != nil {
			return fmt.Errorf("cluster-id %.64q is not valid; use the UUID that firn status shows", id)
		}
	}
	return nil
}

// Dir is the directory with the user's settings. It is "" if the user has no home.
type Dir string

// UserDir finds the directory, which need not exist.
func UserDir(env func(string) string) Dir {
	switch {
	case env("FIRN_CONFIG_DIR") != "":
		return Dir(env("FIRN_CONFIG_DIR"))
	case env("XDG_CONFIG_HOME") != "":
		return Dir(filepath.Join(env("XDG_CONFIG_HOME"), "firn"))
	case runtime.GOOS == "windows" && env("AppData") != "":
		return Dir(filepath.Join(env("AppData"), "firn"))
	case env("HOME") != "":
		return Dir(filepath.Join(env("HOME"), ".config", "firn"))
	}
	return ""
}

const extension = ".yaml"

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

// Path returns the file of a context.
func (d Dir) Path(name string) string { return filepath.Join(d.contexts(), name+extension) }

func (d Dir) contexts() string { return filepath.Join(string(d), "contexts") }

func (d Dir) currentFile() string { return filepath.Join(string(d), "current-context") }

// exists is also false in a home that the process may not enter, as under sudo or systemd.
func (d Dir) exists() bool {
	info, err := os.Stat(string(d))
	return err == nil && info.IsDir()
}

// Names lists the contexts.
func (d Dir) Names() (names []string, _ error) {
	if !d.exists() {
		return nil, nil
	}
	entries, err := os.ReadDir(d.contexts())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if name, ok := strings.CutSuffix(e.Name(), extension); ok && validName.MatchString(name) {
			names = append(names, name)
		}
	}
	return names, err
}

// require fails with ErrInvalid, because a script would take ErrNotFound for the command's own result.
func (d Dir) require(name string) error {
	names, err := d.Names()
	if err != nil || slices.Contains(names, name) {
		return err
	}
	misnamed := filepath.Join(d.contexts(), name+".yml")
	if _, err := os.Stat(misnamed); err == nil {
		return firn.Errorf(firn.ErrInvalid, "there is no context %.64q; rename %s so that it ends in %s", name, misnamed, extension)
	}
	if near := spelling.Nearest(name, names); near != "" {
		return firn.Errorf(firn.ErrInvalid, "there is no context %.64q; did you mean %q?", name, near)
	}
	return firn.Errorf(firn.ErrInvalid, "there is no context %.64q; see firn context list, and choose one with firn context use", name)
}

// Load reads a context.
func (d Dir) Load(name string) (*Context, error) {
	if err := d.require(name); err != nil {
		return nil, err
	}
	c := &Context{Name: name, Values: map[string]string{}}
	keys := pflag.NewFlagSet(name, pflag.ContinueOnError)
	keys.BoolVar(&c.Confirm, "confirm", false, "")
	for _, s := range Settings {
		keys.String(s.Flag, "", "")
		if s.IsPath {
			_ = cobra.MarkFlagFilename(keys, s.Flag) // it fails only for an unknown flag
		}
	}
	settings.MarkCommaSeparated(keys, "addr")
	err := settings.New(keys, "FIRN_").ReadFile(d.Path(name), settings.FileRules{Refused: map[string]string{"token": TokenAdvice}})
	if err != nil {
		return nil, err
	}
	for _, s := range Settings {
		c.Values[s.Flag] = keys.Lookup(s.Flag).Value.String()
	}
	if err := c.check(); err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%s: %v", d.Path(name), err)
	}
	return c, nil
}

// Current returns the name that [Dir.Use] has saved, or "".
func (d Dir) Current() (string, error) {
	if !d.exists() {
		return "", nil
	}
	text, err := textfile.Read(d.currentFile())
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return strings.TrimSpace(string(text)), err
}

// Protecting returns the name of a context that demands confirmation for a cluster, or "".
func (d Dir) Protecting(addr string, cluster firn.ID) (string, error) {
	names, err := d.Names()
	for _, name := range names {
		c, err := d.Load(name)
		if err != nil {
			return "", err
		}
		if c.Confirm && c.isFor(addr, cluster) {
			return name, nil
		}
	}
	return "", err
}
