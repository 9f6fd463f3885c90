package main

import (
	"bytes"
	"errors"
	"os"
	"slices"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/shell"
)

// changeFlags are those of every command that changes a definition.
type changeFlags struct {
	expect, id string
	force      bool
	preview    previewFlags
}

func (o *changeFlags) add(f *pflag.FlagSet, expect string) {
	f.StringVar(&o.expect, "expect", "", "expected version of the definition: any, none, exists or a version number (default: "+expect+")")
	o.addID(f)
	o.preview.add(f)
	o.preview.addExamples(f)
}

func (o *changeFlags) addID(f *pflag.FlagSet) {
	f.StringVar(&o.id, "id", "", "id of the change, a UUID; a retry with the same id has no further effect (default: a new id)")
}

func (o *changeFlags) addForce(f *pflag.FlagSet) {
	f.BoolVar(&o.force, "force", false, "switch between binary and decimal numbers even if snapshots that cannot be recomputed depend on the current setting")
}

// definitionChange is one call of Define, and the words that repeat it.
type definitionChange struct {
	class   firn.DefinitionClass
	name    string
	source  []byte // empty: it ends
	expect  firn.Expectation
	id      firn.ID
	options firn.DefineOptions
	preview *previewFlags
	words   []string
	stdin   []byte // what stood for the first "-" of the words
}

// change checks the flags.
func (o *changeFlags) change(class firn.DefinitionClass, words ...string) (d definitionChange, err error) {
	d = definitionChange{class: class, words: words, preview: &o.preview}
	if o.force {
		d.options.Force, d.words = true, append(d.words, "--force")
	}
	if o.expect != "" {
		if d.expect, err = firn.ParseExpectation(o.expect); err != nil {
			return d, usage("--expect: %v", err)
		}
	}
	if o.id == "" {
		d.id = firn.NewID() // made here, so that an unknown outcome can be repeated
	} else if d.id, err = flags.ParseNewID(o.id); err != nil {
		return d, usage("--id %v", err)
	}
	return d, nil
}

// create defines a text, unless it is the one in force: a new version would make all
// snapshots worthless. With --expect or --id the store decides.
func (s *session) create(d *definitionChange, o *changeFlags) error {
	if o.expect == "" && o.id == "" && !o.preview.dryRun {
		all, err := s.db.DefinitionVersions(s.ctx, d.class, d.name)
		if err != nil && !errors.Is(err, firn.ErrNotFound) {
			return err
		}
		if n := len(all); n > 0 && bytes.Equal(all[n-1].Source, d.source) {
			return s.defined(&all[n-1])
		}
	}
	return s.define(d)
}

// define shows the effect of the change, and makes it.
func (s *session) define(d *definitionChange) error {
	next := firn.Definition{Class: d.class, Name: d.name, Source: d.source, Numbers: d.options.Numbers}
	return s.change(d.preview, previewedChange{
		fields: []output.Field{output.Text("class", d.class.String()), output.Text("name", d.name), output.Deleted(len(d.source) == 0)},
		preview: func(v *deploy.Previewer) *deploy.Preview {
			if d.class == firn.UpcasterDefinition {
				v.Options.NodesDown = s.nodesDown()
			}
			p := v.Define(s.ctx, next, d.expect)
			if needsConsent := deploy.NeedsConsent(p.Findings) && !d.preview.yes; needsConsent || d.preview.dryRun {
				v.Validate(s.ctx, p, next, d.options)
			}
			return p
		},
		commit: func(p *deploy.Preview) error { return s.storeDefinition(d, p) },
	})
}

// storeDefinition makes the change and prints what is defined then.
func (s *session) storeDefinition(d *definitionChange, p *deploy.Preview) error {
	switch d.options.Weaken = deploy.Weakens(p.Findings); {
	case deploy.NeedsConsent(p.Findings): // the user has accepted it
		d.words = append(d.words, "--yes")
	case d.options.Weaken && p.Version > 0 && d.class == firn.FoldDefinition && (d.expect == firn.Any || d.expect == firn.Exists):
		d.expect = firn.At(firn.Revision(p.Version)) // the preview says nothing of a later version's constraints
	}
	done, err := s.db.DefineWithOptions(s.ctx, d.id, d.class, d.name, d.source, d.expect, d.options)
	if err != nil {
		return unknownOutcome(err, []firn.ID{d.id}, func() string {
			if i := slices.Index(d.words, "-"); i >= 0 && d.stdin != nil {
				d.words[i] = keepDefinition(d.stdin)
			}
			return shell.Command(append(d.words, "--expect", d.expect.String(), "--id", d.id.String()))
		})
	}
	if done.Version <= p.Version { // a retry with the same id, which changes nothing
		*p = deploy.Preview{}
	}
	return s.defined(&done)
}

func (s *session) defined(d *firn.Definition) error {
	return s.print.Object(
		output.Text("class", d.Class.String()), output.Text("name", d.Name), output.Number("version", d.Version),
		output.Number("position", d.Position), output.Time("time", d.Time), output.Deleted(len(d.Source) == 0),
	)
}

// keepDefinition writes what came from standard input where the command that
// repeats a change can read it again.
func keepDefinition(text []byte) string {
	f, err := os.CreateTemp("", "firn-repeat-*")
	if err != nil {
		return "-"
	}
	_, err = f.Write(text)
	if err = errors.Join(err, f.Close()); err != nil {
		return "-"
	}
	return f.Name()
}
