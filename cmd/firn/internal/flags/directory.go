package flags

import (
	"errors"
	"fmt"
	"regexp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
)

var urlScheme = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]*://`)

// checkDirectory refuses names that are valid paths, but are not meant as paths. A backup
// to s3://bucket would otherwise succeed, into a local folder "s3:".
func checkDirectory(path string) error {
	if path == "-" {
		return errors.New("a directory is required, not standard input or output; use its path (./- for a directory named -)")
	}
	if scheme := urlScheme.FindString(path); scheme != "" {
		return fmt.Errorf("a local directory is required, but %s starts a URL; use a local path", scheme)
	}
	return nil
}

// directory is the value of a flag that names a directory.
type directory struct{ path *string }

// AddDirectory adds a flag that names a directory.
func AddDirectory(f *pflag.FlagSet, path *string, name, value, usage string) {
	*path = value
	f.Var(directory{path}, name, usage)
}

func (d directory) Type() string   { return "string" }
func (d directory) String() string { return *d.path }

func (d directory) Set(path string) error {
	*d.path = path
	return checkDirectory(path)
}

// DirectoryArg checks the words of a command that takes one, DIR.
func DirectoryArg(cmd *cobra.Command, words []string) error {
	if err := cmdline.Args("DIR")(cmd, words); err != nil {
		return err
	}
	if err := checkDirectory(words[0]); err != nil {
		return firn.Errorf(firn.ErrInvalid, "DIR is %q: %v", words[0], err)
	}
	return nil
}
