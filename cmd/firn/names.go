package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// nameList returns stored names of one kind, to complete or suggest. After an error it has fewer, or none.
type nameList func(ctx context.Context, db store, search nameSearch) []string

// nameSearch narrows a long list. A short list may ignore it.
type nameSearch struct {
	prefix   string
	category string // of the events whose types are listed
}

// namesByPlaceholder has the names for the first argument in a command's usage line. Where its meaning
// depends on the top-level command, that comes first.
var namesByPlaceholder = map[string]nameList{
	"STREAM": listStreams, "CATEGORY": listCategories, "VIEW": listViews,
	"group NAME": listGroups, "consume NAME": listGroups, "view NAME": listViews,
	"fold NAME": listDefinitions(firn.FoldDefinition), "upcaster NAME": listDefinitions(firn.UpcasterDefinition),
	"schema NAME": listDefinitions(firn.SchemaDefinition), "user NAME": listDefinitions(firn.UserDefinition),
	"role NAME": listDefinitions(firn.RoleDefinition), "schedule KEY": listSchedules, "cluster ID": listNodes,
}

var namesByFlag = map[string]nameList{
	"stream": listStreams, "unless-stream": listStreams, "category": listCategories, "unless-category": listCategories,
	"type": listTypes, "types": listTypes, "unless-type": listTypes, "unless-has": listTypes, "bypass-types": listTypes,
	"fold": listFolds, "group": listGroups, "role": listDefinitions(firn.RoleDefinition), "user": listDefinitions(firn.UserDefinition),
}

// placeholder returns the name of a command's first argument, such as STREAM.
func placeholder(cmd *cobra.Command) string {
	words := strings.FieldsFunc(cmd.Use, func(r rune) bool { return strings.ContainsRune(" []|…", r) })
	if len(words) < 2 {
		return ""
	}
	return words[1]
}

// commandName is a command as it is typed after "firn".
func commandName(cmd *cobra.Command) string { return strings.TrimPrefix(cmd.CommandPath(), "firn ") }

// argumentNames returns nil unless a command's first argument names something that is stored.
func argumentNames(cmd *cobra.Command) nameList {
	if cmd.Name() == "create" || cmd.Name() == "add" {
		return nil
	}
	top, _, _ := strings.Cut(commandName(cmd), " ")
	if list := namesByPlaceholder[top+" "+placeholder(cmd)]; list != nil {
		return list
	}
	return namesByPlaceholder[placeholder(cmd)]
}

func listStreams(ctx context.Context, db store, search nameSearch) []string {
	return spelling.StreamsToComplete(ctx, db, search.prefix)
}

func listCategories(ctx context.Context, db store, search nameSearch) []string {
	categories, _ := spelling.Categories(ctx, db, search.prefix, firn.Consistency{Local: true})
	return categories
}

func listTypes(ctx context.Context, db store, search nameSearch) []string {
	return spelling.Types(ctx, db, search.category)
}

func listGroups(ctx context.Context, db store, _ nameSearch) (names []string) {
	groups, _ := db.Groups(ctx)
	for i := range groups {
		names = append(names, groups[i].Name)
	}
	return names
}

func listViews(ctx context.Context, db store, _ nameSearch) (names []string) {
	views, _ := db.Views(ctx, firn.Consistency{Local: true})
	for i := range views {
		names = append(names, views[i].Name)
	}
	return names
}

func listDefinitions(class firn.DefinitionClass) nameList {
	return func(ctx context.Context, db store, _ nameSearch) (names []string) {
		definitions, _ := db.Definitions(ctx, class, firn.Point{})
		for i := range definitions {
			names = append(names, definitions[i].Name)
		}
		return names
	}
}

func listFolds(ctx context.Context, db store, search nameSearch) []string {
	return append(listDefinitions(firn.FoldDefinition)(ctx, db, search), firn.MergeFold)
}

func listSchedules(ctx context.Context, db store, search nameSearch) (keys []string) {
	const most = 100
	for _, state := range []firn.ScheduleState{firn.SchedulePending, firn.ScheduleFailed} {
		for info, err := range db.Schedules(ctx, firn.ScheduleQuery{State: state, Prefix: search.prefix, ByKey: true, Limit: most}) {
			if err != nil {
				return keys
			}
			keys = append(keys, info.Key)
		}
	}
	return keys
}

func listNodes(ctx context.Context, db store, _ nameSearch) (ids []string) {
	status, _ := db.Status(ctx, "")
	for i := range status.Nodes {
		ids = append(ids, status.Nodes[i].ID)
	}
	return ids
}
