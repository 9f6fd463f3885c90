package main

import (
	"context"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/flags"
)

// addCompletions lets a shell complete the stored names that a command takes. Register completions
// only here: cobra keeps them, and with them the command, as long as the process runs.
func (c *console) addCompletions(cmd *cobra.Command) {
	if list := argumentNames(cmd); list != nil {
		cmd.ValidArgsFunction = firstArgument(c.completion(list, false))
	}
	for name, list := range namesByFlag {
		// The flags of firn import name columns of its input.
		if f := cmd.Flags().Lookup(name); f != nil && cmd.Name() != "import" {
			_ = cmd.RegisterFlagCompletionFunc(name, c.completion(list, flags.IsList(f))) // it fails only for an unknown flag
		}
	}
	if !cmd.HasParent() {
		_ = cmd.RegisterFlagCompletionFunc("context", c.completeContexts)
		_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"table", "wide", "json", "text"}, cobra.ShellCompDirectiveNoFileComp))
	}
	if cmd.Name() == "docs" {
		_ = cmd.RegisterFlagCompletionFunc("lang", cobra.FixedCompletions([]string{"go", "python", "typescript", "java"}, cobra.ShellCompDirectiveNoFileComp))
	}
}

func firstArgument(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(cmd, args, typed)
	}
}

// completion never fails: without a cluster, it offers nothing.
func (c *console) completion(list nameList, commaSeparated bool) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, typed string) (offers []string, _ cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(cmd.Context(), lookupTimeout)
		defer cancel()
		db, err := c.connect(ctx)
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		defer func() { _ = db.Close() }()
		earlier := ""
		if commaSeparated {
			earlier = typed[:strings.LastIndexByte(typed, ',')+1]
		}
		search := nameSearch{prefix: typed[len(earlier):], category: categoryOnLine(cmd, args)}
		for _, name := range list(ctx, db, search) {
			// Tabs and line feeds separate the fields of the reply to the shell.
			if strings.HasPrefix(name, search.prefix) && !strings.ContainsFunc(name, unicode.IsControl) {
				offers = append(offers, earlier+name)
			}
		}
		return offers, cobra.ShellCompDirectiveNoFileComp
	}
}

// categoryOnLine returns the category that an unfinished command line is about, or "".
func categoryOnLine(cmd *cobra.Command, args []string) string {
	if placeholder(cmd) == "STREAM" && len(args) > 0 {
		return firn.Category(args[0])
	}
	category, _ := cmd.Flags().GetString("category") // not every command has one
	return category
}
