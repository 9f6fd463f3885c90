package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// definitionBytesMax is more than any definition may have, so that one which is
// too large is refused by those who know the limit.
const definitionBytesMax = 2 << 20

// readDefinition reads a file, or standard input for "-"; then stdin is what came.
func (c *console) readDefinition(path string) (text, stdin []byte, err error) {
	in := c.in
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return nil, nil, usage("%v", err)
		}
		defer f.Close()
		in = f
	}
	text, err = io.ReadAll(io.LimitReader(textfile.NewReader(in), definitionBytesMax))
	if err != nil {
		return nil, nil, usage("%s cannot be read: %v", path, err)
	}
	if len(text) == 0 {
		return nil, nil, usage("%s is empty; for the format, see firn docs guides/folds, firn docs guides/upcasters or firn docs guides/views", textfile.ShownPath(path))
	}
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, nil, usage("%s contains NUL bytes, so it may be UTF-16 or UTF-32; save it as UTF-8", textfile.ShownPath(path))
	}
	if path == "-" {
		stdin = text
	}
	return text, stdin, nil
}

// newListCommand lists what is defined in some classes.
func newListCommand(c *console, short string, classes ...firn.DefinitionClass) *cobra.Command {
	var at string
	cmd := &cobra.Command{
		Use: "list", Short: short, Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			bound, err := c.parsePoint("--at", at, false)
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error {
				for _, class := range classes {
					all, err := s.db.Definitions(s.ctx, class, bound)
					if err != nil {
						return err
					}
					if s.print.Format != "json" {
						class = classes[0] // all rows of a table have the same columns
					}
					protecting := deploy.ProtectingFolds(all)
					for i := range all {
						fields := withNumbers(definitionFields(&all[i]), class, &all[i])
						if err := s.print.As(output.Definitions).Row(s.withDetails(fields, &all[i], protecting)...); err != nil {
							return err
						}
					}
				}
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&at, "at", "", "list the definitions as of this point in time")
	return cmd
}

func definitionFields(d *firn.Definition) []output.Field {
	return []output.Field{
		output.Text("class", d.Class.String()), output.Text("name", d.Name), output.Text("category", categoryOf(d)), output.Number("version", d.Version),
		output.Number("position", d.Position), output.Time("time", d.Time), output.Text("actor", d.Actor),
	}
}

// withDetails completes the fields of a definition. Only a command that shows one prints its source.
func (s *session) withDetails(fields []output.Field, d *firn.Definition, beside []*snapshot.Declared) []output.Field {
	return s.print.WithOthers(s.withProtections(fields, d, beside), d, "source", "numbers", "applied")
}

// categoryOf is what a definition says it is for; "": every stream, or a text
// that this program cannot read.
func categoryOf(d *firn.Definition) string {
	switch d.Class {
	case firn.FoldDefinition:
		if fold, err := snapshot.ParseStored(d); err == nil {
			return fold.Category()
		}
	case firn.UpcasterDefinition:
		if u, err := upcaster.ParseStored(d); err == nil {
			return u.Category
		}
	case firn.ViewDefinition:
		return strictyaml.Category(d.Source)
	case firn.SchemaDefinition:
		var fields struct{ Category string }
		if json.Unmarshal(d.Source, &fields) == nil {
			return fields.Category
		}
	}
	return ""
}

// newShowCommand prints one definition, or what versions of it there are.
func newShowCommand(c *console, class firn.DefinitionClass) *cobra.Command {
	var version uint64
	var versions bool
	cmd := &cobra.Command{
		Use: "show NAME", Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if given := cmd.Flags().Changed("version"); given && version == 0 {
				return usage("--version must be at least 1, not 0")
			} else if given && versions {
				return usage("--versions cannot be combined with --version")
			}
			return c.connected(cmd, func(s *session) error {
				all, err := s.definitionVersions(class, words[0])
				if err != nil {
					return err
				}
				if versions {
					return s.listVersions(all)
				}
				d, err := pickVersion(all, version)
				if err != nil {
					return err
				}
				if d.Class == firn.ViewDefinition && version == 0 {
					return s.showView(d)
				}
				return s.showDefinition(d)
			})
		},
	}
	cmd.Flags().Uint64Var(&version, "version", 0, "version to show (default: the current version)")
	cmd.Flags().BoolVar(&versions, "versions", false, "list all versions")
	return cmd
}

func (s *session) listVersions(all []firn.Definition) error {
	protecting := deploy.ProtectingFolds(all)
	for i := range all {
		fields := append(definitionFields(&all[i]), output.Deleted(len(all[i].Source) == 0))
		if err := s.print.As(output.Definitions).Row(s.withDetails(withNumbers(fields, all[i].Class, &all[i]), &all[i], protecting)...); err != nil {
			return err
		}
	}
	return nil
}

