package main

import (
	"cmp"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/textfile"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/upcaster"
)

type applyOptions struct {
	previewFlags
	export, exitCode, wait bool
	timed                  bool // --timeout is given
	excerpt                bool // the argument is a file with one definition

	// For firn up --apply.
	decide func(*session, deploy.Review) error // takes the place of the question; nil accepts what is open
	brief  bool                                // a plan without changes is one line
}

func newApplyCommand(c *console) *cobra.Command {
	var o applyOptions
	cmd := &cobra.Command{
		Use:        "apply DIR|- [--dry-run | --export]",
		SuggestFor: []string{"deploy", "plan", "migrate"},
		Short:      "Deploy definitions, groups, roles and retention policies from files",
		Long: `Update the store to match the YAML and JSON files in DIR and its subdirectories. The
files declare folds, views, upcasters, schemas, consumer groups, roles and category
retention policies. Nothing is deleted unless a file marks it with "absent: true".
Instead of DIR, name one file, or - for standard input.

The command first prints a plan: a diff of each definition, and the effects of the new
definitions on rows, states, schedules and erasures. It reads every event that the change
concerns. All definitions and groups then switch together, and the command waits until
the nodes have built the changed views.

A harmful effect or a likely mistake stops the command. Confirm it on a terminal, accept
it by name with --accept, or accept all that a dry run has shown with --plan.

Exit status:
  0  the files were applied, or a dry run found that they would be
  1  a harmful effect or a likely mistake is not accepted; nothing was changed
  2  a file has an error
  3  the definitions were changed concurrently, --plan is for other files or
     definitions, or --exit-code found a difference

See firn docs guides/deploying, and firn docs reference/apply for the file format.`,
		Example: `  firn apply --export firn
  firn apply firn --dry-run
  firn apply firn
  firn apply firn --accept past:view/orders`,
		Args: cmdline.Args("DIR"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if err := o.check(); err != nil {
				return err
			}
			if o.export {
				if err := flags.DirectoryArg(cmd, words); err != nil {
					return usage("--export needs a directory; %v", err)
				}
				return c.connected(cmd, func(s *session) error { return runExportDefinitions(s, words[0]) })
			}
			set, err := o.load(c, words[0])
			if err != nil {
				return err
			}
			if cmd.Flags().Changed("plan") && !deploy.IsFingerprint(o.accepted.Fingerprint) {
				return usage("--plan %.64q is not a fingerprint; use the one that firn apply --dry-run prints", o.accepted.Fingerprint)
			}
			if err := o.chooseExamples(c.terminalOut && c.terminalErr); err != nil {
				return err
			}
			o.timed = cmd.Flags().Changed("timeout")
			return c.connected(cmd, func(s *session) error { return o.run(s, set) })
		},
	}
	f := cmd.Flags()
	o.addWithHelp(f, "print the plan without applying it")
	o.addPlanning(f)
	f.StringVar(&o.accepted.Fingerprint, "plan", "", "apply only the plan with this fingerprint, from a dry run, and accept its effects and notes")
	f.BoolVar(&o.export, "export", false, "write the store's current definitions to DIR, which must not contain any yet")
	f.BoolVar(&o.exitCode, "exit-code", false, "with --dry-run: exit with status 3 if anything would change")
	f.BoolVar(&o.wait, "wait", true, "wait until the nodes have built the views; use --wait=false to skip the wait")
	o.addExamples(f)
	return cmd
}

func (o *applyOptions) check() error {
	switch {
	case o.export && (o.dryRun || o.sample || o.yes || o.exitCode):
		return usage("--export cannot be combined with --dry-run, --sample, --yes or --exit-code")
	case o.export && (o.accepted.Names != nil || o.accepted.Fingerprint != ""):
		return usage("--export cannot be combined with --accept or --plan")
	case o.exitCode && !o.dryRun:
		return usage("--exit-code requires --dry-run")
	}
	return nil
}

func (o *applyOptions) load(c *console, path string) (*deploy.Set, error) {
	set, err := c.loadDefinitions(path)
	if err != nil {
		return nil, err
	}
	if len(set.Items) == 0 {
		return nil, usage("%s contains no definitions; to run tests, use firn test", textfile.ShownPath(path))
	}
	if path == "-" && o.dryRun && len(set.Tests) > 0 { // a directory has its tests beside the definitions
		c.warn("a dry run does not run the tests in its input; use firn test")
	}
	if info, err := os.Stat(path); path == "-" || err == nil && !info.IsDir() {
		o.excerpt = len(set.Items) == 1
	}
	return set, nil
}

