// Command firn is the command line of the event-sourcing database Firn: it runs
// nodes, and reads and writes a store.
//
// docs/reference/cli.md lists what scripts can rely on: exit statuses, the JSON output,
// and how points in time are written.
//
// Each subcommand has its own file, with its options, its flags, and a run
// function that takes a [session], which has the store and the writers.
package main

import (
	"context"
	"os"
	"os/signal"
	"strings"
	"syscall"
	_ "time/tzdata" // names of zones in moments also work in an image without zone files

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
)

func main() {
	// A closed pipe is then an error of the write, which ends the command
	// quietly, instead of a signal that kills it. It is not ignored: commands
	// that are run for events would inherit that.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	releaseSignalsAfter(ctx, stop)
	os.Exit(run(ctx, os.Args[1:], newConsole()))
}

// run executes one command line and returns the exit status.
func run(ctx context.Context, args []string, c *console) int {
	c.err = escape.Controls(c.err)
	return c.execute(ctx, newRootCommand(c), args)
}

func (c *console) execute(ctx context.Context, root *cobra.Command, args []string) int {
	line := cmdline.Separate(root, args)
	root.SetArgs(line)
	if len(args) > 0 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		eachCommand(root, c.addCompletions)
	}
	root.PersistentPreRunE = func(cmd *cobra.Command, words []string) error {
		if err := flags.RefuseRepeated(cmd, line); err != nil {
			return err
		}
		if err := flags.RefuseContradictions(cmd.Flags()); err != nil {
			return err
		}
		return flags.RefuseEmpty(cmd, words)
	}
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return cmdline.FlagError(cmd, err, args) })
	defer c.flushLog()
	c.early = earlyDial{ctx: ctx}
	defer c.early.close()
	return c.finish(root.ExecuteContext(ctx), args)
}

const otherCommands = "Other commands:"

func newRootCommand(c *console) *cobra.Command {
	root := cmdline.Parent("firn", "An event-sourcing database")
	c.setHelp(root)
	root.SilenceErrors, root.SilenceUsage = true, true
	root.SetIn(c.in)
	root.SetOut(c.out)
	root.SetErr(c.err)
	c.globalFlags(root)
	addVersionFlag(c, root)
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Start a cluster:", []*cobra.Command{newUpCommand(c), newServeCommand(c), newDemoCommand(c), newClockCommand(c)}},
		{"Write and read events:", []*cobra.Command{newAppendCommand(c), newReadCommand(c), newTraceCommand(c), newOutstandingCommand(c), newSubscribeCommand(c), newScheduleCommand(c), newStreamsCommand(c)}},
		{"Inspect past states (time travel):", []*cobra.Command{newLogCommand(c), newStateCommand(c), newDiffCommand(c), newBlameCommand(c), newBisectCommand(c)}},
		{"Query with SQL:", []*cobra.Command{newViewCommand(c), newSQLCommand(c)}},
		{"Process events:", []*cobra.Command{newConsumerGroupCommand(c), newConsumeCommand(c)}},
		{"Define folds, upcasters and schemas:", []*cobra.Command{newApplyCommand(c), newTestCommand(c), newTypesCommand(c), newFoldCommand(c), newSnapshotCommand(c), newUpcasterCommand(c), newSchemaCommand(c)}},
		{"Manage streams:", []*cobra.Command{newDeleteCommand(c), newEraseCommand(c), newTruncateCommand(c), newLimitCommand(c), newMetadataCommand(c)}},
		{"Import and export:", []*cobra.Command{newImportCommand(c), newExportCommand(c), newSinkCommand(c)}},
		{"Back up and restore:", []*cobra.Command{newBackupCommand(c), newRestoreCommand(c), newBucketCommand(c)}},
		{"Control access and audit:", []*cobra.Command{newWhoAmICommand(c), newUserCommand(c), newRoleCommand(c), newCertCommand(c), newProofCommand(c)}},
		{"Operate a cluster:", []*cobra.Command{newStatusCommand(c), newHealthCommand(c), newReloadCommand(c), newStatsCommand(c), newClusterCommand(c), newVerifyCommand(c), newDumpCommand(c), newScavengeCommand(c), newBenchCommand(c, c.startForBench)}},
		{otherCommands, []*cobra.Command{newDocsCommand(c), newMCPCommand(c), newContextCommand(c), newVersionCommand(c)}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, cmd := range group.commands {
			cmd.GroupID = group.title
			root.AddCommand(cmd)
		}
	}
	root.SetHelpCommand(newHelpCommand(c))
	root.SetHelpCommandGroupID(otherCommands)
	root.SetCompletionCommandGroupID(otherCommands)
	root.InitDefaultCompletionCmd()
	eachCommand(root, func(cmd *cobra.Command) { cmd.DisableFlagsInUseLine = true })
	eachCommand(root, flags.AcceptDays)
	eachCommand(root, addYesFlag)
	return root
}

// eachCommand visits a command and all below it.
func eachCommand(cmd *cobra.Command, visit func(*cobra.Command)) {
	visit(cmd)
	for _, sub := range cmd.Commands() {
		eachCommand(sub, visit)
	}
}

const rootHelp = `A point in time (--from, --at) is inclusive, and is one of:
  5                      a revision, or a position if several streams are read
  @120                   a position
  start, end             before the first event, after the last event
  2026-03-01T14:32:07Z   a timestamp
  2026-03-01             the start of that day in UTC
  today, yesterday       the start of that day in UTC
  2h, 2h30m, 3d          that long ago

Exit status:
  0  success         5  unavailable; nothing was done
  1  other error     6  unknown outcome; the operation may have succeeded
  2  invalid input   7  corruption found
  3  conflict        8  not allowed
  4  not found`
