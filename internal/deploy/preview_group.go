package deploy

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/lists"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/shell"
)

// backlogCounted is where the count of a group's events stops.
const backlogCounted = 10_000

// CreateGroup previews a new group.
func (v *Previewer) CreateGroup(ctx context.Context, g firn.Group) *Preview {
	p := &Preview{Undo: toUndo + commandLine("group delete", []string{g.Name})}
	if _, p.Refusal = v.Parsers.Group(g); p.Refusal != nil {
		return p
	}
	f := dryrun.Finding{Kind: dryrun.Progress, Subject: "group " + g.Name}
	v.step(ctx, p, f.Subject, func(ctx context.Context) error {
		groups, err := v.Store.Groups(ctx)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(groups, func(other firn.Group) bool { return other.Name == g.Name }) {
			p.refuse(firn.ErrAlreadyExists, "the group %s already exists; use firn group update to change it", g.Name)
			return nil
		}
		if f.Total, err = countBacklog(ctx, v.Store, &g, firn.Point{}, backlogCounted); err != nil {
			return err
		}
		f.Text = "it starts with " + dryrun.Count(f.Total, "stored event") + " to handle"
		if f.Total == backlogCounted {
			f.Text += ", or more"
		}
		p.add(f)
		return nil
	})
	v.noteManagedGroup(ctx, p, g.Name)
	return p
}

func countBacklog(ctx context.Context, store Store, g *firn.Group, bound firn.Point, most uint64) (n uint64, _ error) {
	if err := RequireSomeRead(ctx, store, cmp.Or(g.Stream, g.Category)); err != nil {
		return 0, err
	}
	q := firn.Query{
		Stream: g.Stream, Category: g.Category, All: g.All, From: g.From, Bound: bound, Limit: most,
		Types: g.Types, TypePrefixes: g.TypePrefixes, StreamPrefixes: g.StreamPrefixes, Match: g.Match,
	}
	for _, err := range store.Read(ctx, q) {
		if errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrDeleted) { // a tombstoned stream never gets events
			break
		}
		if err != nil {
			return 0, err
		}
		n++
	}
	return n, nil
}

// UpdateGroup previews a group's new settings and filter.
func (v *Previewer) UpdateGroup(ctx context.Context, info *firn.GroupInfo, next firn.Group) *Preview {
	p := &Preview{}
	_, p.Refusal = v.Parsers.Group(next)
	f := FilterEffect(info, &next)
	if !f.Harmful {
		f.Text = cmp.Or(FilterStart(info, &next), "it keeps its progress, with "+backlog(info))
	}
	p.add(f)
	if !bytes.Equal(groupText(&info.Group), groupText(&next)) {
		v.noteManagedGroup(ctx, p, next.Name)
		p.Undo = toUndo + undoGroupUpdate(&info.Group, &next)
	}
	if lost := heldLoss(info, &next, v.Now); lost != nil {
		p.add(lost...)
		p.Undo = cannotUndo + "; this restores the settings, but no lost events: " + undoGroupUpdate(&info.Group, &next)
	}
	if !includes(&next, &info.Group) {
		p.note("the old filter gets the skipped events only after: %s", rewindCommand(next.Name, info.Passed))
	}
	return p
}

// DeleteGroup previews the deletion of a group.
func (v *Previewer) DeleteGroup(ctx context.Context, info *firn.GroupInfo) *Preview {
	g, p := &info.Group, &Preview{}
	p.add(deletedGroup(info))
	p.add(heldLoss(info, nil, v.Now)...)
	v.noteManagedGroup(ctx, p, g.Name)
	flags := []string{"--all"}
	switch {
	case g.Stream != "":
		flags = []string{"--stream", g.Stream}
	case g.Category != "":
		flags = []string{"--category", g.Category}
	}
	defaults, _ := v.Parsers.Group(firn.Group{Name: g.Name, All: true}) // without them, every setting is written
	settings, _ := flagsBackTo(g, &defaults)
	flags = slices.Concat(flags, settings, []string{"--from", fmt.Sprintf("@%d", info.Passed+1)})
	p.Undo = cannotUndo + "; this continues from its position, without hidden or parked events and those that wait for them: " + commandLine("group create", []string{g.Name}, flags...)
	return p
}

func (v *Previewer) noteManagedGroup(ctx context.Context, p *Preview, name string) {
	versions, err := v.Store.DefinitionVersions(ctx, firn.GroupDefinition, name)
	if err != nil && !errors.Is(err, firn.ErrNotFound) {
		p.note("could not find out whether firn apply manages the group %s: %v", name, err)
	}
	p.noteManaged(versions)
}

func undoGroupUpdate(before, next *firn.Group) string {
	if flags, ok := flagsBackTo(before, next); ok {
		return commandLine("group update", []string{before.Name}, flags...)
	}
	file := "{" + strings.ReplaceAll(strings.TrimSpace(string(groupText(before))), "\n", ", ") + "}"
	return `printf %s ` + shell.Quote(file) + " | firn apply /dev/stdin"
}

// flagsBackTo returns the flags for the settings in which a group differs from another. It reports
// whether they are enough: no flag removes a part of a filter.
func flagsBackTo(g, other *firn.Group) (flags []string, ok bool) {
	others := groupFlags(other)
	for i, words := range groupFlags(g) {
		if slices.Equal(words, others[i]) {
			continue
		}
		if words == nil {
			return nil, false
		}
		flags = append(flags, words...)
	}
	return flags, true
}

// groupFlags returns the words for each setting of a group.
func groupFlags(g *firn.Group) [][]string {
	var query []string
	bypass := typeFlags("--bypass-types", g.BypassTypes)
	if bypass == nil {
		bypass = []string{"--no-bypass"}
	}
	if g.Match != nil {
		query = []string{"--query", string(tagjson.Query(g.Match))}
	}
	hidden := []string{"--hidden", "deliver", "--hold", times.FormatSpan(command.HoldOf(g))}
	if g.SkipHidden {
		hidden = []string{"--hidden", "skip"}
	}
	return [][]string{
		typeFlags("--types", g.Types), query, flagForEach("--type-prefix", g.TypePrefixes), flagForEach("--stream-prefix", g.StreamPrefixes),
		{fmt.Sprint("--unordered=", g.Unordered)}, {fmt.Sprint("--erasures=", g.Erasures)}, {"--on-park", onPark[g.OnPark]},
		{"--max-attempts", fmt.Sprint(g.MaxAttempts)}, {"--lease", times.FormatSpan(g.Lease)}, {"--in-flight", fmt.Sprint(g.InFlight)},
		{"--retry", times.FormatSpan(g.RetryMin) + ".." + times.FormatSpan(g.RetryMax)}, bypass,
		{"--rate", times.FormatRate(g.Rate)}, {"--concurrency", fmt.Sprint(g.Concurrency)}, hidden,
	}
}

func typeFlags(flag string, types []string) (words []string) {
	for _, typ := range types {
		if strings.ContainsAny(typ, `,"`) {
			typ = lists.Quote(typ)
		}
		words = append(words, flag, typ)
	}
	return words
}