func (o *applyOptions) run(s *session, set *deploy.Set) error {
	plan, err := o.deploy(s, set)
	if err != nil || o.dryRun || !o.wait {
		return err
	}
	return o.await(s, plan)
}

// deploy makes a plan, prints it, and applies it if it is approved.
func (o *applyOptions) deploy(s *session, set *deploy.Set) (*deploy.Plan, error) {
	ahead, err := clockAhead(s.ctx, s.db)
	if err != nil {
		return nil, err
	}
	options := deploy.Options{Sample: o.sample, Examples: o.examples, NodesDown: s.nodesDown(), ClockAhead: ahead, Excerpt: o.excerpt}
	var plan *deploy.Plan
	err = s.planning(func(db deploy.Target) (err error) {
		defer s.showProgress(&options)()
		plan, err = deploy.NewPlan(s.ctx, db, set, options)
		return err
	})
	if err != nil {
		return nil, err
	}
	out, review := planPrinter{s, plan}, plan.Review(o.accepted)
	if o.brief && len(plan.Changes) == 0 {
		return plan, out.end(false, 0)
	}
	if err := out.begin(o.dryRun); err != nil {
		return nil, err
	}
	s.printUnused(review)
	var switched firn.Position
	err = o.approve(s, plan, review)
	applies := err == nil && !o.dryRun && len(plan.Changes) > 0
	if applies {
		err = s.planning(func(db deploy.Target) (err error) {
			switched, err = plan.Apply(s.ctx, db, deploy.Acceptance{Names: slices.Concat(o.accepted.Names, review.Names()), Fingerprint: o.accepted.Fingerprint})
			return err
		})
	}
	printed := out.end(applies && err == nil, switched)
	return plan, cmp.Or(err, printed)
}

// approve returns why the command ends with the plan. If that is nil, a person has accepted what was open.
func (o *applyOptions) approve(s *session, plan *deploy.Plan, review deploy.Review) error {
	if !o.dryRun {
		if err := plan.CheckRights(); err != nil {
			return err
		}
	}
	if o.decide != nil {
		return o.decide(s, review)
	}
	stop, changes := review.Err(), plural(uint64(len(plan.Changes)), "change")
	asks := len(plan.Changes) > 0 && o.wantsQuestion(s.console)
	if stop != nil {
		if isShown := asks || s.print.Format != "json"; !isShown || !o.mayConfirm(s.console) || o.accepted.Fingerprint != "" || len(plan.Changes) == 0 {
			return stop
		}
		asks, changes = true, changes+", with "+review.String()
	}
	if asks {
		if s.print.Format == "json" { // which has the plan only in its result
			s.printPreview(&deploy.Preview{Findings: plan.Findings, Warnings: plan.Warnings, Notes: plan.Notes})
		}
		return s.ask("The plan has " + changes + ". Apply it?")
	}
	if o.exitCode && len(plan.Changes) > 0 {
		return firn.Errorf(firn.ErrConflict, "the store differs from the files in %s", plural(uint64(len(plan.Changes)), "place"))
	}
	return nil
}

// await returns once derived tags are in force, and every node answers from the current version of each
// view. It waits for all views of the files, so that it also completes a run that was interrupted while it waited.
func (o *applyOptions) await(s *session, plan *deploy.Plan) error {
	s.patience.Rest()
	if err := o.awaitTags(s); err != nil {
		return err
	}
	head, _, err := s.db.Head(s.ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	views, err := s.db.Definitions(s.ctx, firn.ViewDefinition, firn.Point{})
	if err != nil {
		return err
	}
	for i := range views {
		if plan.LeavesAlone(views[i].Name) {
			continue
		}
		b, err := s.followViewBuild(&views[i], head)
		if err == nil {
			err = b.await(o.timed)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (o *applyOptions) awaitTags(s *session) error {
	for round, begun := 1, time.Now(); ; round++ {
		pending := ""
		err := s.eachTagRule(func(_ *upcaster.Definition, rule *upcaster.TagRule, inForce *firn.Definition) error {
			if inForce == nil {
				pending = rule.Key
			}
			return nil
		})
		if err != nil || pending == "" {
			return err
		}
		if down := s.nodesDown(); down != nil {
			return firn.Errorf(firn.ErrUnavailable, "the files are applied, but the rules for the tags %s:… wait for nodes that are down: %s; firn upcaster tags shows when they are in force", pending, strings.Join(down, ", "))
		}
		if o.timed && time.Since(begun) > s.timeout {
			return firn.Errorf(firn.ErrTimeout, "the files are applied, but the rules for the tags %s:… are not in force after %s; firn upcaster tags shows when they are", pending, s.timeout)
		}
		if err := sleep.For(s.ctx, buildBackoff.Pause(round)); err != nil {
			return err
		}
	}
}
