package reference

import (
	"fmt"
	"go/ast"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func row(cells ...string) string {
	return strings.ReplaceAll("| "+strings.Join(cells, " | ")+" |\n", "|  |", "| |")
}

// TestMetricsPage writes a section for each block of variables in table.go.
func TestMetricsPage(t *testing.T) {
	const name = "docs/generated/metrics.md"
	var sections []string
	for _, block := range nodes[*ast.GenDecl](parsePackage(t, "server/internal/metrics")...) {
		rows := ""
		for _, spec := range block.Specs {
			rows += metricRow(t, spec)
		}
		if rows != "" {
			sections = append(sections, "## "+block.Doc.Text()+"\n| Name | Type | Description |\n|---|---|---|\n"+rows)
		}
	}
	keepCurrent(t, name, fill(t, read(t, name), "metrics", strings.Join(sections, "\n")))
}

var link = regexp.MustCompile(`\[([^]]+)]\([^)]+\)`)

// metricRow returns "" if spec declares no metric. Links in its comment replace those words of its help.
func metricRow(t *testing.T, spec ast.Spec) string {
	variable, ok := spec.(*ast.ValueSpec)
	if !ok || len(variable.Values) == 0 {
		return ""
	}
	call, ok := variable.Values[0].(*ast.CallExpr)
	if !ok || !slices.Contains([]string{"gauge", "counter", "histogram"}, types.ExprString(call.Fun)) {
		return ""
	}
	name, help := strings.Trim(types.ExprString(call.Args[0]), `"`), strings.Trim(types.ExprString(call.Args[1]), `"`)
	for _, match := range link.FindAllStringSubmatch(variable.Comment.Text(), -1) {
		if !strings.Contains(help, match[1]) {
			t.Errorf("the help of %s lacks the words of the link %s", name, match[0])
		}
		help = strings.Replace(help, match[1], match[0], 1)
	}
	return row("`"+name+"`", types.ExprString(call.Fun), strings.TrimSuffix(help, "."))
}

var (
	// taskName finds the name of a task, and the comment above the line on which the task begins.
	taskName    = regexp.MustCompile(`(?m)((?:^\t+//.*\n)*)^\t+[^/\n]*(?:task\.Task\{\s*Name: +|WhileLeading\(|newTask\()"([\w-]+)"`)
	taskComment = regexp.MustCompile(`^(Node|Replica|Term) task: (.+?)\.(?: If it fails: (.+)\.)?$`)
)

// TestTasksPage writes one table for the tasks in backup, and one for all others.
func TestTasksPage(t *testing.T) {
	const name = "docs/generated/tasks.md"
	page := fill(t, read(t, name), "tasks", taskTable(t, "server", "replication"))
	keepCurrent(t, name, fill(t, page, "backup tasks", taskTable(t, "backup")))
}

func taskTable(t *testing.T, dirs ...string) string {
	rows := map[string]string{} // by scope and name
	for _, dir := range dirs {
		err := fs.WalkDir(os.DirFS(root), dir, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !isSource(file) {
				return err
			}
			source := read(t, file)
			if !strings.Contains(source, module+`/internal/task"`) {
				return nil
			}
			for _, task := range taskName.FindAllStringSubmatch(source, -1) {
				text := taskComment.FindStringSubmatch(oneLine(strings.ReplaceAll(task[1], "\t//", "")))
				if text == nil {
					return fmt.Errorf("%s: the task %s needs a comment that matches %s", file, task[2], taskComment)
				}
				rows[text[1]+task[2]] = row("`"+task[2]+"`", strings.ToLower(text[1]), text[2], text[3])
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	table := "| Name | Scope | What it does | Effect of a failure |\n|---|---|---|---|\n"
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		table += rows[key]
	}
	return table
}