// showDefinition prints the text as it was given, or all about it as JSON.
func (s *session) showDefinition(d *firn.Definition) error {
	if s.print.Format == "json" {
		fields := append(definitionFields(d), output.Text("source", string(d.Source)))
		return s.print.Object(s.withDetails(withNumbers(fields, d.Class, d), d, nil)...)
	}
	defer s.noteBinary(d)
	return s.printSource(d.Source)
}

func (s *session) printSource(source []byte) error {
	if !s.terminalOut { // a file must define the same again
		s.print.W.Reset(s.out)
	}
	if _, err := s.print.W.Write(source); err != nil {
		return err
	}
	if !bytes.HasSuffix(source, []byte("\n")) {
		s.print.W.WriteByte('\n')
	}
	return s.print.W.Flush()
}

// pickVersion finds a version that defines something; 0 is the newest.
func pickVersion(all []firn.Definition, version uint64) (*firn.Definition, error) {
	newest := &all[len(all)-1]
	if version == 0 {
		version = newest.Version
	}
	i := slices.IndexFunc(all, func(d firn.Definition) bool { return d.Version == version })
	if i < 0 {
		return nil, firn.Errorf(firn.ErrNotFound, "the %s %s has no version %d; the newest is %d", newest.Class, newest.Name, version, newest.Version)
	}
	if d := &all[i]; len(d.Source) > 0 {
		return d, nil
	}
	hint := ""
	if i > 0 {
		hint = fmt.Sprintf("; the previous version is %d", all[i-1].Version)
	}
	return nil, firn.Errorf(firn.ErrNotFound, "the %s %s was deleted in version %d%s", newest.Class, newest.Name, version, hint)
}

// newRollbackCommand defines an older version's text again.
func newRollbackCommand(c *console, class firn.DefinitionClass) *cobra.Command {
	var o changeFlags
	cmd := &cobra.Command{
		Use: "rollback NAME VERSION", Args: cmdline.Args("NAME", "VERSION"),
		RunE: func(cmd *cobra.Command, words []string) error {
			version, err := parseVersion(words[1])
			if err != nil {
				return err
			}
			d, err := o.change(class, class.String(), "rollback", words[0], words[1])
			if err != nil {
				return err
			}
			d.name = words[0]
			return c.connected(cmd, func(s *session) error { return s.rollback(&d, version, o.expect == "") })
		},
	}
	o.add(cmd.Flags(), "the current version when the command starts")
	if switchable(class) {
		o.addForce(cmd.Flags())
	}
	return cmd
}

// definitionVersions returns the versions of a definition that the user has named.
func (s *session) definitionVersions(class firn.DefinitionClass, name string) ([]firn.Definition, error) {
	all, err := s.db.DefinitionVersions(s.ctx, class, name)
	if errors.Is(err, firn.ErrNotFound) {
		return nil, firn.Errorf(firn.ErrNotFound, "there is no %s %q", class, name)
	}
	return all, err
}

func (s *session) rollback(d *definitionChange, version uint64, expectNewest bool) error {
	all, err := s.definitionVersions(d.class, d.name)
	if err != nil {
		return err
	}
	old, err := pickVersion(all, version)
	if err != nil {
		return err
	}
	newest := &all[len(all)-1]
	if old == newest {
		return usage("version %d of the %s %s is already the current version", version, d.class, d.name)
	}
	if expectNewest {
		if d.expect = firn.At(firn.Revision(newest.Version)); len(newest.Source) == 0 {
			d.expect = firn.None
		}
	}
	d.source = old.Source
	if switchable(d.class) {
		d.options.Numbers = old.Numbers // so that its snapshots and results return too
	}
	return s.define(d)
}

func parseVersion(word string) (uint64, error) {
	e, err := firn.ParseExpectation(word)
	version, exact := e.Exact()
	if err != nil || !exact || version == 0 {
		return 0, usage("%.64q is not a valid version; use a positive integer", word)
	}
	return uint64(version), nil
}

// newUndefineCommand ends a definition.
func newUndefineCommand(c *console, class firn.DefinitionClass) *cobra.Command {
	var o changeFlags
	cmd := &cobra.Command{
		Use: "delete NAME", SuggestFor: []string{"remove"}, Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			d, err := o.change(class, class.String(), "delete", words[0])
			if err != nil {
				return err
			}
			d.name = words[0]
			return c.connected(cmd, func(s *session) error { return s.define(&d) })
		},
	}
	o.add(cmd.Flags(), "any")
	return cmd
}
