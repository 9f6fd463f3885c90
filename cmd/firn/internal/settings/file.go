package settings

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/textfile"
)

// FileRules say what is special about some keys of a file.
type FileRules struct {
	Refused      map[string]string // keys, each with what to do instead
	Alternatives []string          // if a stronger source sets one of them, the file sets none
}

// ReadFile sets the flags that are still unset from a YAML mapping with their names. A relative
// path in it is relative to the file, so that the data directory does not depend on where the
// command is started.
func (s *Settings) ReadFile(path string, rules FileRules) error {
	entries, r, err := readEntries(path)
	if err != nil {
		return err
	}
	chosen := slices.ContainsFunc(rules.Alternatives, func(name string) bool { return s.flags.Lookup(name).Value.String() != "" })
	for _, e := range entries {
		f := s.flags.Lookup(e.Key)
		switch {
		case rules.Refused[e.Key] != "":
			r.Fault(e.At, "%q cannot be set in this file; %s", e.Key, rules.Refused[e.Key])
		case f == nil:
			r.Fault(e.At, "there is no setting %q; %s", strictyaml.Clip(e.Key), s.hint(e.Key))
		case f.Changed, chosen && slices.Contains(rules.Alternatives, e.Key):
		default:
			s.sources[e.Key] = File
			s.set(r, f, e, filepath.Dir(path))
		}
	}
	if err := r.Err(); err != nil {
		return inFile(path, err)
	}
	return nil
}

// Value returns the text of one key in a file, or "".
func Value(path, key string) (string, error) {
	entries, _, err := readEntries(path)
	for _, e := range entries {
		if e.Key == key {
			return e.Value.Value, nil
		}
	}
	return "", err
}

func readEntries(path string) ([]strictyaml.Entry, *strictyaml.Reader, error) {
	text, err := textfile.ReadAtMost(path, strictyaml.DocumentBytesMax)
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = failed.Err
	}
	if err != nil {
		return nil, nil, inFile(path, err)
	}
	root, err := strictyaml.Settings(text)
	if err != nil {
		return nil, nil, inFile(path, err)
	}
	r := new(strictyaml.Reader)
	if root.Kind == yaml.ScalarNode && strings.Contains(root.Value, "=") { // Entries would quote it, secrets too
		r.Fault(root, `this is NAME=VALUE; write YAML with the names of flags, as in "cache: 1GiB"`)
		return nil, r, nil
	}
	return r.Entries(root, "the file"), r, nil
}

func inFile(path string, err error) error {
	return firn.Errorf(firn.ErrInvalid, "%s: %s", path, strings.ReplaceAll(err.Error(), "\n", "\n"+path+": "))
}

func (s *Settings) hint(key string) string {
	name, _ := strings.CutPrefix(flagName(key), flagName(s.prefix))
	if nearest := cmdline.NearestFlag(s.flags, name); nearest != "" {
		return `did you mean "` + nearest + `"?`
	}
	return "the keys are the names of the flags in --help"
}

// set gives a flag the value of an entry, or notes why it cannot.
func (s *Settings) set(r *strictyaml.Reader, f *pflag.Flag, e strictyaml.Entry, dir string) {
	values := []*strictyaml.Node{e.Value}
	if (flags.IsList(f) || isCommaSeparated(f)) && e.Value.Kind == yaml.SequenceNode {
		values = r.Items(e.Value, e.Key)
	}
	earlier := "" // the items of a comma-separated value so far
	for _, n := range values {
		switch {
		case !r.Plain(n):
		case n.Kind != yaml.ScalarNode:
			r.Fault(n, "%s takes %s, not %s", e.Key, wanted(f), strictyaml.Words(n))
		case n.Tag == "!!null" || n.Value == "": // as from a template whose variable was not set
			r.Fault(n, "%s has no value; set one, or remove the line", e.Key)
		case strings.Contains(n.Value, "${"):
			r.Fault(n, "%s has ${…}, but variables are not expanded here; set %s instead", e.Key, s.Variable(e.Key))
		default:
			if err := setText(f, earlier+n.Value, dir); err != nil {
				r.Fault(n, "%s: %v", e.Key, err)
			}
			if isCommaSeparated(f) {
				earlier += n.Value + ","
			}
		}
	}
}

// booleans are the words of YAML 1.1, which many tools still write.
var booleans = map[string]string{"yes": "true", "on": "true", "no": "false", "off": "false"}

func setText(f *pflag.Flag, text, dir string) error {
	if word := booleans[strings.ToLower(text)]; word != "" && f.Value.Type() == "bool" {
		text = word
	}
	err := f.Value.Set(text)
	if _, hasExample := examples[f.Value.Type()]; err != nil && hasExample {
		return firn.Errorf(firn.ErrInvalid, "%q is not %s", strictyaml.Clip(text), wanted(f))
	}
	f.Changed = true
	if err != nil || !isPath(f) || filepath.IsAbs(text) {
		return err
	}
	if strings.HasPrefix(text, "~") {
		return firn.Errorf(firn.ErrInvalid, "%q begins with ~, which only a shell expands; write the whole path", strictyaml.Clip(text))
	}
	return f.Value.Set(filepath.Join(dir, text))
}

// examples replace the errors of the types that the flag library parses.
var examples = map[string]string{"bool": "true or false", "int": "a whole number", "duration": "a duration with a unit, such as 500ms, 10s or 7d"}

func wanted(f *pflag.Flag) string {
	switch example := examples[f.Value.Type()]; {
	case example != "":
		return example
	case flags.IsList(f) || isCommaSeparated(f):
		return "a list of strings"
	}
	return "one value"
}

const commaSeparated = "firn-comma-separated"

// MarkCommaSeparated lets a file give a string flag as a list, whose items are joined with commas.
func MarkCommaSeparated(f *pflag.FlagSet, name string) {
	_ = f.SetAnnotation(name, commaSeparated, nil) // it fails only for an unknown flag
}

func isCommaSeparated(f *pflag.Flag) bool {
	_, is := f.Annotations[commaSeparated]
	return is
}

func isPath(f *pflag.Flag) bool {
	_, isFile := f.Annotations[cobra.BashCompFilenameExt]
	_, isDirectory := f.Annotations[cobra.BashCompSubdirsInDir]
	return isFile || isDirectory
}
